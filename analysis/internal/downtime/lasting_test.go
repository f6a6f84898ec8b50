package downtime

import (
	"math"
	"testing"
	"time"

	"nines/analysis/internal/number"
	"nines/analysis/internal/record"
	"nines/analysis/internal/recordtest"
	"nines/bench"
)

// The load is 1000 op/s, with a 4 s baseline. Most cases recover at 5 s, and healing ends at 6.1 s, so
// the lasting effect is measured over the 39 bins from 6.1 s to 10 s.
func TestLastingByHand(t *testing.T) {
	for _, c := range []struct {
		name     string
		stalls   []record.Period
		lose     func(i int, due time.Duration) bool
		share    float64
		noise    float64 // 3/n if no baseline operation failed; usually n = 3900
		damaged  bool
		from, to number.MS
	}{
		{name: "none", stalls: []record.Period{recordtest.Sec(4, 5)}, share: 1, noise: 3. / 3900, from: 6100, to: 10000},
		{name: "one in ten is lost for ever", stalls: []record.Period{recordtest.Sec(4, 5)}, lose: func(i int, due time.Duration) bool { return due > 4*time.Second && i%10 == 0 },
			share: 0.9, noise: 3. / 3900, damaged: true, from: 6100, to: 10000},
		// One failure in 3900 is within the noise given by the rule of three.
		{name: "one is lost", stalls: []record.Period{recordtest.Sec(4, 5)}, lose: func(i int, due time.Duration) bool { return due == 8*time.Second },
			share: 1 - 1./3900, noise: 3. / 3900, from: 6100, to: 10000},
		// One operation in ten fails throughout the trial: exactly 10 of the 100 in each bin.
		{name: "as bad as before", lose: func(i int, due time.Duration) bool { return i%10 == 0 }, share: 1, noise: 3. / 3900, from: 6100, to: 10000},
		{name: "not recovered", stalls: []record.Period{recordtest.Sec(4, 11)}, share: 0, noise: 3. / 3900, damaged: true, from: 6100, to: 10000},
		{name: "recovered late", stalls: []record.Period{recordtest.Sec(4, 7)}, share: 1, noise: 3. / 3000, from: 7000, to: 10000},
		{name: "to the last 500 ms", stalls: []record.Period{recordtest.Sec(4, 9.5)}, share: 1, noise: 3. / 500, from: 9500, to: 10000},
	} {
		t.Run(c.name, func(t *testing.T) {
			in := recordtest.Offered(recordtest.Every(msec, 0, 10*time.Second), c.stalls...)
			for i := range in.Samples {
				if s := &in.Samples[i]; c.lose != nil && c.lose(i, s.Due) {
					s.Outcome = bench.Unknown
				}
			}
			l := analyze(in).Episodes[0].Lasting
			near := func(got, want float64) bool { return math.Abs(got-want) < 1e-9 || math.IsNaN(got) && math.IsNaN(want) }
			if !near(l.Share, c.share) || !near(l.Noise, c.noise) || l.Damaged != c.damaged || !recordtest.Same(l.From, c.from) || !recordtest.Same(l.To, c.to) {
				t.Errorf("%+v, want share %v, noise %v, damaged %v, from %v to %v", l, c.share, c.noise, c.damaged, c.from, c.to)
			}
		})
	}
}

// If healing ends 400 ms before the end, the lasting effect is not measured.
func TestLastingNeedsTimeAfterHealing(t *testing.T) {
	in := recordtest.Offered(recordtest.Every(msec, 0, 10*time.Second))
	in.Faults[0].HealFrom, in.Faults[0].End = 9*time.Second, 9600*msec
	if l := analyze(in).Episodes[0].Lasting; !math.IsNaN(l.Share) || !math.IsNaN(l.Noise) || l.Damaged {
		t.Errorf("%+v, want no figures", l)
	}
}

// The served fraction of the bins alternates between 0.8 and 1. Over the baseline's 40 bins, the mean is
// 0.9 and the variance is 0.01·40/39. The 39 bins after the fault follow the same pattern.
func TestLastingNoise(t *testing.T) {
	in := recordtest.Offered(recordtest.Every(msec, 0, 10*time.Second))
	for i := range in.Samples {
		if s := &in.Samples[i]; s.Due/(100*msec)%2 == 0 && i%5 == 0 {
			s.Outcome = bench.Unknown
		}
	}
	l := analyze(in).Episodes[0].Lasting
	want := 2 * math.Sqrt(0.01*40/39) / 0.9 * math.Sqrt(1./40+1./39)
	if math.Abs(l.Noise-want) > 1e-9 || l.Damaged {
		t.Errorf("%+v, want a noise of %v and no damage", l, want)
	}
}

// The served fraction of the bins alternates between 1 and 0.8 in blocks of 10, so over 40 bins the
// variance is 0.01·40/39, as above. At a lag l ≤ 10, 3l of the 40-l pairs span a block boundary, so
// the autocorrelation is (40-7l)/40. The sums over pairs of adjacent lags are 73/40, 45/40, 17/40 and
// then negative. The effective number of bins is therefore 40/(2·135/40-1) = 40/5.75.
//
// The 40 bins after the fault either follow the same pattern or all have the fraction 0.9.
func TestLastingNoiseOfCorrelatedBins(t *testing.T) {
	for name, c := range map[string]struct {
		even  bool
		after float64
	}{"as before": {false, 40 / 5.75}, "even": {true, 40}} {
		in := recordtest.Offered(recordtest.Every(msec, 0, 10*time.Second))
		in.Faults[0].HealFrom, in.Faults[0].End = 6*time.Second, 6*time.Second
		for i := range in.Samples {
			s := &in.Samples[i]
			if bad := s.Due/time.Second%2 == 1 && i%5 == 0; bad && !(c.even && s.Due >= 6*time.Second) || c.even && s.Due >= 6*time.Second && i%10 == 0 {
				s.Outcome = bench.Unknown
			}
		}
		l := analyze(in).Episodes[0].Lasting
		want := 2 * math.Sqrt(0.01*40/39) / 0.9 * math.Sqrt(5.75/40+1/c.after)
		if !recordtest.Same(l.From, 6000) || !recordtest.Same(l.To, 10000) || math.Abs(l.Share-1) > 1e-9 || math.Abs(l.Noise-want) > 1e-9 || l.Damaged {
			t.Errorf("%s: %+v, want a noise of %v and no damage", name, l, want)
		}
	}
}

// In a closed loop, half the baseline's rate is a lasting loss, even if every operation is good.
func TestLastingInClosedLoop(t *testing.T) {
	in := recordtest.Offered(append(recordtest.Every(msec, 0, 6*time.Second), recordtest.Every(2*msec, 6*time.Second, 10*time.Second)...))
	in.Facts.Arrivals = record.ClosedLoop
	if l := analyze(in).Episodes[0].Lasting; math.Abs(l.Share-0.5) > 0.01 || !l.Damaged {
		t.Errorf("%+v, want a share of a half", l)
	}
}
