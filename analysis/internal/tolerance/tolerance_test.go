package tolerance

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"nines/analysis/internal/record"
	"nines/analysis/internal/recordtest"
	"nines/bench"
	"nines/results"
	"nines/testbed/support/golden"
)

const msec = time.Millisecond

// probesUnderFault returns a trial of n nodes whose probes alternate between writes and reads every 10
// ms. A probe is answered after 1 ms if served returns true, and otherwise never. The single fault lasts
// from 4 s to 7 s, and is evaluated from 6 s to 6.9 s.
func probesUnderFault(n int, theory results.Tolerance, fault bench.Interval, served func(node int, kind bench.Kind, at time.Duration) bool) record.Input {
	end := 10 * time.Second
	in := record.Input{Facts: recordtest.Facts(end)}
	in.Facts.Nodes, in.Facts.Tolerance, in.Facts.Probe = nil, &theory, recordtest.ProbePeriod
	for node := range n {
		in.Facts.Nodes = append(in.Facts.Nodes, fmt.Sprintf("n%d", node+1))
		for i := range int(end / recordtest.ProbePeriod) {
			due := time.Duration(i) * recordtest.ProbePeriod
			kind := [...]bench.Kind{bench.Write, bench.Read}[i%2]
			s := bench.Sample{Due: due, Sent: due, Done: due + msec, Node: uint16(node), Class: bench.Probe, Kind: kind, Outcome: bench.OK, Key: 1<<62 | uint64(node)}
			if !served(node, kind, due) {
				s.Outcome, s.Done = bench.Unknown, due+time.Second
			}
			in.Samples = append(in.Samples, s)
		}
	}
	fault.Start, fault.Injected, fault.HealFrom, fault.End, fault.Evidence = 4*time.Second, 4*time.Second, 7*time.Second, 7*time.Second, "x"
	in.Faults = []bench.Interval{fault}
	in.Events = []bench.Event{ // n1 is the leader when the fault is injected
		{At: -time.Second, Node: "n1", Kind: bench.EventLeader, Term: 2}, {At: -2 * time.Second, Node: "n3", Kind: bench.EventLeader, Term: 1},
		{At: 8 * time.Second, Node: "n2", Kind: bench.EventLeader, Term: 3},
	}
	return in
}

var majorityOf3 = results.Tolerance{Serve: 2, Elect: 2, Reads: 2, Killed: 1}

// formatSurvival formats the sides with their served reads and writes. + marks agreement with the
// protocol's guarantee, and ! disagreement.
func formatSurvival(v Survival) string {
	if v.Unjudged != "" {
		return "unjudged"
	}
	text := ""
	for _, s := range v.Sides {
		word := strings.Join(s.Nodes, " ")
		if s.Dead {
			word += " dead"
		}
		if s.Leads {
			word += " leads"
		}
		for _, x := range []Service{s.Reads, s.Writes} {
			sign := "+"
			if !x.Agrees {
				sign = "!"
			}
			word += fmt.Sprintf(" %d~%d/%d%s", x.Served, x.Partly, x.Keys, sign)
		}
		text += "[" + word + "]"
	}
	return text
}

func during(at time.Duration) bool { return at >= 4*time.Second && at < 7*time.Second }

// TestSurvival checks the service by side and kind against the guarantee, for three nodes with leader n1
// and a majority of two.
func TestSurvival(t *testing.T) {
	messages := golden.Open(t)
	kill := func(down ...string) bench.Interval { return bench.Interval{Fault: "kill", Nodes: down, Down: down} }
	split := bench.Interval{Fault: "partition", Sides: [][]string{{"n1"}, {"n2", "n3"}}}
	outbound := bench.Cut{From: 4 * time.Second, To: 7 * time.Second, Links: [][2]string{{"n1", "n2"}, {"n1", "n3"}}}
	inbound := bench.Cut{From: 4 * time.Second, To: 7 * time.Second, Links: [][2]string{{"n2", "n1"}, {"n3", "n1"}}}
	alive := func(nodes ...int) func(int, bench.Kind, time.Duration) bool {
		return func(node int, _ bench.Kind, at time.Duration) bool {
			return !during(at) || slices.Contains(nodes, node)
		}
	}
	for _, c := range []struct {
		name   string
		fault  bench.Interval
		served func(int, bench.Kind, time.Duration) bool
		want   string
	}{
		{"a dead follower", kill("n3"), alive(0, 1), "[n1 n2 leads 1~0/1+ 1~0/1+][n3 dead 0~0/1+ 0~0/1+]"},
		{"a dead leader, replaced in time", kill("n1"), func(node int, _ bench.Kind, at time.Duration) bool {
			return !during(at) || node > 0 && at >= 5500*msec
		}, "[n2 n3 1~0/1+ 1~0/1+][n1 dead 0~0/1+ 0~0/1+]"},
		{"a dead leader, replaced too late", kill("n1"), func(node int, _ bench.Kind, at time.Duration) bool {
			return !during(at) || node > 0 && at >= 6500*msec
		}, "[n2 n3 0~1/1! 0~1/1!][n1 dead 0~0/1+ 0~0/1+]"},
		{"no majority", kill("n2", "n3"), alive(), "[n1 leads 0~0/1+ 0~0/1+][n2 n3 dead 0~0/1+ 0~0/1+]"},
		{"no majority, until healing answers what was due just before", kill("n2", "n3"), func(node int, _ bench.Kind, at time.Duration) bool {
			return !during(at) || at >= 6920*msec
		}, "[n1 leads 0~0/1+ 0~0/1+][n2 n3 dead 0~0/1+ 0~0/1+]"},
		{"no majority, and reads all the same", kill("n2", "n3"), func(node int, k bench.Kind, at time.Duration) bool {
			return !during(at) || node == 0 && k == bench.Read
		}, "[n1 leads 1~0/1! 0~0/1+][n2 n3 dead 0~0/1+ 0~0/1+]"},
		{"one of two that live is not served", kill("n3"), alive(0), "[n1 n2 leads 0~1/1! 0~1/1!][n3 dead 0~0/1+ 0~0/1+]"},
		{"nobody lives", kill("n1", "n2", "n3"), alive(), "[n1 n2 n3 dead 0~0/1+ 0~0/1+]"},
		{"the dead answer", kill("n3"), alive(0, 1, 2), "[n1 n2 leads 1~0/1+ 1~0/1+][n3 dead 1~0/1! 1~0/1!]"},
		{"a leader cut off", split, alive(1, 2), "[n1 leads 0~0/1+ 0~0/1+][n2 n3 1~0/1+ 1~0/1+]"},
		{"a leader cut off that reads on", split, func(node int, k bench.Kind, at time.Duration) bool {
			return !during(at) || node > 0 || k == bench.Read
		}, "[n1 leads 1~0/1! 0~0/1+][n2 n3 1~0/1+ 1~0/1+]"},
		{"both at once", bench.Interval{Fault: "both", Down: []string{"n3"}, Sides: split.Sides}, alive(), "[n1 leads 0~0/1+ 0~0/1+][n2 0~0/1+ 0~0/1+][n3 dead 0~0/1+ 0~0/1+]"},
		{"a paused follower", bench.Interval{Fault: "pause(n3)", Nodes: []string{"n3"}}, alive(0, 1), "[n1 n2 leads 1~0/1+ 1~0/1+][n3 dead 0~0/1+ 0~0/1+]"},
		{"one dead and one paused", bench.Interval{Fault: "kill(n2) + pause(n3)", Nodes: []string{"n2", "n3"}, Down: []string{"n2"}}, alive(),
			"[n1 leads 0~0/1+ 0~0/1+][n2 n3 dead 0~0/1+ 0~0/1+]"},
		{"the fault's order", bench.Interval{Sides: [][]string{{"n3", "n2"}, {"n1"}}}, alive(1, 2), "[n3 n2 1~0/1+ 1~0/1+][n1 leads 0~0/1+ 0~0/1+]"},
		{"cuts that add up to a partition", bench.Interval{Cuts: []bench.Cut{outbound, inbound}}, alive(1, 2), "[n1 leads 0~0/1+ 0~0/1+][n2 n3 1~0/1+ 1~0/1+]"},
		{"one way", bench.Interval{Cuts: []bench.Cut{outbound}}, alive(1, 2), "unjudged"},
		{"not well before", kill("n3"), func(node int, _ bench.Kind, at time.Duration) bool { return at < 3300*msec || at >= 3500*msec }, "unjudged"},
		{"a bridge", bench.Interval{Fault: "partition", Sides: [][]string{{"n1"}, {"n2"}}}, alive(0, 1, 2), "unjudged"},
		{"neither", bench.Interval{Fault: "slow-sync"}, alive(0, 1, 2), "unjudged"},
		{"a throttled follower", bench.Interval{Fault: "throttle(n3, 0.01)", Nodes: []string{"n3"}}, alive(0, 1), "unjudged"},
		{"failed", bench.Interval{Fault: "kill", Down: []string{"n3"}, Error: "no"}, alive(0, 1, 2), "unjudged"},
	} {
		s := Of(record.New(probesUnderFault(3, majorityOf3, c.fault, c.served)))
		if len(s) != 2 {
			t.Fatalf("%s: %d survivals, want that before the fault and that of it", c.name, len(s))
		}
		if got := formatSurvival(s[0]); c.name != "not well before" && got != "[n1 n2 n3 leads 1~0/1+ 1~0/1+]" {
			t.Errorf("%s: before the fault %s", c.name, got)
		}
		if got := formatSurvival(s[1]); got != c.want {
			t.Errorf("%s:\n got %s\nwant %s", c.name, got, c.want)
		}
		if c.want == "unjudged" {
			messages.Check(t, c.name, s[1].Unjudged)
		}
	}
}

// With quorums of 4 and 2 out of 5 nodes, the leader continues with one other node. Without the leader,
// 4 must be alive. The test checks only the guarantee, so all probes succeed.
func TestFlexibleQuorums(t *testing.T) {
	theory := results.Tolerance{Serve: 2, Elect: 4, Reads: 2, Killed: 1}
	all := func(int, bench.Kind, time.Duration) bool { return true }
	for _, c := range []struct {
		fault bench.Interval
		want  string // the shards that each side should serve
	}{
		{bench.Interval{Down: []string{"n2", "n3", "n4"}}, "1 0"},
		{bench.Interval{Down: []string{"n2", "n3", "n4", "n5"}}, "0 0"},
		{bench.Interval{Down: []string{"n1"}}, "1 0"},
		{bench.Interval{Down: []string{"n1", "n2"}}, "0 0"},
		{bench.Interval{Sides: [][]string{{"n1", "n2"}, {"n3", "n4", "n5"}}}, "1 0"},
		{bench.Interval{Sides: [][]string{{"n1"}, {"n2", "n3", "n4", "n5"}}}, "0 1"},
	} {
		var got []string
		for _, s := range Of(record.New(probesUnderFault(5, theory, c.fault, all)))[1].Sides {
			got = append(got, fmt.Sprint(s.Writes.Theory))
		}
		if text := strings.Join(got, " "); text != c.want {
			t.Errorf("down %v, sides %v: %s, want %s", c.fault.Down, c.fault.Sides, text, c.want)
		}
	}
}

// A node with local reads serves them whichever other nodes are down.
func TestLocalReads(t *testing.T) {
	theory := results.Tolerance{Serve: 2, Elect: 2, Reads: 1, Killed: 1}
	in := probesUnderFault(3, theory, bench.Interval{Down: []string{"n1", "n2"}}, func(node int, k bench.Kind, at time.Duration) bool {
		return !during(at) || node == 2 && k == bench.Read
	})
	if got, want := formatSurvival(Of(record.New(in))[1]), "[n3 1~0/1+ 0~0/1+][n1 n2 dead 0~0/1+ 0~0/1+]"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

// In a sharded system, a side serves exactly the shards of its own nodes.
func TestShardsSurvive(t *testing.T) {
	owned := func(served func(node, owner int) bool) Survival {
		fault := bench.Interval{Down: []string{"n2"}}
		in := probesUnderFault(3, results.Tolerance{Serve: 1, Elect: 1, Reads: 1}, fault, func(int, bench.Kind, time.Duration) bool { return true })
		in.Facts.Guarantees = results.Guarantees{Partitioned: true}
		for i := range in.Samples {
			s := &in.Samples[i]
			owner := i / 2 % 3
			s.Key |= uint64(owner) << 16
			if during(s.Due) && !served(int(s.Node), owner) {
				s.Outcome = bench.Unknown
			}
		}
		return Of(record.New(in))[1]
	}
	for _, c := range []struct {
		served func(node, owner int) bool
		want   string
	}{
		{func(node, owner int) bool { return node != 1 && owner != 1 }, "[n1 n3 2~0/3+ 2~0/3+][n2 dead 0~0/3+ 0~0/3+]"},
		{func(node, owner int) bool { return node != 1 && owner != 2 }, "[n1 n3 2~0/3! 2~0/3!][n2 dead 0~0/3+ 0~0/3+]"}, // the number of served shards is right, but they are the wrong shards
		{func(node, owner int) bool { return node != 1 && owner == node }, "[n1 n3 0~2/3! 0~2/3!][n2 dead 0~0/3+ 0~0/3+]"},
	} {
		if got := formatSurvival(owned(c.served)); got != c.want {
			t.Errorf("got %s, want %s", got, c.want)
		}
	}
}

// Overlapping faults cannot be evaluated.
func TestFaultsAtOnce(t *testing.T) {
	messages := golden.Open(t)
	in := probesUnderFault(3, majorityOf3, bench.Interval{Fault: "a", Down: []string{"n3"}}, func(int, bench.Kind, time.Duration) bool { return true })
	second := in.Faults[0]
	second.Fault, second.Start, second.Injected = "b", 5*time.Second, 5*time.Second
	in.Faults = append(in.Faults, second)
	s := Of(record.New(in))
	for _, v := range s[1:3] {
		if v.Unjudged == "" {
			t.Errorf("fault %s was evaluated: %s", v.Fault, formatSurvival(v))
		}
		messages.Check(t, v.Fault, v.Unjudged)
	}
}

// A trial that does not explore fault tolerance has no Survival entries.
func TestNoSurvival(t *testing.T) {
	in := probesUnderFault(3, majorityOf3, bench.Interval{Down: []string{"n3"}}, func(int, bench.Kind, time.Duration) bool { return true })
	in.Facts.Tolerance = nil
	if s := Of(record.New(in)); s != nil {
		t.Errorf("%+v", s)
	}
}

// A fault that was active when the trial was interrupted does not count as one that the system survived.
func TestInterruptedFaultIsNotJudged(t *testing.T) {
	for name, out := range map[string][]record.Period{
		"nobody was harmed": nil,
		"it had recovered":  {recordtest.Sec(4, 5.2)},
		"it was out":        {recordtest.Sec(4, 20)},
	} {
		in := recordtest.WithOutages(nil, out...)
		in.Facts.Duration = 7 * time.Second
		in.Faults[0].HealFrom, in.Faults[0].End = in.Facts.Duration, in.Facts.Duration+msec
		in.Facts.Interrupted = &results.Interrupted{Planned: 12 * time.Second}
		in.Facts.Tolerance = &results.Tolerance{}
		if got := Of(record.New(in)); len(got) != 2 || got[1].Unjudged == "" {
			t.Errorf("%s: tolerance was judged: %+v", name, got)
		}
	}
}
