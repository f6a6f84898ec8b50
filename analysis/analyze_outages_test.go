package analysis

import (
	"math"
	"testing"
	"time"

	"nines/analysis/internal/downtime"
	"nines/analysis/internal/number"
	"nines/analysis/internal/recordtest"
	"nines/analysis/internal/validity"
	"nines/bench"
	"nines/results"
)

// batched returns a trial whose only node responds at multiples of an interval.
func batched(interval time.Duration) Input {
	in := recordtest.Probed(1, 20*time.Second, msec)
	for i := range in.Samples {
		in.Samples[i].Done = in.Samples[i].Due.Truncate(interval) + interval
	}
	return in
}

// Ordinary pauses are no downtime, but they are in its upper bound.
func TestOrdinaryPauses(t *testing.T) {
	for interval, warns := range map[time.Duration]bool{100 * msec: false, 500 * msec: true} {
		in := batched(interval)
		in.Faults = []bench.Interval{{Fault: "f", Start: 5 * time.Second, HealFrom: 6 * time.Second, End: 6 * time.Second}}
		s := Analyze(in, Options{})
		pause := number.Millis(interval)
		hidden, _ := downtime.HiddenIn(s.Gaps.Uncounted, 0, number.Inf())
		_, longest, _ := downtime.LongestBounds(&s.Gaps)
		if s.Gaps.Total != 0 || s.Gaps.Floor != 3*pause-10 || max(longest, s.Gaps.NoiseFloor) != pause || hidden < 19_000 || hidden > 20_000 {
			t.Errorf("batches every %v: %+v", interval, s.Gaps)
		}
		if len(s.Gaps.Uncounted) != 2 {
			t.Errorf("batches every %v: want one entry before the fault and one after it, got %+v", interval, s.Gaps.Uncounted)
		}
		if g := gateOf(t, s.Gates, validity.GateThreshold); !g.Pass || g.Warn != warns {
			t.Errorf("batches every %v: %+v", interval, g)
		}
	}
}

// Probes that are all late still observe the service, and a time in which none is sent does not.
func TestLateProbes(t *testing.T) {
	in := recordtest.Probed(1, 20*time.Second, msec)
	in.Faults = []bench.Interval{{Fault: "f", Start: 15 * time.Second, HealFrom: 18 * time.Second, End: 18 * time.Second}}
	for i := range in.Samples {
		s := &in.Samples[i]
		switch {
		case s.Due >= 4*time.Second && s.Due < 14*time.Second:
			s.Sent, s.Outcome = s.Due+31*msec, bench.Rejected
		case s.Due >= 16*time.Second && s.Due < 17*time.Second:
			s.Sent = 17 * time.Second
		}
		s.Done = s.Sent + msec
	}
	s := Analyze(in, Options{})
	hidden, _ := downtime.HiddenIn(s.Gaps.Uncounted, 0, number.Inf())
	if upper := float64(s.Gaps.Total + hidden + s.Gaps.List[0].Upper - s.Gaps.List[0].Length); math.Abs(float64(s.Gaps.Total)-10_000) > 40 || upper < 11_000 || upper > 11_100 {
		t.Errorf("want 10 s of downtime, and 1 s more in its upper bound: %+v", s.Gaps)
	}
	if e := s.Episodes[0]; e.Out.Total != 0 || e.Unobserved < 1000 || e.Unobserved > 1020 {
		t.Errorf("the episode has the downtime %v and %v unobserved, want 0 and 1 s", e.Out.Total, e.Unobserved)
	}
	if unobserved := downtime.UnobservedIn(&s.Gaps, 0, number.Inf()); unobserved < 1000 {
		t.Errorf("%v ms of the trial were not observed, want 1 s", unobserved)
	}
}

// A watch counts the outages that its --least flag selects, whatever happened before its first mark, and
// reports how many shorter gaps it left out.
func TestMinOutage(t *testing.T) {
	in := recordtest.Probed(1, 4*time.Second, msec, recordtest.Sec(0.3, 0.37), recordtest.Sec(0.5, 1.5), recordtest.Sec(2.5, 2.57), recordtest.Sec(3, 3.5))
	for i := range in.Samples {
		in.Samples[i].Kind = bench.Read
	}
	in.Faults = []bench.Interval{{Fault: "mark", Start: 2 * time.Second, HealFrom: 2 * time.Second, End: 2 * time.Second}}
	in.Facts.Kind = results.WatchKind
	in.Facts.MinOutage = 400 * msec
	s := Analyze(in, Options{})
	if g := s.Gaps; g.Count != 2 || g.Total != 1500 || g.Threshold != 400 || g.Shorter != 2 || g.ShorterTotal != 140 {
		t.Errorf("%+v, want 2 outages of 1500 ms and 2 shorter gaps of 140 ms", g)
	}
	if reads := s.ByKind[0].Gaps; reads.Total != s.Gaps.Total {
		t.Errorf("%v ms of downtime, and %v ms for reads", s.Gaps.Total, reads.Total)
	}
	for _, g := range s.Gates {
		if g.Name == "gap threshold" {
			t.Errorf("the user's own threshold is checked: %+v", g)
		}
	}
}
