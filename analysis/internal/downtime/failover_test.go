package downtime

import (
	"slices"
	"testing"
	"time"

	"nines/analysis/internal/number"
	"nines/analysis/internal/record"
	"nines/analysis/internal/recordtest"
	"nines/bench"
)

func happens(at int, node string, kind bench.EventKind, term int) bench.Event {
	return bench.Event{At: time.Duration(at) * msec, Node: node, Kind: kind, Term: uint64(term)}
}

func TestFailover(t *testing.T) {
	asked := happens(5040, "n2", bench.EventNoLeader, 1)
	asked.Within = 22 * msec
	for _, c := range []struct {
		name            string
		events          []bench.Event
		noticed, leader number.MS
		asked           number.MS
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
		in := recordtest.LeaderFailure(c.events...)
		e := analyze(in).Episodes[0]
		if f := e.Failover; !recordtest.Same(f.Noticed, c.noticed) || !recordtest.Same(e.Detect, c.leader) || f.Asked != c.asked {
			t.Errorf("%s: noticed after %v, new leader after %v, asked every %v; want %v, %v, %v", c.name, f.Noticed, e.Detect, f.Asked, c.noticed, c.leader, c.asked)
		}
		if w, a := e.Failover.Write, e.Failover.All; w.Censored || w.After < 1180 || w.After > 1220 || a.Censored || a.After < 290 || a.After > 310 {
			t.Errorf("%s: a write after %+v, all after %+v; want 1200 ± 20 and 300 ± 10", c.name, w, a)
		}
		if changes := record.New(in).LeaderChanges(0, in.Facts.Duration); changes == nil || *changes != c.changes {
			t.Errorf("%s: leader changes %v, want %d", c.name, changes, c.changes)
		}
	}
}

// A phase that was not reached before the next fault is a lower bound.
func TestFailoverCutShort(t *testing.T) {
	in := recordtest.LeaderFailure()
	in.Faults[0].HealFrom, in.Faults[0].End = 4500*msec, 4500*msec
	in.Faults = append(in.Faults, bench.Interval{Fault: "g", Start: 5 * time.Second, HealFrom: 6 * time.Second, End: 6 * time.Second}, bench.Interval{Fault: "h", NA: "no"})
	s := analyze(in)
	if f := s.Episodes[0].Failover; f.Write != (Phase{1000, true}) || f.All != (Phase{500, true}) {
		t.Errorf("%+v, want a write after 1000, all after 500, both censored", f)
	}
	if s.Episodes[2].Failover != nil {
		t.Error("a fault that is n/a has a failover")
	}
}

// The time at which the polls resumed, or corrected themselves, is not the time of the election.
func TestUnobservedElection(t *testing.T) {
	for _, c := range []struct {
		name, fault     string
		at, within      time.Duration
		unanswered      bool
		leader, atLeast number.MS
	}{
		{"observed", "pause(leader)", 5100 * msec, 250 * msec, false, 1100, number.NaN()},
		{"slow polls", "pause(leader)", 5900 * msec, 900 * msec, false, 1900, number.NaN()},
		{"polls that hung", "pause(leader)", 5100 * msec, 800 * msec, true, number.NaN(), 300},
		{"polls that hung before the fault", "slow(leader)", 6000 * msec, 2500 * msec, true, number.NaN(), 0},
		{"polls that named the old leader after writes had resumed", "pause(leader)", 6000 * msec, 250 * msec, false, number.NaN(), 0},
		{"writes that the old leader may have served", "slow(leader)", 6000 * msec, 250 * msec, false, 2000, number.NaN()},
	} {
		in := recordtest.LeaderFailure(bench.Event{At: c.at, Node: "n2", Kind: bench.EventLeader, Term: 2, Within: c.within, Unanswered: c.unanswered})
		in.Faults[0].Fault = c.fault
		e := analyze(in).Episodes[0]
		atLeast := number.NaN()
		if e.Failover.LeaderAtLeast != nil {
			atLeast = *e.Failover.LeaderAtLeast
		}
		if !recordtest.Same(e.Detect, c.leader) || !recordtest.Same(e.Failover.Noticed, c.leader) || !recordtest.Same(atLeast, c.atLeast) {
			t.Errorf("%s: noticed after %v, elected after %v or at least %v; want %v and %v", c.name, e.Failover.Noticed, e.Detect, atLeast, c.leader, c.atLeast)
		}
	}
}

func TestDetect(t *testing.T) {
	leader := func(at, term int) bench.Event {
		node := []string{"n1", "n2", "n3"}[term%3]
		return bench.Event{At: time.Duration(at) * msec, Node: node, Kind: bench.EventLeader, Term: uint64(term)}
	}
	fault := func(from int) bench.Interval {
		at := time.Duration(from) * msec
		return bench.Interval{Fault: "f", Start: at, HealFrom: at + msec, End: at + msec}
	}
	for _, c := range []struct {
		name   string
		events []bench.Event
		want   [2]number.MS // detection times for the faults at 1000 and 3000 ms
	}{
		{"no events", nil, [2]number.MS{number.NaN(), number.NaN()}},
		{"both", []bench.Event{leader(-5, 1), leader(1700, 2), leader(3400, 3)}, [2]number.MS{700, 400}},
		{"only the second", []bench.Event{leader(-5, 1), leader(3400, 2)}, [2]number.MS{number.NaN(), 400}},
		{"at the instant of the fault", []bench.Event{leader(-5, 1), leader(1000, 2)}, [2]number.MS{0, number.NaN()}},
		{"the same node at first", []bench.Event{leader(-5, 1), leader(1200, 4), leader(1700, 5), leader(3400, 8)}, [2]number.MS{700, number.NaN()}},
		{"of an old term", []bench.Event{leader(-5, 7), leader(1700, 6)}, [2]number.MS{number.NaN(), number.NaN()}},
		{"after healing", []bench.Event{leader(-5, 1), leader(2900, 2)}, [2]number.MS{1900, number.NaN()}},
		{"after the end", []bench.Event{leader(-5, 1), leader(10500, 2)}, [2]number.MS{number.NaN(), number.NaN()}},
	} {
		e := analyze(record.Input{Facts: recordtest.Facts(10 * time.Second), Events: c.events, Faults: []bench.Interval{fault(1000), fault(3000)}}).Episodes
		if !recordtest.Same(e[0].Detect, c.want[0]) || !recordtest.Same(e[1].Detect, c.want[1]) {
			t.Errorf("%s: %v and %v, want %v", c.name, e[0].Detect, e[1].Detect, c.want)
		}
	}
}

// The leader's crash is seen at 4.1 s. Only a node's own word shows that it has noticed.
func TestDetectionIsNotInferred(t *testing.T) {
	inferred := bench.Event{At: 4100 * msec, Node: "n3", Kind: bench.EventNoLeader, Inferred: true}
	own := bench.Event{At: 5000 * msec, Node: "n3", Kind: bench.EventNoLeader}
	elected := bench.Event{At: 5100 * msec, Node: "n2", Kind: bench.EventLeader, Term: 2}
	isFollows := func(e bench.Event) bool { return e.Kind == bench.EventFollows }

	onlyRoles := recordtest.LeaderFailure(inferred, elected)
	for i, e := range onlyRoles.Events {
		onlyRoles.Events[i].Inferred = e.Inferred || isFollows(e)
	}
	onlyElections := recordtest.LeaderFailure(elected)
	onlyElections.Events = slices.DeleteFunc(onlyElections.Events, isFollows)
	for name, c := range map[string]struct {
		in   record.Input
		want number.MS
	}{
		"nodes report only their own role": {onlyRoles, number.NaN()},
		"nodes report only their election": {onlyElections, number.NaN()},
		"a node confirms the loss later":   {recordtest.LeaderFailure(inferred, own, elected), 1000},
	} {
		if e := analyze(c.in).Episodes[0]; !recordtest.Same(e.Failover.Noticed, c.want) || e.Detect != 1100 {
			t.Errorf("%s: noticed after %v and elected after %v, want %v and 1100", name, e.Failover.Noticed, e.Detect, c.want)
		}
	}
}
