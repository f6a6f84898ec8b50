package main

import (
	"context"
	"fmt"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"

	"nines/adapters/null"
	"nines/bench"
	"nines/internal/humanize"
	"nines/workloads"
)

// generators compares closed loops on a zero-latency system, which measures only the load generator:
// creating an operation, timing it and recording it in a histogram.
//
// go-ycsb gets its operations from a nines workload, because its own workload spends extra time
// formatting keys and values.
func generators() comparison {
	sessions := []int{1, 64}
	return comparison{
		metrics: rateMetrics(sessions, "load generator"),
		ours:    []candidate{{"nines", rates(sessions, onNull)}},
		theirs:  []candidate{{"go-ycsb", rates(sessions, ycsbRate)}},
	}
}

// rateMetrics returns a throughput metric for each session count.
func rateMetrics(sessions []int, what string) (metrics []metric) {
	for _, n := range sessions {
		metrics = append(metrics, metric{what: fmt.Sprintf("%s, %s, op/s", what, humanize.Count(n, "session"))})
	}
	return metrics
}

// rates measures a closed loop for one second at each session count, after a short warm-up.
func rates(sessions []int, loop func(sessions int, d time.Duration) (float64, error)) func() ([]float64, error) {
	return func() ([]float64, error) {
		var all []float64
		for _, n := range sessions {
			if _, err := loop(n, 200*time.Millisecond); err != nil {
				return nil, err
			}
			rate, err := loop(n, time.Second)
			if err != nil {
				return nil, err
			}
			all = append(all, rate)
		}
		return all, nil
	}
}

func onNull(sessions int, d time.Duration) (float64, error) {
	c, err := null.New(null.Config{})
	if err != nil {
		return 0, err
	}
	w, err := mixed()
	if err != nil {
		return 0, err
	}
	return closedLoop(&cluster{Cluster: c}, w, sessions, d)
}

// mixed returns a workload of 50% reads and 50% writes over 1000 keys.
func mixed() (*workloads.Workload, error) { return workloads.New("ycsb-a", workloads.Config{}) }

// closedLoop runs a closed loop against the leader and returns its throughput per second.
func closedLoop(c *cluster, w *workloads.Workload, sessions int, d time.Duration) (float64, error) {
	answered := tally{response: histogram()}
	began := time.Now()
	_, err := bench.Run(context.Background(), bench.Config{
		Cluster: c, Base: began, Recorder: &answered, Sessions: &c.sessions,
		Closed: []bench.Closed{{
			Class: bench.Main, Sessions: sessions, Until: d,
			Source: func(int) bench.Source { return w.Source() },
			Picker: func(int) bench.Picker { return bench.Pinned(c.leader) },
		}},
	})
	return float64(answered.n) / time.Since(began).Seconds(), err
}

// A tally counts operations, and fails if one did not succeed.
type tally struct {
	n        int
	response *hdrhistogram.Histogram
}

// Record implements [bench.Recorder].
func (t *tally) Record(batch []bench.Sample) error {
	for i := range batch {
		if o := batch[i].Outcome; o != bench.OK {
			return fmt.Errorf("an operation had the outcome %v", o)
		}
		if err := t.response.RecordValue(int64(batch[i].Response())); err != nil {
			return err
		}
	}
	t.n += len(batch)
	return nil
}

func histogram() *hdrhistogram.Histogram { return hdrhistogram.New(1, int64(time.Minute), 3) }
