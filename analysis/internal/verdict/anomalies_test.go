package verdict

import (
	"testing"

	"nines/analysis/internal/recordtest"
	"nines/bench"
	"nines/results"
)

func TestReadAnomalies(t *testing.T) {
	// n1 is isolated. A write that its client gave up on is visible there, but not at the next leader.
	cancelled := func(s *recordtest.Script) {
		s.Write(4, 1, 7, 71).Outcome = bench.Unknown
		s.Read(5, 1, 7, 71)
		s.Read(6, 1, 7, 71)
		s.Read(21, 2, 7, 70)
	}
	for _, c := range []struct {
		name        string
		leaderReads bool
		history     func(*recordtest.Script)
		want        ReadAnomalies
	}{
		{"undone by the failover", true, cancelled, ReadAnomalies{RolledBack: 2}},
		{"shown by a swap of an unacknowledged value", true, func(s *recordtest.Script) {
			s.Write(2, 1, 7, 71).Outcome = bench.Unknown
			s.Read(2.5, 1, 7, 71)
			s.Write(4, 1, 7, 72).Outcome = bench.Unknown
			s.Read(5, 1, 7, 72)
			s.Op(21, 2, bench.Sample{Kind: bench.CAS, Class: bench.Main, Key: 7, Expect: 71, Result: 71, Arg: 73})
		}, ReadAnomalies{RolledBack: 1}},
		{"a lagging replica would explain it", false, cancelled, ReadAnomalies{}},
		{"the value came back", true, func(s *recordtest.Script) { cancelled(s); s.Read(22, 2, 7, 71) }, ReadAnomalies{}},
		{"the deposed leader is behind", true, func(s *recordtest.Script) {
			s.Write(21, 2, 7, 71)
			s.Read(22, 2, 7, 71)
			s.Read(23, 1, 7, 70)
		}, ReadAnomalies{Stale: 1}},
		{"missing in the final read", false, func(s *recordtest.Script) {
			s.Write(4, 1, 8, 80).Outcome = bench.Unknown
			s.Read(5, 1, 8, 80)
			s.Final(8, bench.IdleValue)
		}, ReadAnomalies{RolledBack: 1}},
		{"a rejected write is read", false, func(s *recordtest.Script) {
			s.Write(4, 1, 7, 71).Outcome = bench.Rejected
			s.Read(5, 1, 7, 71)
		}, ReadAnomalies{Unwritten: 1, Rejected: 1}},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := recordtest.NewScript(results.Guarantees{Reads: "primary", LeaderReads: c.leaderReads, Survives: results.DurableOnPowerLoss})
			s.Fault("isolate(leader)", 3, 29).Elect(20, 2, "n2", "n3").Write(1, 1, 7, 70)
			c.history(s)
			s.Write(30, 2, 7, 79)
			s.Final(7, 79)
			sum := analyze(s.Input)
			if got := checkNamed(t, sum, "linearizable"); sum.Verdict != VerdictOK || got.Reads == nil || *got.Reads != c.want {
				t.Errorf("verdict %s, %+v, want ok and %+v: %s", sum.Verdict, got.Reads, c.want, got.Why)
			}
		})
	}
}
