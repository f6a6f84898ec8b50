package analysis

import (
	"regexp"
	"slices"
	"testing"
	"time"

	"nines/analysis/internal/number"
	"nines/bench"
	"nines/internal/test/golden"
	"nines/results"
)

// failing returns a trial of three nodes in which n1, the leader in term 1, is hit from 4 s to 6 s.
// Writes are down until 5.2 s, and n1's clients until 6.3 s.
func failing(events ...bench.Event) Input {
	in := alternating(3, 10*time.Second, msec, bench.Write, sec(4, 5.2), false)
	for i := range in.Samples {
		if s := &in.Samples[i]; s.Node == 0 && s.Due >= 4*time.Second && s.Due < 6300*msec {
			s.Outcome = bench.Unknown
		}
	}
	in.Faults = []bench.Interval{{Fault: "f", Nodes: []string{"n1"}, Start: 4 * time.Second, HealFrom: 6 * time.Second, End: 6 * time.Second}}
	in.Events = append([]bench.Event{{At: -time.Second, Node: "n1", Kind: bench.EventLeader, Term: 1}}, events...)
	return in
}

func happens(at int, node string, kind bench.EventKind, term int) bench.Event {
	return bench.Event{At: time.Duration(at) * msec, Node: node, Kind: kind, Term: uint64(term)}
}

func TestFailover(t *testing.T) {
	asked := happens(5040, "n2", bench.EventNoLeader, 1)
	asked.Within = 22 * msec
	for _, c := range []struct {
		name            string
		events          []bench.Event
		noticed, leader MS
		asked           MS
		changes         int
	}{
		{"one misses it, another is elected", []bench.Event{
			happens(5000, "n3", bench.EventNoLeader, 1), happens(5100, "n2", bench.EventLeader, 2), happens(5120, "n3", bench.EventFollows, 2),
		}, 1000, 1100, 0, 1},
		{"who has missed it is told by the next leader alone", []bench.Event{happens(5100, "n2", bench.EventLeader, 2)}, 1100, 1100, 0, 1},
		{"they were asked", []bench.Event{asked, happens(5100, "n2", bench.EventLeader, 2)}, 1040, 1100, 22, 1},
		{"the leader knows itself that it is cut off", []bench.Event{
			happens(4500, "n1", bench.EventNoLeader, 1), happens(5100, "n2", bench.EventLeader, 2),
		}, 1100, 1100, 0, 1},
		{"nobody missed it", nil, number.NaN(), number.NaN(), 0, 0},
		{"one that was restarted knows no leader at first", []bench.Event{
			happens(4500, "n2", bench.EventKilled, 0), happens(4600, "n2", bench.EventNoLeader, 1), happens(4700, "n2", bench.EventFollows, 1),
		}, number.NaN(), number.NaN(), 0, 0},
		{"a leader that was not asked while it led", []bench.Event{
			happens(5100, "n2", bench.EventFollows, 2), happens(5200, "n2", bench.EventLeader, 3), happens(5200, "n3", bench.EventFollows, 3),
		}, 1100, 1200, 0, 2},
		{"the term comes later", []bench.Event{
			{At: 5100 * msec, Node: "n2", Kind: bench.EventLeader, Term: 1, Within: 21 * msec},
			{At: 5900 * msec, Node: "n2", Kind: bench.EventLeader, Term: 2, Within: 20 * msec},
		}, 1100, 1100, 21, 1},
		{"the old leader takes the lock back", []bench.Event{
			{At: 5100 * msec, Node: "n2", Kind: bench.EventLeader, Term: 43, Within: 21 * msec},
			{At: 6100 * msec, Node: "n1", Kind: bench.EventLeader, Term: 43, Within: 20 * msec},
		}, 1100, 1100, 21, 2},
		{"another one, after the end", []bench.Event{happens(10_001, "n2", bench.EventLeader, 2)}, number.NaN(), number.NaN(), 0, 0},
	} {
		s := Analyze(failing(c.events...), Options{})
		e := s.Episodes[0]
		if f := e.Failover; !same(f.Noticed, c.noticed) || !same(e.Detect, c.leader) || f.Asked != c.asked {
			t.Errorf("%s: noticed after %v, new leader after %v, asked every %v; want %v, %v, %v", c.name, f.Noticed, e.Detect, f.Asked, c.noticed, c.leader, c.asked)
		}
		if w, a := e.Failover.Write, e.Failover.All; w.Censored || w.After < 1180 || w.After > 1220 || a.Censored || a.After < 290 || a.After > 310 {
			t.Errorf("%s: a write after %+v, all after %+v; want 1200 ± 20 and 300 ± 10", c.name, w, a)
		}
		if s.Changes == nil || *s.Changes != c.changes {
			t.Errorf("%s: leader changes %v, want %d", c.name, s.Changes, c.changes)
		}
	}
}

// A phase that was not reached before the next fault is a lower bound.
func TestFailoverCutShort(t *testing.T) {
	in := failing()
	in.Faults[0].HealFrom, in.Faults[0].End = 4500*msec, 4500*msec
	in.Faults = append(in.Faults, bench.Interval{Fault: "g", Start: 5 * time.Second, HealFrom: 6 * time.Second, End: 6 * time.Second}, bench.Interval{Fault: "h", NA: "no"})
	s := Analyze(in, Options{})
	if f := s.Episodes[0].Failover; f.Write != (Phase{1000, true}) || f.All != (Phase{500, true}) {
		t.Errorf("%+v, want a write after 1000, all after 500, both censored", f)
	}
	if s.Episodes[2].Failover != nil {
		t.Error("a fault that is n/a has a failover")
	}
}

// Without leader events, the number of leader changes is nil, not 0.
func TestNoLeaderEvents(t *testing.T) {
	in := failing()
	in.Events = nil
	s := Analyze(in, Options{})
	if s.Changes != nil || Row(&s).LeaderChanges != -1 {
		t.Errorf("%v changes, in summary.csv %d", s.Changes, Row(&s).LeaderChanges)
	}
}

// A paused leader that takes its successor's lock reports only that it leads, in a later term than before.
func TestLeadersOfALockThatWasTakenBack(t *testing.T) {
	s := newScript(results.Guarantees{Reads: "local"}).elect(29, 43, "n3", "n2").elect(45, 43, "n1")
	for i := range s.Events {
		s.Events[i].Within = 20 * msec
	}
	got := newTrial(s.Input).describeLeaders(0, time.Minute)
	if nodes := regexp.MustCompile(`n\d`).FindAllString(got, -1); !slices.Equal(nodes, []string{"n1", "n3", "n1"}) {
		t.Errorf("the leaders are %q, want n1, n3 and n1 again", got)
	}
	golden.Open(t).Check(t, "leaders", got)
}

// The time at which the polls resumed, or corrected themselves, is not the time of the election.
func TestUnobservedElection(t *testing.T) {
	for _, c := range []struct {
		name, fault     string
		at, within      time.Duration
		unanswered      bool
		leader, atLeast MS
	}{
		{"observed", "pause(leader)", 5100 * msec, 250 * msec, false, 1100, number.NaN()},
		{"slow polls", "pause(leader)", 5900 * msec, 900 * msec, false, 1900, number.NaN()},
		{"polls that hung", "pause(leader)", 5100 * msec, 800 * msec, true, number.NaN(), 300},
		{"polls that hung before the fault", "slow(leader)", 6000 * msec, 2500 * msec, true, number.NaN(), 0},
		{"polls that named the old leader after writes had resumed", "pause(leader)", 6000 * msec, 250 * msec, false, number.NaN(), 0},
		{"writes that the old leader may have served", "slow(leader)", 6000 * msec, 250 * msec, false, 2000, number.NaN()},
	} {
		in := failing(bench.Event{At: c.at, Node: "n2", Kind: bench.EventLeader, Term: 2, Within: c.within, Unanswered: c.unanswered})
		in.Faults[0].Fault = c.fault
		e := Analyze(in, Options{}).Episodes[0]
		atLeast := number.NaN()
		if e.Failover.LeaderAtLeast != nil {
			atLeast = *e.Failover.LeaderAtLeast
		}
		if !same(e.Detect, c.leader) || !same(e.Failover.Noticed, c.leader) || !same(atLeast, c.atLeast) {
			t.Errorf("%s: noticed after %v, elected after %v or at least %v; want %v and %v", c.name, e.Failover.Noticed, e.Detect, atLeast, c.leader, c.atLeast)
		}
	}
}
