package downtime

import (
	"math"
	"testing"
	"time"

	"nines/analysis/internal/record"
	"nines/analysis/internal/recordtest"
	"nines/bench"
	"nines/testbed/support/golden"
)

// leading returns the events of n consecutive leaders.
func leading(from, every time.Duration, n int) (out []bench.Event) {
	for i := range n {
		out = append(out, bench.Event{At: from + time.Duration(i)*every, Node: "n2", Kind: bench.EventLeader, Term: uint64(i + 2)})
	}
	return out
}

// checkOutcome checks the ending and its length in election timeouts, and compares the text with its golden
// message.
func checkOutcome(t *testing.T, messages *golden.Messages, name string, got, want Outcome) {
	t.Helper()
	if got.Ending != want.Ending || got.Censored != want.Censored || want.Timeouts > 0 && !(math.Abs(float64(got.Timeouts-want.Timeouts)) <= 0.05) {
		t.Errorf("%s: %+v, want %+v", name, got, want)
	}
	messages.Check(t, name, got.String())
}

func TestOutcome(t *testing.T) {
	messages := golden.Open(t)
	for _, c := range []struct {
		name   string
		events []bench.Event
		out    []record.Period
		want   Outcome
	}{
		{"no outage", nil, nil, Outcome{Ending: Unharmed}},
		{"one outage", leading(5*time.Second, 0, 1), []record.Period{recordtest.Sec(4, 5.2)}, Outcome{Ending: Recovered, Timeouts: 2.4}},
		{"three outages", nil, []record.Period{recordtest.Sec(4, 4.3), recordtest.Sec(5, 5.2), recordtest.Sec(7.3, 7.5)}, Outcome{Ending: OnAndOff, Timeouts: 7}},
		{"8.5 s to 9 s", nil, []record.Period{recordtest.Sec(8.5, 9)}, Outcome{Ending: OnHealing, Timeouts: 2}},
		{"from 11 s on", nil, []record.Period{recordtest.Sec(11, 13)}, Outcome{Ending: OnHealing, Censored: true}},
		{"4 s to 9 s", nil, []record.Period{recordtest.Sec(4, 9)}, Outcome{Ending: UntilHealed}},
		{"4 s to 11 s", nil, []record.Period{recordtest.Sec(4, 11)}, Outcome{Ending: BeyondHealing, Timeouts: 6}},
		{"from 4 s on", nil, []record.Period{recordtest.Sec(4, 13)}, Outcome{Ending: BeyondHealing, Timeouts: 8, Censored: true}},
		{"back, and then down from 9 s on", nil, []record.Period{recordtest.Sec(4, 5), recordtest.Sec(9, 13)}, Outcome{Ending: BeyondHealing, Timeouts: 8, Censored: true}},
		{"elections go on", leading(4500*msec, 500*msec, 7), []record.Period{recordtest.Sec(4, 8.4)}, Outcome{Ending: Livelock}},
		{"elections stop early", leading(4100*msec, 100*msec, 3), []record.Period{recordtest.Sec(4, 8.4)}, Outcome{Ending: UntilHealed}},
	} {
		got := analyze(recordtest.WithOutages(c.events, c.out...)).Episodes[0].Outcome
		checkOutcome(t, messages, c.name, got, c.want)
		if got.Changes == nil || *got.Changes != len(c.events) {
			t.Errorf("%s: %v, want %d leader changes", c.name, got, len(c.events))
		}
	}
}

// A write outage counts even if reads continue.
func TestOutcomeOfWrites(t *testing.T) {
	in := recordtest.LeaderFailure()
	in.Facts.Election = time.Second
	got := analyze(in).Episodes[0].Outcome
	checkOutcome(t, golden.Open(t), "only writes fail", got, Outcome{Ending: Recovered, Timeouts: 1.2})
}

// Without probes there is no outcome.
func TestNoOutcome(t *testing.T) {
	in := recordtest.WithOutages(nil)
	in.Facts.Probe, in.Samples = 0, nil
	if got := analyze(in).Episodes[0].Outcome; got.Ending != "" || got.String() != "" {
		t.Errorf("%+v", got)
	}
}

// A service that was down at the end of an episode, with the fault still active, has not recovered.
func TestFaultOutlastsEpisode(t *testing.T) {
	messages := golden.Open(t)
	next := bench.Interval{Fault: "g", Evidence: "it bit", Start: 6 * time.Second, Injected: 6 * time.Second, HealFrom: 7 * time.Second, End: 7 * time.Second}
	for _, c := range []struct {
		what   string
		healed time.Duration
		then   []bench.Interval
		out    record.Period
		want   Outcome
	}{
		{"never healed, and out to the end", bench.Never, nil, recordtest.Sec(4, 13), Outcome{Ending: UntilHealed, Censored: true}},
		{"never healed, and back", bench.Never, nil, recordtest.Sec(4, 6), Outcome{Ending: Recovered, Timeouts: 4}},
		{"never healed, as our trials note it", 0, nil, recordtest.Sec(4, 13), Outcome{Ending: UntilHealed, Censored: true}},
		{"out when the next fault came", 8 * time.Second, []bench.Interval{next}, recordtest.Sec(4, 9), Outcome{Ending: UntilHealed, Censored: true}},
		{"back before the next fault came", 8 * time.Second, []bench.Interval{next}, recordtest.Sec(4, 5), Outcome{Ending: Recovered, Timeouts: 2}},
	} {
		in := recordtest.WithOutages(nil, c.out)
		in.Faults[0].HealFrom, in.Faults[0].End = c.healed, c.healed
		in.Faults = append(in.Faults, c.then...)
		e := analyze(in).Episodes[0]
		checkOutcome(t, messages, c.what, e.Outcome, c.want)
		if !(e.Outcome.After >= 0) {
			t.Errorf("%s: back after %v", c.what, e.Outcome.After)
		}
	}
}

// The failed probes of an isolated node can precede an outage that its return causes. That must not make it an
// outage of the fault, which a projection would extend until the repair.
func TestOutageOnHealingBesideFailedNode(t *testing.T) {
	for failed := range uint16(3) {
		in := recordtest.WithOutages(nil)
		in.Facts.Deadline = 2 * msec
		for i := range in.Samples {
			s := &in.Samples[i]
			isolated := s.Node == failed && s.Due >= 4*time.Second
			if (isolated || s.Due >= 8*time.Second) && s.Due < 9*time.Second {
				s.Outcome = bench.Rejected
			}
		}
		if e := analyze(in).Episodes[0]; e.Inject.SLO.Length != 0 || e.Heal.SLO.Length < 990 {
			t.Errorf("node %d: %+v during the fault, and %+v after healing", failed, e.Inject.SLO, e.Heal.SLO)
		}
	}
}
