package analysis

import (
	"fmt"
	"math"
	"strings"
	"sync"
	"testing"
	"time"

	"nines/analysis/internal/record"
	"nines/bench"
	"nines/internal/test/golden"
)

// thirtyEpisodes returns a trial with 30 injections of a 2 s fault, 5 s apart, starting at 4.003 s.
// Injection k stalls the service for 500 + 50k ms, after which n2 becomes leader in term k + 2. The load
// is 1000 op/s. Three nodes are probed in turn, 100 times per second each.
func thirtyEpisodes() Input {
	const n = 30
	start := func(k int) time.Duration { return 4003*msec + time.Duration(k)*5*time.Second }
	stall := func(k int) time.Duration { return 500*msec + time.Duration(k)*50*msec }
	var stalls []record.Period
	for k := range n {
		stalls = append(stalls, record.Period{start(k), start(k) + stall(k)})
	}
	length := start(n-1) + 5*time.Second
	in := offered(every(msec, 0, length), stalls...)
	in.Facts = facts(length)
	in.Facts.Guarantees.Reads = "unchecked" // saves the time of the linearizability check
	in.Faults = nil
	in.Events = []bench.Event{{At: -time.Second, Node: "n1", Kind: bench.EventLeader, Term: 1}}
	for k := range n {
		in.Faults = append(in.Faults, bench.Interval{
			Fault: "f", Nodes: []string{"n1"}, Start: start(k), Injected: start(k), HealFrom: start(k) + 2*time.Second,
			End: start(k) + 2*time.Second, Recovered: start(k) + 3*time.Second, Evidence: "e",
		})
		in.Events = append(in.Events, bench.Event{At: start(k) + stall(k), Node: "n2", Kind: bench.EventLeader, Term: uint64(k) + 2})
	}
	in.Facts.Probe = 10 * msec
	for node := range 3 {
		for i, due := range every(10*msec, time.Duration(node)*10*msec/3, length) {
			in.Samples = append(in.Samples, bench.Sample{
				Due: due, Sent: due, Done: stalled(due, msec, stalls...), Session: uint64(2 + node), Key: uint64(1_000_000 + node), Arg: uint64(i + 1),
				Node: uint16(node), Kind: bench.Write, Outcome: bench.OK, Class: bench.Probe,
			})
		}
	}
	return in
}

// analyzedThirtyEpisodes returns a summary that the tests share and must not change.
var analyzedThirtyEpisodes = sync.OnceValue(func() Summary { return Analyze(thirtyEpisodes(), Options{}) })

// TestThirtyEpisodes checks every metric of every episode against the injected stall of L = 500 + 50k
// ms.
func TestThirtyEpisodes(t *testing.T) {
	s := analyzedThirtyEpisodes()
	if len(s.Episodes) != 30 {
		t.Fatalf("%d episodes", len(s.Episodes))
	}
	for k, e := range s.Episodes {
		length := MS(500 + 50*k)
		if e.Detect != length {
			t.Errorf("episode %d: a new leader after %v ms, want %v", k, e.Detect, length)
		}
		// The gap is between L - p and L, where p = 10/3 ms is the spacing of the probes. The 1 ms
		// service time adds to the tolerance.
		if g := e.Inject.Gap.Length; g < length-10.0/3-1 || g > length+1 || e.Inject.Gap.Censored {
			t.Errorf("episode %d: a gap of %v ms, want %v less up to a probe's spacing", k, g, length)
		}
		// Probes due in the last 100 ms of the stall still meet the deadline.
		if o := e.Inject.SLO.Length; math.Abs(float64(o-(length-100))) > 10 {
			t.Errorf("episode %d: an SLO outage of %v ms, want %v ± 10", k, o, length-100)
		}
		if e.Heal.Gap.Length != 0 || e.Heal.SLO.Length != 0 {
			t.Errorf("episode %d: an outage on healing: %+v", k, e.Heal)
		}
		// Bins are 100 ms. The bin in which the stall ends counts as recovered, because the last 100 ms
		// of the backlog complete in it.
		if e.Censored || e.Back95 <= length-100 || e.Back95 > length {
			t.Errorf("episode %d: back after %v ms, want the bin of %v", k, e.Back95, length)
		}
		// One operation is lost per millisecond, except for the last 100 ms of the backlog, which meet
		// the deadline.
		if e.LostOps < float64(length)-101 || e.LostOps > float64(length)+1 {
			t.Errorf("episode %d: %v operations lost, want about %v", k, e.LostOps, length)
		}
		if e.Baseline != s.Episodes[0].Baseline {
			t.Errorf("episode %d: a baseline of %v op/s, and of the first %v", k, e.Baseline, s.Episodes[0].Baseline)
		}
	}
}

// With many faults, neither checks nor phases are listed individually, but each injection must still
// have an effect.
func TestManyFaults(t *testing.T) {
	messages := golden.Open(t)
	const last = "fault f"
	find := func(s Summary) (g Gate) {
		for _, x := range s.Gates {
			if strings.HasPrefix(x.Name, "fault") {
				if g.Name != "" {
					t.Errorf("gates %q and %q", g.Name, x.Name)
				}
				g = x
			}
		}
		return g
	}
	s := analyzedThirtyEpisodes()
	g := find(s)
	if g.Name != last || !g.Pass || g.Warn {
		t.Errorf("got %+v", g)
	}
	messages.Check(t, "all took effect", g.Saw)
	for _, l := range s.Latency {
		if strings.Contains(l.Phase, "f") && l.Phase != "before" && l.Phase != "after" {
			t.Errorf("there is a phase %q", l.Phase)
		}
	}
	in := thirtyEpisodes()
	in.Samples = nil // only the evidence decides whether a fault took effect
	in.Faults[6].Evidence, in.Faults[9].Evidence = "", ""
	g = find(Analyze(in, Options{}))
	wants(t, "two without evidence", g, warns)
	wantNumbers(t, g.Saw, "28", "30", "7")
	messages.Check(t, "two without evidence", g.Saw)
	in.Faults = in.Faults[:record.ManyFaults]
	var names []string
	for _, g := range Analyze(in, Options{}).Gates {
		if strings.HasPrefix(g.Name, "fault") {
			names = append(names, fmt.Sprint(g.Name, g.Warn))
		}
	}
	if len(names) != record.ManyFaults || names[6] != "fault 7 ftrue" || names[7] != "fault 8 ffalse" {
		t.Errorf("gates of few: %q", names)
	}
}
