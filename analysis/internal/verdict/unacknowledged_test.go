package verdict

import (
	"testing"

	"nines/analysis/internal/recordtest"
	"nines/bench"
	"nines/results"
)

// Synchronous Patroni may show a commit that was canceled, and lose it in a failover.
func TestUnacknowledgedReads(t *testing.T) {
	canceled := func(s *recordtest.Script) {
		s.Append(4, 1, 7, 71)
		s.Abandon()
		s.List(5, 1, 7, 70, 71)
	}
	failover := func(s *recordtest.Script) { canceled(s.Elect(20, 2, "n2", "n3")) }
	for _, c := range []struct {
		name    string
		history func(*recordtest.Script)
		want    Verdict
		anomaly string
	}{
		{"documented", failover, VerdictNA, "incompatible-order"},
		{"not documented", func(s *recordtest.Script) { failover(s); s.Facts.Guarantees.UnacknowledgedReads = false }, VerdictIllegal, "incompatible-order"},
		{"declared", func(s *recordtest.Script) { failover(s); s.Facts.Guarantees.Declared.Isolation = "read-committed" }, VerdictIllegal, "incompatible-order"},
		{"without a failover", canceled, VerdictIllegal, "incompatible-order"},
		{"an acknowledged commit saw it", func(s *recordtest.Script) {
			failover(s)
			s.Transact(6, 1, []bench.Micro{{Kind: bench.List, Key: 7}, {Kind: bench.Append, Key: 8, Arg: 80}}, bench.Found{List: []uint64{70, 71}})
			s.List(70, 2, 8, 80).Class = bench.Final
		}, VerdictIllegal, "incompatible-order"},
		{"beside another anomaly", func(s *recordtest.Script) { failover(s); s.List(30, 2, 7, 72, 70) }, VerdictIllegal, "incompatible-order"},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := recordtest.NewScript(results.Guarantees{Reads: "primary", Txns: "read-committed", Survives: results.DurableOnPowerLoss, UnacknowledgedReads: true})
			s.Fault("isolate(leader)", 3, 29).Append(1, 1, 7, 70)
			c.history(s)
			s.Append(21, 2, 7, 72)
			s.List(70, 2, 7, 70, 72).Class = bench.Final
			if got := checkNamed(t, analyze(s.Input), "isolated"); got.Verdict != c.want || got.Anomaly != c.anomaly {
				t.Errorf("%s, %q: %s", got.Verdict, got.Anomaly, got.Why)
			}
		})
	}
}
