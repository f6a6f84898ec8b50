package analysis

import (
	"strings"
	"testing"
	"time"

	"nines/bench"
	"nines/internal/test/golden"
	"nines/results"
)

func TestReadAnomalies(t *testing.T) {
	// n1 is isolated. A write that its client gave up on is visible there, but not at the next leader.
	cancelled := func(s *script) {
		s.write(4, 1, 7, 71).Outcome = bench.Unknown
		s.read(5, 1, 7, 71)
		s.read(6, 1, 7, 71)
		s.read(21, 2, 7, 70)
	}
	for _, c := range []struct {
		name        string
		leaderReads bool
		history     func(*script)
		want        ReadAnomalies
	}{
		{"undone by the failover", true, cancelled, ReadAnomalies{RolledBack: 2}},
		{"shown by a swap of an unacknowledged value", true, func(s *script) {
			s.write(2, 1, 7, 71).Outcome = bench.Unknown
			s.read(2.5, 1, 7, 71)
			s.write(4, 1, 7, 72).Outcome = bench.Unknown
			s.read(5, 1, 7, 72)
			s.op(21, 2, bench.Sample{Kind: bench.CAS, Class: bench.Main, Key: 7, Expect: 71, Result: 71, Arg: 73})
		}, ReadAnomalies{RolledBack: 1}},
		{"a lagging replica would explain it", false, cancelled, ReadAnomalies{}},
		{"the value came back", true, func(s *script) { cancelled(s); s.read(22, 2, 7, 71) }, ReadAnomalies{}},
		{"the deposed leader is behind", true, func(s *script) {
			s.write(21, 2, 7, 71)
			s.read(22, 2, 7, 71)
			s.read(23, 1, 7, 70)
		}, ReadAnomalies{Stale: 1}},
		{"missing in the final read", false, func(s *script) {
			s.write(4, 1, 8, 80).Outcome = bench.Unknown
			s.read(5, 1, 8, 80)
			s.final(8, bench.IdleValue)
		}, ReadAnomalies{RolledBack: 1}},
		{"a rejected write is read", false, func(s *script) {
			s.write(4, 1, 7, 71).Outcome = bench.Rejected
			s.read(5, 1, 7, 71)
		}, ReadAnomalies{Unwritten: 1, Rejected: 1}},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := newScript(results.Guarantees{Reads: "primary", LeaderReads: c.leaderReads, Survives: results.DurableOnPowerLoss})
			s.fault("isolate(leader)", 3, 29).elect(20, 2, "n2", "n3").write(1, 1, 7, 70)
			c.history(s)
			s.write(30, 2, 7, 79)
			s.final(7, 79)
			sum := s.analyze()
			if got := checkNamed(t, sum, "linearizable"); sum.Verdict != VerdictOK || got.Reads == nil || *got.Reads != c.want {
				t.Errorf("verdict %s, %+v, want ok and %+v: %s", sum.Verdict, got.Reads, c.want, got.Why)
			}
		})
	}
}

// The explanation of a stale read names the deposed leader and the latest of many active faults.
func TestStaleReadIsExplained(t *testing.T) {
	s := newScript(results.Guarantees{Reads: "linearizable", Survives: results.DurableOnPowerLoss})
	for i := range 6 {
		s.fault("delay(rest -> leader, 400ms)", 2+float64(i)/2, 10)
	}
	s.fault("one-way(leader -> rest)", 6, 9).elect(7, 2, "n2", "n3")
	s.write(5, 1, 0, 1)
	s.write(7.1, 2, 0, 2)
	s.read(7.2, 1, 0, 1)
	s.final(0, 2)
	c := checkNamed(t, s.analyze(), "linearizable")
	read := c.Witness[len(c.Witness)-1]
	if c.Anomaly != AnomalyStaleRead || read.Role != "deposed leader" {
		t.Errorf("%q at a %q, leaders %q", c.Anomaly, read.Role, c.Leaders)
	}
	wantNumbers(t, c.Leaders, "7.000")
	golden.Open(t).Check(t, "leaders", c.Leaders)
	for _, text := range []string{c.Fault, c.Under, read.Under} {
		if !strings.Contains(text, "fault 7 one-way") {
			t.Errorf("%q does not name the latest fault", text)
		}
	}
}

// A lost write is attributed to the power loss that followed it, not to the fault that was active.
func TestLostWriteNamesItsFault(t *testing.T) {
	s := newScript(results.Guarantees{Reads: "linearizable", Survives: results.DurableOnPowerLoss})
	s.fault("kill(all)", 2, 2.2).fault("slow-sync(all, 20ms)", 4, 9).fault("kill(all)", 8, 8.2).fault("kill(all)", 12, 12.2)
	s.Facts.Once = true
	s.write(5, 1, 7, 70).Class = bench.Probe
	s.final(7, bench.IdleValue)
	sum := s.analyze()
	if c := checkNamed(t, sum, "durable"); !strings.HasPrefix(c.Fault, "fault 3 kill(all)") {
		t.Errorf("the fault is %q", c.Fault)
	}
	for i, want := range []int{0, 0, 1, 0} {
		if got := *sum.Episodes[i].Writes; got.Lost != want || got.Acknowledged != want {
			t.Errorf("fault %d: %+v, want %d lost", i+1, got, want)
		}
	}
}

func TestWritesOfDeposedLeader(t *testing.T) {
	s := newScript(results.Guarantees{Reads: "primary", Survives: results.DurableOnPowerLoss, AsyncReplication: true})
	s.fault("pause(leader)", 4, 40).elect(25, 2, "n2", "n3").Facts.Once = true
	for key, at := range []float64{3.99, 32, 35, 40.001} {
		w := s.write(at, 1, uint64(key), 1+uint64(key))
		if w.Class = bench.Probe; at > 4 {
			w.Done = 40*time.Second + 10*msec // the write completes when the node resumes
		}
		s.final(uint64(key), bench.IdleValue)
	}
	s.write(30, 2, 9, 90).Class = bench.Probe
	s.final(9, 90)
	if got, want := *s.analyze().Writes, (Writes{Acknowledged: 5, Lost: 4, Before: 1, Deposed: 3, Queued: 2}); got != want {
		t.Errorf("%+v, want %+v", got, want)
	}

	// The old primary takes its lock back in the same term, and its successor's write is lost instead.
	s.elect(45, 2, "n1", "n2", "n3")
	s.Samples[len(s.Samples)-1].Result = bench.IdleValue
	if got, want := *s.analyze().Writes, (Writes{Acknowledged: 5, Lost: 5, Before: 1, Deposed: 4, Queued: 2}); got != want {
		t.Errorf("after the old primary returned: %+v, want %+v", got, want)
	}
}
