package explore

import (
	"context"
	"runtime/debug"
	"slices"
	"testing"
	"time"

	"nines/bench/run/protocols"
	"nines/bench/run/setup"
	"nines/bench/run/usage"
)

// BenchmarkTrial measures one worker: generating a trial, running it and checking its history.
func BenchmarkTrial(b *testing.B) {
	defer debug.SetGCPercent(debug.SetGCPercent(1000)) // like a worker
	for _, system := range []string{"raft", "paxos", "omnipaxos", "etcdraft", "2pc", "paxoscommit", "2pc-raft"} {
		b.Run("system="+system, func(b *testing.B) {
			s, m := spaceOf(b, system), NewMemory(protocols.All(), nil)
			var simulated time.Duration
			for n := uint64(1); b.Loop(); n++ {
				o, err := m.Run(b.Context(), Job{Scenario: s.Scenario(s.Plan(1, n))})
				if err != nil || o.NotRun != "" {
					b.Fatal(err, o.NotRun)
				}
				simulated += o.Coverage.Time
			}
			b.ReportMetric(float64(b.N)/b.Elapsed().Seconds(), "trials/s")
			b.ReportMetric(simulated.Seconds()/float64(b.N), "virtual-s/op")
		})
	}
}

// BenchmarkFind measures what it takes one worker to find each built-in control, as the median and the worst of ten seeds.
// A search that misses its control counts with what it has spent.
func BenchmarkFind(b *testing.B) {
	defer debug.SetGCPercent(debug.SetGCPercent(1000)) // like a worker
	systems := setup.Systems(protocols.Broken()).Names()
	if testing.Short() {
		systems = []string{"broken-reads"}
	}
	for _, system := range systems {
		b.Run("system="+system, func(b *testing.B) {
			const seeds = 10
			costs := make(map[string][]float64)
			missed := 0
			for b.Loop() {
				for seed := range uint64(seeds) {
					state, cpu := findControl(b, system, seed+1)
					costs["s"] = append(costs["s"], state.Spent.Seconds())
					costs["cpu-s"] = append(costs["cpu-s"], cpu.Seconds())
					costs["trials"] = append(costs["trials"], float64(state.Started))
					if len(state.Violations()) == 0 {
						missed++
					}
				}
			}
			for unit, values := range costs {
				slices.Sort(values)
				n := len(values)
				b.ReportMetric((values[(n-1)/2]+values[n/2])/2, "median-"+unit)
				b.ReportMetric(values[n-1], "worst-"+unit)
			}
			b.ReportMetric(float64(missed)/float64(b.N), "missed")
		})
	}
}

// findControl searches until the first violation of safety, which it neither confirms nor shrinks.
func findControl(b *testing.B, system string, seed uint64) (state State, cpu time.Duration) {
	ctx, stop := context.WithCancel(b.Context())
	defer stop()
	s := &Search{
		Space: spaceOf(b, system, "regression: {safety_only: true}"), Runner: NewMemory(protocols.All(), nil),
		Dir: b.TempDir(), Budget: 2 * time.Minute, State: State{Seed: seed},
		Changed: func(_ *State, found, _ *Finding) {
			if found != nil && found.Class == Safety {
				stop()
			}
		},
	}
	before := usage.CPU()
	if err := s.Run(ctx); err != nil && ctx.Err() == nil {
		b.Fatal(err)
	}
	return s.State, usage.CPU() - before
}
