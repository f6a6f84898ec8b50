package validity

import (
	"fmt"
	"testing"
	"time"

	"nines/analysis/internal/record"
	"nines/analysis/internal/recordtest"
	"nines/bench"
	"nines/testbed/support/golden"
)

// The second fault starts half a second after an outage and gets a warning. The third starts more than a
// second after it and does not.
func TestHealthBefore(t *testing.T) {
	in := recordtest.UncheckedTrial()
	fault := func(at time.Duration) bench.Interval {
		return bench.Interval{Fault: "f", Start: at, HealFrom: at + 100*msec, End: at + 100*msec, Evidence: "e"}
	}
	in.Faults = []bench.Interval{fault(4 * time.Second), fault(5500 * msec), fault(6200 * msec), fault(11 * time.Second)}
	for i := range in.Samples {
		if s := &in.Samples[i]; s.Class == bench.Main && s.Due >= 4900*msec && s.Due < 5*time.Second {
			s.Outcome = bench.Unknown
		}
	}
	gates := analyze(in).Gates
	wants(t, "second", gateOf(t, gates, "health before fault 2"), warns)
	wants(t, "third", gateOf(t, gates, "health before fault 3"), passes)
	wants(t, "beyond the end", gateOf(t, gates, "health before fault 4"), passes)
	for staged, want := range map[time.Duration]string{4900 * msec: passes, 5100 * msec: warns} {
		in.Faults[1].Staged = staged
		wants(t, fmt.Sprintf("stage faults from %v", staged), gateOf(t, analyze(in).Gates, "health before fault 2"), want)
	}
	// The 20 of 1000 operations in flight at the third fault belong to that fault. Those that ended
	// before it do not.
	for done, want := range map[time.Duration]string{6300 * msec: passes, 6199 * msec: warns} {
		for i := range in.Samples {
			if s := &in.Samples[i]; s.Class == bench.Main && s.Due >= 6180*msec && s.Due < 6200*msec {
				s.Outcome, s.Done = bench.Unknown, done
			}
		}
		wants(t, fmt.Sprintf("some end at %v", done), gateOf(t, analyze(in).Gates, "health before fault 3"), want)
	}
}

// All requests succeed, but a node has not caught up from the previous fault, so the episode reflects
// both. There is no warning if the previous fault is still active.
func TestBehindBeforeFault(t *testing.T) {
	for _, c := range []struct {
		end  time.Duration // when the first fault ends
		want string
	}{{5 * time.Second, warns}, {7 * time.Second, passes}} {
		in := recordtest.UncheckedTrial()
		in.Faults = []bench.Interval{
			{Fault: "f", Start: 3 * time.Second, HealFrom: c.end, End: c.end, Evidence: "e"},
			{Fault: "f", Start: 6 * time.Second, HealFrom: 8 * time.Second, End: 8 * time.Second, Evidence: "e", Behind: []string{"n2"}},
		}
		s := analyze(in)
		wants(t, fmt.Sprintf("the first one ends at %v", c.end), gateOf(t, s.Gates, HealthGate(1)), c.want)
	}
}

// All sessions of a closed loop are blocked from 4 s on, so no request is due in the second before the
// fault at 6 s. The health check then uses that second's probes, 100 for each of two nodes.
func TestHealthBeforeWithoutRequests(t *testing.T) {
	messages := golden.Open(t)
	for _, c := range []struct {
		name string
		bad  func(*bench.Sample) bool // selects the failed probes in that second
		none bool                     // no probes at all
		good string                   // probes that succeeded
		sent string
		want string
	}{
		{name: "no probes", none: true, good: "0", sent: "0", want: warns},
		{name: "service is away", bad: func(*bench.Sample) bool { return true }, good: "0", sent: "200", want: warns},
		{name: "service is back", bad: func(*bench.Sample) bool { return false }, good: "200", sent: "200", want: passes},
		{name: "one in a hundred bad", bad: func(s *bench.Sample) bool { return s.Node == 0 && s.Due < 5020*msec }, good: "198", sent: "200", want: passes},
		{name: "and one more bad", bad: func(s *bench.Sample) bool { return s.Node == 0 && s.Due < 5030*msec }, good: "197", sent: "200", want: warns},
	} {
		in := recordtest.Offered(recordtest.Every(msec, 0, 4*time.Second))
		in.Facts.Arrivals = record.ClosedLoop
		in.Faults = append(in.Faults, bench.Interval{Fault: "g", Start: 6 * time.Second, HealFrom: 7 * time.Second, End: 7 * time.Second, Evidence: "e"})
		in.Faults[0].HealFrom, in.Faults[0].End = 5*time.Second, 5*time.Second
		for _, s := range recordtest.Probed(2, 10*time.Second, msec).Samples {
			if s.Class != bench.Probe || c.none {
				continue
			}
			if s.Due >= 5*time.Second && s.Due < 6*time.Second && c.bad(&s) {
				s.Outcome = bench.Unknown
			}
			in.Samples = append(in.Samples, s)
		}
		tr := newTrial(in)
		list := tr.checklist(&Measured{})
		tr.checkHealthBefore(list, tr.Facts.Deadline)
		gates := list.Gates
		if len(gates) != 1 {
			t.Fatalf("%s: %+v, want one check", c.name, gates)
		}
		recordtest.WantNumbers(t, gates[0].Saw, c.good, c.sent)
		messages.Check(t, c.name, gates[0].Saw)
		wants(t, c.name, gates[0], c.want)
	}
}
