package trial_test

import (
	"math"
	"reflect"
	"slices"
	"testing"
	"time"

	"nines/adapters/host/inproc"
	"nines/bench"
	"nines/bench/trial"
	"nines/results"
	"nines/workloads"
)

// costed runs a trial whose workload only writes, so that it costs more than the probes.
func costed(t *testing.T, probe time.Duration, adjust func(*trial.Config)) finished {
	t.Helper()
	return run(t, func(t *testing.T) trial.Config {
		c := readyOn(t, func(h *inproc.Config) { h.Queued = true }, "raft", three, nil)
		w, err := workloads.New("ycsb-a", workloads.Config{Keys: 100, Seed: 1})
		if err != nil {
			t.Fatal(err)
		}
		c.Sources.Main = func(int) bench.Source { return onlyWrites{w.Source()} }
		c.Facts.Duration = 4 * time.Second
		c.Facts.Probe = probe
		c.Facts.WorkloadCost = new(results.WorkloadCost)
		adjust(&c)
		return c
	})
}

type onlyWrites struct{ bench.Source }

func (s onlyWrites) Next(op *bench.Op) bool {
	for s.Source.Next(op) {
		if op.Kind == bench.Write {
			return true
		}
	}
	return false
}

func TestCostIsIndependentOfProbes(t *testing.T) {
	for name, arrivals := range map[string]func(from, until time.Duration) bench.Arrivals{
		"closed loop": nil,
		"constant":    func(from, until time.Duration) bench.Arrivals { return bench.Constant(100, from, until) },
		"rising": func(from, until time.Duration) bench.Arrivals {
			slow, fast := bench.Constant(20, from, until/2), bench.Constant(200, until/2, until)
			return func() (time.Duration, bool) {
				if due, ok := slow(); ok {
					return due, true
				}
				return fast()
			}
		},
	} {
		load := func(c *trial.Config) {
			c.Load.Arrivals = arrivals
			c.Load.Sessions = 1
		}
		want := costed(t, 0, load).PerOp
		for _, probe := range []time.Duration{10 * time.Millisecond, 200 * time.Millisecond} {
			got := costed(t, probe, load).PerOp
			if !(math.Abs(got.Messages/want.Messages-1) < 0.03 && math.Abs(got.Syncs/want.Syncs-1) < 0.03) {
				t.Errorf("%s, a probe every %v: %+v, want %+v", name, probe, got, want)
			}
		}
	}
}

func TestCostIsIndependentOfFaults(t *testing.T) {
	want := costed(t, 0, func(*trial.Config) {}).PerOp
	got := costed(t, 0, func(c *trial.Config) {
		c.Faults = append(c.Faults, step(t, "kill(follower)", time.Second, 2*time.Second))
	}).PerOp
	if !(math.Abs(got.Syncs/want.Syncs-1) < 0.05) {
		t.Errorf("%+v, want %+v", got, want)
	}
}

func TestCostPhaseChangesNothingElse(t *testing.T) {
	const probe = 100 * time.Millisecond
	with := costed(t, probe, func(*trial.Config) {})
	without := costed(t, probe, func(c *trial.Config) { c.Facts.WorkloadCost = nil })
	with.Result.Facts.WorkloadCost = nil
	if !slices.Equal(with.samples, without.samples) || !reflect.DeepEqual(with.Result, without.Result) {
		t.Error("the trials differ")
	}
}

func TestExistingClusterHasNoCostPhase(t *testing.T) {
	f := costed(t, 100*time.Millisecond, func(c *trial.Config) { c.Facts.Host = results.Endpoints })
	if cost := f.Result.Facts.WorkloadCost; cost != nil {
		t.Errorf("it got further load: %+v", cost)
	}
}
