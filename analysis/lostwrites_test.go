package analysis

import (
	"testing"
	"time"

	"nines/bench"
	"nines/results"
)

// once returns probes that write a new key every 20 ms on each of three nodes from 0 to 10 s, with reads
// in between. kept decides whether each write is acknowledged, and whether it survives.
func once(kept func(node int, at time.Duration) (answered, there bool)) (out []bench.Sample) {
	for node := range 3 {
		for at := time.Duration(0); at < 10*time.Second; at += 20 * msec {
			due := at + time.Duration(node)*3*msec
			key := 1<<62 | uint64(node) | uint64(1+at/msec)<<32
			answered, there := kept(node, at)
			w := bench.Sample{Due: due, Sent: due, Done: due + msec, Session: 1, Key: key, Arg: key, Node: uint16(node), Kind: bench.Write, Class: bench.Probe, Outcome: bench.OK}
			r := bench.Sample{Due: due + 10*msec, Sent: due + 10*msec, Done: due + 11*msec, Session: 1, Key: key, Result: key, Node: uint16(node), Kind: bench.Read, Class: bench.Probe, Outcome: bench.OK}
			f := bench.Sample{Due: time.Minute, Sent: time.Minute, Done: time.Minute + msec, Session: 2, Key: key, Result: key, Kind: bench.Read, Class: bench.Final, Outcome: bench.OK}
			if !answered {
				w.Outcome, r.Outcome = bench.Unknown, bench.Rejected
			}
			if !there {
				r.Result, f.Result = bench.IdleValue, bench.IdleValue
			}
			out = append(out, w, r, f)
		}
	}
	return out
}

// The master n1 is isolated from 4 s to 8 s. Its clients keep writing, and those writes are lost, along
// with the last 100 ms before the fault. The other nodes accept writes again from 6 s. Write downtime is
// therefore 2 s, although some write was always acknowledged.
func TestLostWrites(t *testing.T) {
	f := facts(10 * time.Second)
	f.Nodes = []string{"n1", "n2", "n3"}
	f.Once, f.Guarantees = true, results.Guarantees{Reads: "local", Durability: "none for sure", Forgets: "https://example.org/forgets"}
	in := Input{Facts: f, Faults: []bench.Interval{{Fault: "isolate(leader)", Nodes: []string{"n1"}, Start: 4 * time.Second, Injected: 4 * time.Second,
		HealFrom: 8 * time.Second, End: 8 * time.Second, Held: time.Second, Evidence: "cut"}}}
	in.Samples = once(func(node int, at time.Duration) (bool, bool) {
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
	if r := Row(&s); r.WritesKept != 1085 || r.WritesLost != 215 || r.ReadsMissed != 215 {
		t.Errorf("the row has %+v", r)
	}

	in.Facts.Guarantees = results.Guarantees{Reads: "local", Durability: "all"}
	if s := Analyze(in, Options{}); s.Verdict != VerdictIllegal || s.Checks[1].Name != "durable" || s.Checks[1].Verdict != VerdictIllegal {
		t.Errorf("who promised to keep them: %s, %+v", s.Verdict, s.Checks)
	}
	in.Facts.Once = false
	if s := Analyze(in, Options{}); s.Writes != nil || s.Episodes[0].Writes != nil || Row(&s).WritesLost != -1 {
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

// A write counts for the fault that lost it, also if another fault begins right afterwards.
func TestLostWritesOfFaultsInQuickSuccession(t *testing.T) {
	s := newScript(results.Guarantees{Reads: "local", Survives: results.DurableOnPowerLoss}).fault("kill(all)", 4, 5).fault("slow-sync(all, 20ms)", 4.2, 5)
	s.Facts.Once = true
	s.Samples = once(func(_ int, at time.Duration) (bool, bool) { return true, at < 3900*msec || at >= 4*time.Second })
	if e := s.analyze().Episodes; e[0].Writes.Lost != 15 || e[1].Writes.Lost != 0 {
		t.Errorf("%s: %+v; %s: %+v", e[0].Fault, e[0].Writes, e[1].Fault, e[1].Writes)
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
		s := newScript(results.Guarantees{Reads: c.reads, Survives: results.DurableOnPowerLoss}).fault("kill(all)", 4, 6)
		s.Facts.Once = true
		s.Facts.MayLag = c.mayLag
		s.Samples = once(func(_ int, at time.Duration) (bool, bool) { return true, at < 4*time.Second || at >= 6*time.Second })
		got := s.analyze()
		for _, w := range []*Writes{got.Writes, got.Episodes[0].Writes} {
			if [3]int{w.Lost, w.Unread, w.LostUpper} != c.want || got.Verdict != c.verdict {
				t.Errorf("%s: verdict %s and %+v, want %s and %v", name, got.Verdict, *w, c.verdict, c.want)
			}
		}
		if r := Row(&got); r.WritesLost != c.want[0] || r.WritesLostUpper != 300 {
			t.Errorf("%s: the row has %d to %d lost writes", name, r.WritesLost, r.WritesLostUpper)
		}
		if down := got.Episodes[0].OutWrites.Total; (down > 0) != (c.want[0] > 0) {
			t.Errorf("%s: write downtime is %v ms", name, down)
		}
	}
}
