package downtime

import (
	"math"
	"testing"
	"time"

	"nines/analysis/internal/number"
	"nines/analysis/internal/record"
	"nines/analysis/internal/recordtest"
	"nines/bench"
	"nines/results"
	"nines/testbed/support/golden"
)

// TestThirtyEpisodes checks every metric of every episode against the injected stall of L = 500 + 50k
// ms.
func TestThirtyEpisodes(t *testing.T) {
	s := analyze(recordtest.ThirtyEpisodes())
	if len(s.Episodes) != 30 {
		t.Fatalf("%d episodes", len(s.Episodes))
	}
	for k, e := range s.Episodes {
		length := number.MS(500 + 50*k)
		if e.Detect != length {
			t.Errorf("episode %d: a new leader after %v ms, want %v", k, e.Detect, length)
		}
		// The gap is between L - p and L, where p = 10/3 ms is the spacing of the probes. The 1 ms
		// service time adds to the tolerance.
		if g := e.Inject.Gap.Length; g < length-10.0/3-1 || g > length+1 || e.Inject.Gap.Censored {
			t.Errorf("episode %d: a gap of %v ms, want %v less up to a probe's spacing", k, g, length)
		}
		if e.Inject.SLO.Length != e.Inject.Gap.Length {
			t.Errorf("episode %d: an SLO outage of %v ms, but a gap of %v ms", k, e.Inject.SLO.Length, e.Inject.Gap.Length)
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

// A fault after the measured period has no metrics.
func TestFaultAfterTheEnd(t *testing.T) {
	in := recordtest.Probed(2, 3*time.Second, msec)
	in.Faults = []bench.Interval{{Fault: "f", Start: 4 * time.Second, HealFrom: 5 * time.Second, End: 5 * time.Second}}
	e := analyze(in).Episodes[0]
	if e.Outcome.Ending != "" || !math.IsNaN(float64(e.Out.Total)) {
		t.Errorf("%+v, out %+v: want no figures", e.Outcome, e.Out)
	}
}

// A fault that was never healed has no planned duration and no metrics after healing.
func TestNeverHealed(t *testing.T) {
	in := recordtest.Offered(recordtest.Every(msec, 0, 10*time.Second), recordtest.Sec(4, 5))
	in.Faults[0].HealFrom, in.Faults[0].End = bench.Never, bench.Never
	e := analyze(in).Episodes[0]
	if e.For != 0 || e.Back95 != 1000 || !recordtest.Same(e.HealBack, number.NaN()) {
		t.Errorf("for %v, back after %v, after healing %v; want 0, 1000 and none", e.For, e.Back95, e.HealBack)
	}
}

// A fault that was active when the trial was interrupted has only lower bounds. It does not count as one
// that the system survived.
func TestInterrupted(t *testing.T) {
	messages := golden.Open(t)
	for name, c := range map[string]struct {
		out    []record.Period
		ending Ending
		least  number.MS
	}{
		"nobody was harmed": {nil, "", 0},
		"it had recovered":  {[]record.Period{recordtest.Sec(4, 5.2)}, Recovered, 1100},
		"it was out":        {[]record.Period{recordtest.Sec(4, 20)}, UntilHealed, 2900},
	} {
		in := recordtest.WithOutages(nil, c.out...)
		in.Facts.Duration = 7 * time.Second
		in.Faults[0].HealFrom, in.Faults[0].End = in.Facts.Duration, in.Facts.Duration+msec
		in.Facts.Interrupted = &results.Interrupted{Planned: 12 * time.Second}
		e := analyze(in).Episodes[0]
		if got := e.Outcome.Ending; got != c.ending || !e.Out.Censored || e.Out.Total < c.least || e.Out.Total > c.least+200 || !e.Heal.Gap.Censored {
			t.Errorf("%s: outcome %q, want %q; out for %+v; on healing %+v", name, got, c.ending, e.Out, e.Heal.Gap)
		}
		messages.Check(t, name, e.Outcome.String())
	}
}

// An episode names the nodes that had not caught up from the previous fault, unless that fault is still active.
func TestNodesBehindBeforeFault(t *testing.T) {
	for _, c := range []struct {
		end time.Duration // when the first fault ends
		n   int
	}{{5 * time.Second, 1}, {7 * time.Second, 0}} {
		in := recordtest.UncheckedTrial()
		in.Faults = []bench.Interval{
			{Fault: "f", Start: 3 * time.Second, HealFrom: c.end, End: c.end, Evidence: "e"},
			{Fault: "f", Start: 6 * time.Second, HealFrom: 8 * time.Second, End: 8 * time.Second, Evidence: "e", Behind: []string{"n2"}},
		}
		s := analyze(in)
		if got := s.Episodes[1].Behind; len(got) != c.n {
			t.Errorf("the first one ends at %v: %v behind", c.end, got)
		}
	}
}
