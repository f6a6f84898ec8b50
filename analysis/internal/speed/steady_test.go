package speed

import (
	"math"
	"slices"
	"testing"
	"time"

	"nines/analysis/internal/number"
	"nines/analysis/internal/recordtest"
	"nines/bench"
)

// The system is slow at first. Bins are 10 ms, and MSER-5 truncates at multiples of five bins. For
// throughput, which hardly varies here, it truncates slightly after the burst in which the slow
// operations complete.
func TestSteady(t *testing.T) {
	for _, c := range []struct {
		name        string
		took        func(time.Duration) time.Duration
		least, most number.MS
		refused     bool
	}{
		{"settled at -1 s", recordtest.SlowUntil(-time.Second), -1000, -750, false},
		{"settled at 1 s", recordtest.SlowUntil(time.Second), 1000, 1250, false},
		{"settled at 1.6 s", recordtest.SlowUntil(1600 * msec), 0, 0, true}, // MSER-5 truncates at most half of the 7 s series, which ends at 1.5 s
		{"ever slower", recordtest.EverSlower, 0, 0, true},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := newTrial(recordtest.SettlingTrial(c.took)).steady()
			if s.Refused != c.refused || math.IsNaN(float64(s.Cut)) != c.refused || s.Bins != 700 || s.BinMS != 10 || s.To != 5000 {
				t.Errorf("%+v, want refused: %v", s, c.refused)
			}
			if !c.refused && (s.Cut < c.least || s.Cut > c.most || s.From != max(0, s.Cut)) {
				t.Errorf("cut at %v, band from %v; want between %v and %v", s.Cut, s.From, c.least, c.most)
			}
			if !c.refused && (math.Abs(s.Rate.Mean-1000) > 15 || s.Rate.Lo > 1000 || s.Rate.Hi < 1000) {
				t.Errorf("throughput of the band %+v, want 1000", s.Rate)
			}
		})
	}
}

// Until -1 s there are half as many arrivals, while latency is constant.
func TestTheLaterCutCounts(t *testing.T) {
	in := recordtest.SettlingTrial(func(time.Duration) time.Duration { return 2 * msec })
	n := 0
	in.Samples = slices.DeleteFunc(in.Samples, func(s bench.Sample) bool {
		n++
		return s.Due < -time.Second && n%2 == 0
	})
	if s := newTrial(in).steady(); s.Cut < -1000 || s.Cut > -750 {
		t.Errorf("%+v, want a cut at -1 s", s)
	}
}

func TestTooFewBinsHaveNoCut(t *testing.T) {
	in := recordtest.SettlingTrial(func(time.Duration) time.Duration { return msec })
	in.Faults[0].Start = 1490 * msec // this leaves 349 bins, one fewer than MSER-5 needs
	s := newTrial(in).steady()
	if s.Refused || s.From != 0 || !math.IsNaN(float64(s.Cut)) {
		t.Errorf("%+v, want no cut", s)
	}
	in.Faults[0].Start = 1500 * msec
	if s := newTrial(in).steady(); math.IsNaN(float64(s.Cut)) || s.Cut > 0 {
		t.Errorf("with one bin more: %+v, want a cut in the warm-up", s)
	}
	for name, in := range recordtest.Edges() { // including empty trials
		if s := newTrial(in).steady(); s.From < 0 || s.From > max(0, s.To) {
			t.Errorf("%s: %+v", name, s)
		}
	}
}
