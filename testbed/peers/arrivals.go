package main

import (
	"context"
	"fmt"
	"syscall"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"

	"nines/adapters/null"
	"nines/bench"
)

// perSecond is the arrival rate of the open-loop benchmark, in operations per second.
const perSecond = 10_000

// arrivals measures the overhead of the open loop on a zero-latency system. The bare timer is not a
// competing tool, but a lower bound: it wakes at the same times and does nothing else.
func arrivals() comparison {
	return comparison{
		metrics: lagMetrics("10,000 op/s without I/O"),
		ours:    []candidate{{"nines", measureLag(openLoop)}},
		theirs:  []candidate{{"timer alone", measureLag(wakeUps)}},
	}
}

// lagMetrics describes the two values that measureLag returns: p99 send lag and CPU use.
func lagMetrics(what string) []metric {
	return []metric{
		{what: what + ": send lag (p99), µs", lowerIsBetter: true},
		{what: what + ": CPU use, % of a core", lowerIsBetter: true},
	}
}

// warmup is the initial period whose lag is not recorded.
const warmup = 200 * time.Millisecond

// measureLag runs an open loop that records send lags, and returns their p99 and the CPU usage.
func measureLag(loop func(d time.Duration, late *hdrhistogram.Histogram) error) func() ([]float64, error) {
	return func() ([]float64, error) {
		late, before, began := histogram(), cpuTime(), time.Now()
		err := loop(2*time.Second, late)
		used := (cpuTime() - before).Seconds() / time.Since(began).Seconds()
		return []float64{float64(late.ValueAtQuantile(99)) / 1e3, 100 * used}, err
	}
}

func openLoop(d time.Duration, late *hdrhistogram.Histogram) error {
	c, err := null.New(null.Config{})
	if err != nil {
		return err
	}
	return openLoopOn(c, perSecond, d, late)
}

// openLoopOn sends operations at a constant rate, and records how late each was sent.
func openLoopOn(c bench.Cluster, rate float64, d time.Duration, late *hdrhistogram.Histogram) error {
	w, err := mixed()
	if err != nil {
		return err
	}
	_, err = bench.Run(context.Background(), bench.Config{
		Cluster: c, Base: time.Now().Add(warmup), Recorder: lagRecorder{late},
		Open: []bench.Open{{
			Class: bench.Main, Arrivals: bench.Constant(rate, -warmup, d-warmup),
			Source: w.Source(), Picker: bench.Pinned(0),
			MaxInFlight: bench.MaxInFlight(rate, bench.DefaultAbandon),
		}},
	})
	return err
}

// wakeUps sleeps until each due time and sends nothing. It is the baseline for the send lag and CPU use
// that the machine itself causes.
func wakeUps(d time.Duration, late *hdrhistogram.Histogram) error {
	pacer := bench.Precise(time.Now())
	for due, now := time.Duration(0), time.Duration(0); due < d; due += time.Second / perSecond {
		if due > now {
			now = pacer.Wait(due)
		}
		if err := late.RecordValue(int64(now - due)); err != nil {
			return err
		}
	}
	return nil
}

type lagRecorder struct{ *hdrhistogram.Histogram }

// Record implements [bench.Recorder].
func (l lagRecorder) Record(batch []bench.Sample) error {
	for i := range batch {
		s := &batch[i]
		if s.Outcome != bench.OK {
			return fmt.Errorf("an operation had the outcome %v", s.Outcome)
		}
		if s.Due < 0 {
			continue
		}
		if err := l.RecordValue(int64(s.Sent - s.Due)); err != nil {
			return err
		}
	}
	return nil
}

// cpuTime returns the CPU time used by this process.
func cpuTime() time.Duration {
	var u syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &u); err != nil {
		panic(err)
	}
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}
