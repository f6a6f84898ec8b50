package analysis

import (
	"slices"
	"strings"
	"testing"
	"time"

	"nines/analysis/internal/recordtest"
	"nines/bench"
	"nines/results"
)

// The master n1 is isolated from 4 s to 8 s. Its clients keep writing, and those writes are lost, along
// with the last 100 ms before the fault. The other nodes accept writes again from 6 s. Write downtime is
// therefore 2 s, although some write was always acknowledged.
func TestLostWrites(t *testing.T) {
	f := recordtest.Facts(10 * time.Second)
	f.Nodes = []string{"n1", "n2", "n3"}
	f.Once, f.Guarantees = true, results.Guarantees{Reads: "local", Durability: "none for sure", Forgets: "https://example.org/forgets"}
	in := Input{Facts: f, Faults: []bench.Interval{{Fault: "isolate(leader)", Nodes: []string{"n1"}, Start: 4 * time.Second, Injected: 4 * time.Second,
		HealFrom: 8 * time.Second, End: 8 * time.Second, Held: time.Second, Evidence: "cut"}}}
	in.Samples = recordtest.WrittenOnce(func(node int, at time.Duration) (bool, bool) {
		cut := at >= 3900*time.Millisecond
		switch {
		case node == 0:
			return true, !cut || at >= 8*time.Second
		case at >= 4*time.Second && at < 6*time.Second:
			return false, false
		}
		return true, !cut || at >= 6*time.Second
	})
	s := Analyze(in, Options{})
	if s.Verdict != VerdictNA {
		t.Errorf("verdict %s: %+v", s.Verdict, s.Checks)
	}
	// n1 loses 205 writes in 4.1 s, and each other node 5 in 0.1 s. Each lost write was also missed by
	// one read.
	if want := (Writes{Acknowledged: 1300, Lost: 215, Reads: 1300, Missed: 215}); *s.Writes != want {
		t.Errorf("%+v, want %+v", *s.Writes, want)
	}
	e := s.Episodes[0]
	// The first episode includes all writes before its fault.
	if want := (Writes{Acknowledged: 1300, Lost: 215, Reads: 1300, Missed: 215}); *e.Writes != want {
		t.Errorf("of the fault: %+v, want %+v", *e.Writes, want)
	}
	if out := e.OutWrites.Total; out < 1980 || out > 2040 {
		t.Errorf("nobody could write for %v ms, want 2000", out)
	}
	if e.For != 0 {
		t.Errorf("it was to last %v ms, and nobody said so", e.For)
	}
	if w := s.Writes; w.Acknowledged != 1085+215 || w.Unread != 0 || w.Lost != 215 || w.Missed != 215 {
		t.Errorf("the trial has %+v", w)
	}

	in.Facts.Guarantees = results.Guarantees{Reads: "local", Durability: "all"}
	if s := Analyze(in, Options{}); s.Verdict != VerdictIllegal || s.Checks[1].Name != "durable" || s.Checks[1].Verdict != VerdictIllegal {
		t.Errorf("who promised to keep them: %s, %+v", s.Verdict, s.Checks)
	}
	in.Facts.Once = false
	if s := Analyze(in, Options{}); s.Writes != nil || s.Episodes[0].Writes != nil {
		t.Error("writes were counted although keys were written again and again")
	}
	in.Facts.Once, in.Facts.Probing = true, true // there is no other load
	for i := range in.Samples {
		if s := &in.Samples[i]; s.Class == bench.Probe {
			s.Class = bench.Main
		}
	}
	if s := Analyze(in, Options{}); s.Writes.Acknowledged != 1300 || s.Writes.Lost != 215 {
		t.Errorf("of probes alone: %+v", s.Writes)
	}
}

// From 4 s to 6 s, every write is missing from its final read. If that read may lag, this proves nothing.
func TestWritesThatOnlyALaggingNodeLacks(t *testing.T) {
	for name, c := range map[string]struct {
		reads   string
		mayLag  bool
		want    [3]int // lost, unread and the upper bound
		verdict Verdict
	}{
		"converged":          {"local", false, [3]int{300, 0, 0}, VerdictIllegal},
		"lagging":            {"local", true, [3]int{0, 300, 300}, VerdictUnknown},
		"linearizable reads": {"linearizable", true, [3]int{300, 0, 0}, VerdictIllegal},
	} {
		s := recordtest.NewScript(results.Guarantees{Reads: c.reads, Survives: results.DurableOnPowerLoss}).Fault("kill(all)", 4, 6)
		s.Facts.Once = true
		s.Facts.MayLag = c.mayLag
		s.Samples = recordtest.WrittenOnce(func(_ int, at time.Duration) (bool, bool) { return true, at < 4*time.Second || at >= 6*time.Second })
		got := Analyze(s.Input, Options{})
		for _, w := range []*Writes{got.Writes, got.Episodes[0].Writes} {
			if [3]int{w.Lost, w.Unread, w.LostUpper} != c.want || got.Verdict != c.verdict {
				t.Errorf("%s: verdict %s and %+v, want %s and %v", name, got.Verdict, *w, c.verdict, c.want)
			}
		}
		if w := got.Writes; w.Lost != c.want[0] || w.Lost+w.Unread != 300 {
			t.Errorf("%s: the trial has %d to %d lost writes", name, w.Lost, w.Lost+w.Unread)
		}
		if down := got.Episodes[0].OutWrites.Total; (down > 0) != (c.want[0] > 0) {
			t.Errorf("%s: write downtime is %v ms", name, down)
		}
	}
}

// A lost write is attributed to the power loss that followed it, not to the fault that was active.
func TestLostWriteNamesItsFault(t *testing.T) {
	s := recordtest.NewScript(results.Guarantees{Reads: "linearizable", Survives: results.DurableOnPowerLoss})
	s.Fault("kill(all)", 2, 2.2).Fault("slow-sync(all, 20ms)", 4, 9).Fault("kill(all)", 8, 8.2).Fault("kill(all)", 12, 12.2)
	s.Facts.Once = true
	s.Write(5, 1, 7, 70).Class = bench.Probe
	s.Final(7, bench.IdleValue)
	sum := Analyze(s.Input, Options{})
	if c := checkNamed(t, sum, "durable"); !strings.HasPrefix(c.Fault, "fault 3 kill(all)") {
		t.Errorf("the fault is %q", c.Fault)
	}
	for i, want := range []int{0, 0, 1, 0} {
		if got := *sum.Episodes[i].Writes; got.Lost != want || got.Acknowledged != want {
			t.Errorf("fault %d: %+v, want %d lost", i+1, got, want)
		}
	}
}

// A write of the workload that a new leader lacks is lost, although its key is written again later.
func TestOverwrittenLoss(t *testing.T) {
	missing := func(s *recordtest.Script) { s.Read(22, 2, 7, 70) }
	for _, c := range []struct {
		name    string
		history func(*recordtest.Script)
		lost    int
		want    Verdict
	}{
		{"asynchronous", missing, 1, VerdictOK},
		{"synchronous", func(s *recordtest.Script) { missing(s); s.Facts.Guarantees.AsyncReplication = false }, 1, VerdictUnknown},
		{"through a proxy, while two nodes lead", func(s *recordtest.Script) { missing(s); s.Facts.Route = "haproxy" }, 0, VerdictOK},
		{"through a proxy", func(s *recordtest.Script) { missing(s.Elect(20, 2, "n2", "n1")); s.Facts.Route = "haproxy" }, 1, VerdictOK},
		{"also after the takeover", func(s *recordtest.Script) { s.Write(21.5, 1, 7, 72); missing(s) }, 2, VerdictOK},
		{"from any replica", func(s *recordtest.Script) { missing(s); s.Facts.Guarantees.LeaderReads = false }, 0, VerdictOK},
		{"before the leader accepted writes", func(s *recordtest.Script) { s.Read(20.5, 2, 7, 70) }, 0, VerdictOK},
		{"applied late", func(s *recordtest.Script) { missing(s); s.Read(23, 2, 7, 71) }, 0, VerdictOK},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := recordtest.NewScript(results.Guarantees{Reads: "primary", LeaderReads: true, Survives: results.DurableOnPowerLoss, AsyncReplication: true})
			s.Fault("isolate(leader)", 3, 29).Elect(20, 2, "n2", "n3").Facts.Once = true
			s.Write(1, 1, 7, 70)
			s.Write(4, 1, 7, 71)
			s.Write(21, 2, 9, 90).Class = bench.Probe
			c.history(s)
			s.Write(30, 2, 7, 79)
			s.Final(7, 79)
			s.Final(9, 90)
			sum := Analyze(s.Input, Options{})
			want := Writes{Acknowledged: 1 + c.lost, Lost: c.lost, Workload: c.lost, Deposed: c.lost}
			if *sum.Writes != want || *sum.Episodes[0].Writes != want || checkNamed(t, sum, "durable").Lost != c.lost || sum.Verdict != c.want {
				t.Errorf("verdict %s and %+v, want %s and %+v", sum.Verdict, *sum.Writes, c.want, want)
			}
		})
	}
}

func TestLostUpdatesAreCounted(t *testing.T) {
	three := func(s *recordtest.Script) {
		for i := range uint64(3) {
			s.Append(float64(1+i), 1, 7, 70+i)
		}
	}
	for name, c := range map[string]struct {
		object  bench.Object
		history func(*recordtest.Script)
		lost    int
	}{
		"list": {history: func(s *recordtest.Script) { three(s); s.List(70, 1, 7, 70).Class = bench.Final }, lost: 2},
		"queue": {bench.Queues, func(s *recordtest.Script) {
			three(s)
			s.Transact(4, 1, []bench.Micro{{Kind: bench.Pop, Key: 7}})
			s.Abandon()
			s.List(70, 1, 7).Class = bench.Final
		}, 2},
		"counter": {bench.Counters, func(s *recordtest.Script) {
			for i, found := range []uint64{0, 1, 2, 3, 1} {
				s.Transact(float64(1+i), 1, []bench.Micro{{Kind: bench.Add, Key: 7, Arg: 1}}, bench.Found{Value: found})
			}
			s.Final(7, 2)
		}, 3},
	} {
		s := recordtest.NewScript(results.Guarantees{Reads: "primary", Txns: "read-committed", Survives: results.DurableNever}).Fault("crash(all)", 4.5, 4.6)
		s.Facts.Object, s.Facts.Once = c.object, true
		c.history(s)
		if w := Analyze(s.Input, Options{}).Episodes[0].Writes; w.Lost != c.lost || w.Before != c.lost {
			t.Errorf("%s: %+v, want %d lost before the fault", name, *w, c.lost)
		}
		s.Facts.MayLag = true
		s.Facts.Guarantees.Survives = results.DurableOnCrash
		sum := Analyze(s.Input, Options{})
		if c := checkNamed(t, sum, "durable"); c.Verdict != VerdictUnknown || c.Lost != 0 {
			t.Errorf("%s, read from a node that may lag: %+v", name, c)
		}
		if w := sum.Writes; w.Lost != 0 || w.LostUpper != c.lost {
			t.Errorf("%s, read from a node that may lag: %+v, want 0 to %d lost", name, *w, c.lost)
		}
	}
}

// Each lost write belongs to the nearest failover, also if the failover caused no outage.
func TestFailoverLosses(t *testing.T) {
	const period = 10 * time.Millisecond
	in := Input{
		Facts: results.Facts{Host: results.Endpoints, Nodes: []string{"n1"}, Duration: 30 * time.Second, Probe: period, Probing: true, Once: true, Kind: results.WatchKind, MinOutage: 10 * period},
		Events: []bench.Event{
			{At: -time.Second, Node: "n1", Kind: bench.EventLeader, Term: 1},
			{At: 5500 * time.Millisecond, Node: "n1", Kind: bench.EventLeader, Term: 2},
			{At: 25 * time.Second, Node: "n1", Kind: bench.EventLeader, Term: 3},
		},
	}
	for i := range uint64(3000) {
		at := time.Duration(i) * period
		s := bench.Sample{Due: at, Sent: at, Done: at + time.Millisecond, Key: i, Arg: i + 1, Kind: bench.Write, Class: bench.Main, Outcome: bench.OK}
		final := bench.Sample{Due: time.Minute, Sent: time.Minute, Done: time.Minute, Key: i, Result: i + 1, Kind: bench.Read, Class: bench.Final, Outcome: bench.OK}
		switch {
		case i >= 500 && i < 600, i >= 1500 && i < 1700:
			s.Outcome, final.Result = bench.Rejected, bench.IdleValue
		case i >= 493 && i < 500, i >= 2500 && i < 2530:
			final.Result = bench.IdleValue
		}
		in.Samples = append(in.Samples, s, final)
	}
	var lost []int
	for _, f := range Analyze(in, Options{}).Failovers {
		lost = append(lost, f.Lost)
	}
	if want := []int{7, 0, 30}; !slices.Equal(lost, want) {
		t.Errorf("lost writes by failover: %v, want %v", lost, want)
	}
}
