package explore

import (
	"runtime/debug"
	"testing"
	"time"

	"nines/internal/run/protocols"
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
