package trial_test

import (
	"math"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"
	"time"

	"nines/adapters/host/inproc"
	"nines/analysis"
	"nines/analysis/stats"
	"nines/bench"
	"nines/bench/trial"
	"nines/internal/testenv"
)

// machines are the systems that can run on a single event loop.
var machines = []string{"paxos", "raft", "omnipaxos", "etcdraft"}

// long runs a trial of 60 op/s and 30 probes/s with a repeated fault, either on one event loop or with
// goroutines.
func long(t *testing.T, queued bool, system, fault string, seed uint64, lasts time.Duration) finished {
	t.Helper()
	return run(t, func(t *testing.T) trial.Config {
		s := step(t, fault, 3*time.Second, 2*time.Second)
		s.Every, s.Jitter = 6*time.Second, time.Second
		c := readyOn(t, func(h *inproc.Config) { h.Queued, h.Seed = queued, seed }, system, three, nil, s)
		c.Facts.Duration, c.Facts.Probe, c.Facts.Rate, c.Facts.Seed = lasts, 100*time.Millisecond, 60, seed
		c.Load.Arrivals = func(from, until time.Duration) bench.Arrivals {
			return bench.Poisson(60, from, until, rand.New(rand.NewPCG(seed, 1)))
		}
		return c
	})
}

// On an event loop, the same seed reproduces every sample, event and injection.
func TestEventLoopIsDeterministic(t *testing.T) {
	for _, system := range machines {
		t.Run(system, func(t *testing.T) {
			t.Parallel()
			once := func(seed uint64) finished {
				return long(t, true, system, "kill(leader) + loss(all, 5%)", seed, 20*time.Second)
			}
			a, b, other := once(1), once(1), once(2)
			if !slices.Equal(a.samples, b.samples) || !reflect.DeepEqual(a.Result, b.Result) {
				t.Error("the same seed gave another trial")
			}
			if slices.Equal(a.samples, other.samples) {
				t.Error("another seed gave the same samples")
			}
			if len(a.Result.Faults) != 3 || len(a.Result.Events) < 20 {
				t.Errorf("%d injections and %d events", len(a.Result.Faults), len(a.Result.Events))
			}
		})
	}
}

// The event loop and goroutines give statistically equal outages, latencies, costs and outcomes.
func TestEventLoopMatchesGoroutines(t *testing.T) {
	if testing.Short() {
		t.Skip("too slow for -short: injects many faults")
	}
	// Each round pairs every system with another fault. With few seeds, there is one round of two systems: etcdraft,
	// whose two modes share the least code, and one of those that share package step.
	systems := []string{"etcdraft", "raft", "paxos", "omnipaxos"}
	faults := []string{"kill(leader)", "delay(leader, 60ms)", "isolate(leader)", "slow-sync(leader, 20ms)"}
	for round := range testenv.Seeds(1, len(faults)) {
		for i, system := range systems[:testenv.Seeds(2, len(systems))] {
			fault := faults[(round+i)%len(faults)]
			t.Run(system+" "+fault, func(t *testing.T) {
				t.Parallel()
				const lasts = 200 * time.Second
				queue, goroutines := long(t, true, system, fault, 1, lasts), long(t, false, system, fault, 2, lasts)
				for name, figure := range map[string]func(*finished) []float64{
					"outages":               ofEpisodes(func(e *analysis.Episode) float64 { return float64(e.Inject.Gap.Length) }),
					"outages after healing": ofEpisodes(func(e *analysis.Episode) float64 { return float64(e.Heal.Gap.Length) }),
					"times to a new leader": ofEpisodes(func(e *analysis.Episode) float64 { return float64(e.Detect) }),
					"lost operations":       ofEpisodes(func(e *analysis.Episode) float64 { return e.LostOps }),
					"latencies of reads":    latencies(bench.Read),
					"latencies of writes":   latencies(bench.Write),
				} {
					a, b := figure(&queue), figure(&goroutines)
					if p := stats.MannWhitney(a, b); len(a) < 30 || p < 1e-4 {
						t.Errorf("%s: p = %.2g; median of %d: %.4g, of %d with goroutines: %.4g", name, p, len(a), stats.Median(a), len(b), stats.Median(b))
					}
				}
				for name, figure := range map[string]func(*finished) float64{
					"messages":                  func(f *finished) float64 { return f.PerOp.Messages },
					"fsyncs":                    func(f *finished) float64 { return f.PerOp.Syncs },
					"operations that succeeded": func(f *finished) float64 { return f.SuccessRatio },
				} {
					if a, b := figure(&queue), figure(&goroutines); math.Abs(a-b) > 0.03*b {
						t.Errorf("%s: %.4g per operation, with goroutines %.4g", name, a, b)
					}
				}
				if a, b := queue.Verdict, goroutines.Verdict; a != analysis.VerdictOK || b != a {
					t.Errorf("verdict %s, with goroutines %s", a, b)
				}
			})
		}
	}
}

// ofEpisodes extracts one metric from each episode.
func ofEpisodes(of func(*analysis.Episode) float64) func(*finished) []float64 {
	return func(f *finished) (all []float64) {
		for i := range f.Episodes {
			all = append(all, of(&f.Episodes[i]))
		}
		return all
	}
}

// latencies extracts, in nanoseconds, the latencies of some operations that were due before the first
// fault or long after a fault.
func latencies(kind bench.Kind) func(*finished) []float64 {
	return func(f *finished) (all []float64) {
		for i := range f.samples {
			s := &f.samples[i]
			calm := !slices.ContainsFunc(f.Result.Faults, func(v bench.Interval) bool {
				return s.Due > v.Start-100*time.Millisecond && s.Due < v.End+2*time.Second
			})
			if s.Class == bench.Main && s.Kind == kind && s.Due > 0 && calm && len(all) < 1000 {
				all = append(all, float64(s.Done-s.Sent))
			}
		}
		return all
	}
}
