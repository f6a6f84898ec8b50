package verdict

import (
	"slices"
	"testing"

	"nines/analysis/internal/recordtest"
	"nines/bench"
	"nines/results"
	"nines/results/measure/shard"
)

// The leader fails from 3 s to 5 s, and the cluster has recovered at 6 s. There is a probe write every half second.
func TestApplicationLossThatReplicationCannotExplain(t *testing.T) {
	for name, c := range map[string]struct {
		lostAt               float64
		probesFrom, probesTo float64 // the probe writes in this period are lost too
		change               func(*recordtest.Script)
		violation            bool
	}{
		"long before the fault": {lostAt: 1.2, violation: true},
		"after the recovery":    {lostAt: 7.2, violation: true},
		"just before the fault": {lostAt: 2.8},
		"lagging replica":       {lostAt: 1.2, probesFrom: 1, probesTo: 3},
		"restarted empty":       {lostAt: 1.2, probesTo: 5},
		"split brain":           {lostAt: 4.2},
		"before the recovery":   {lostAt: 5.2},
		"never recovered":       {lostAt: 7.2, change: func(s *recordtest.Script) { s.Faults[0].Recovered = 0 }},
		"unprovoked failover":   {lostAt: 7.2, change: func(s *recordtest.Script) { s.Elect(6.5, 3, "n3", "n1") }},
		"eviction":              {lostAt: 1.2, change: func(s *recordtest.Script) { s.Facts.Guarantees.Survives = results.DurableNever }},
		"corruption":            {lostAt: 1.2, change: func(s *recordtest.Script) { s.Fault("corrupt(n1)", 8, 9) }},
	} {
		t.Run(name, func(t *testing.T) {
			s := recordtest.NewScript(results.Guarantees{Reads: "primary", LeaderReads: true, Survives: results.DurableOnPowerLoss,
				AsyncReplication: true, Source: "settings"})
			s.Facts.Once, s.Facts.Application = true, &results.Application{Instances: []string{"app1"}, Keyed: true}
			s.Fault("isolate(leader)", 3, 5).Elect(3.5, 2, "n2", "n3")
			s.Faults[0].Recovered = recordtest.Seconds(6)
			for n := uint64(1); n < 18; n++ {
				at, key := float64(n)/2+0.01, shard.ProbeKey(0)|n<<32
				s.Write(at, 1, key, n).Class = bench.Probe
				if c.probesFrom <= at && at < c.probesTo {
					s.Final(key, bench.IdleValue)
				} else {
					s.Final(key, n)
				}
			}
			s.Write(c.lostAt, 1, 1, 100)
			s.Final(1, bench.IdleValue)
			if c.change != nil {
				c.change(s)
			}
			checks := analyze(s.Input).Checks
			got := checks[slices.IndexFunc(checks, func(c Check) bool { return c.Name == "durable" })]
			if got.result() != VerdictIllegal || (got.Verdict == VerdictIllegal) != c.violation {
				t.Errorf("%+v", got)
			}
		})
	}
}
