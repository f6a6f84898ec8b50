package analysis

import (
	"math"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"nines/analysis/internal/validity"
	"nines/bench"
	"nines/internal/test/golden"
	"nines/results"
)

// settlingTrial returns a load of 1000 op/s from -2 s to 10 s, with the first fault at 5 s. took gives
// each operation's latency by due time, and 10% noise is added.
func settlingTrial(took func(due time.Duration) time.Duration) Input {
	in := Input{Facts: facts(10 * time.Second)}
	in.Facts.Warmup = 2 * time.Second
	r := rand.New(rand.NewPCG(3, 4))
	for i, due := range every(msec, -2*time.Second, 10*time.Second) {
		done := due + time.Duration(float64(took(due))*(0.95+0.1*r.Float64()))
		in.Samples = append(in.Samples, bench.Sample{Due: due, Sent: due, Done: done, Class: bench.Main, Outcome: bench.OK, Kind: bench.Write, Arg: uint64(i + 1)})
	}
	in.Faults = []bench.Interval{{Fault: "f", Start: 5 * time.Second, HealFrom: 6 * time.Second, End: 6 * time.Second, Evidence: "e"}}
	return in
}

// The system is slow at first. Bins are 10 ms, and MSER-5 truncates at multiples of five bins. For
// throughput, which hardly varies here, it truncates slightly after the burst in which the slow
// operations complete.
func TestSteady(t *testing.T) {
	slowUntil := func(until time.Duration) func(time.Duration) time.Duration {
		return func(due time.Duration) time.Duration {
			if due < until {
				return 40 * msec
			}
			return 2 * msec
		}
	}
	for _, c := range []struct {
		name          string
		took          func(time.Duration) time.Duration
		least, most   MS
		pass, refused bool
	}{
		{"settled at -1 s", slowUntil(-time.Second), -1000, -750, true, false},
		{"settled at 1 s", slowUntil(time.Second), 1000, 1250, true, false},
		{"settled at 1.6 s", slowUntil(1600 * msec), 0, 0, false, true}, // MSER-5 truncates at most half of the 7 s series, which ends at 1.5 s
		{"ever slower", func(due time.Duration) time.Duration {
			return time.Duration(float64(msec) * math.Exp((due+2*time.Second).Seconds()/2))
		}, 0, 0, false, true},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := newTrial(settlingTrial(c.took)).steady()
			if s.Refused != c.refused || math.IsNaN(float64(s.Cut)) != c.refused || s.Bins != 700 || s.BinMS != 10 || s.To != 5000 {
				t.Errorf("%+v, want refused: %v", s, c.refused)
			}
			if !c.refused && (s.Cut < c.least || s.Cut > c.most || s.From != max(0, s.Cut)) {
				t.Errorf("cut at %v, band from %v; want between %v and %v", s.Cut, s.From, c.least, c.most)
			}
			if g := validity.settled(&s, &results.Facts{Warmup: 2 * time.Second}); g.Pass != c.pass || c.pass && g.Warn != (c.least > 0) {
				t.Errorf("%+v", g)
			}
			if !c.refused && (math.Abs(s.Rate.Mean-1000) > 15 || s.Rate.Lo > 1000 || s.Rate.Hi < 1000) {
				t.Errorf("throughput of the band %+v, want 1000", s.Rate)
			}
		})
	}
}

// A slow start affects the metrics that it changes, however clearly MSER-5 detects it.
func TestSizeOfSlowStart(t *testing.T) {
	for _, until := range []time.Duration{1200 * msec, 1400 * msec, 1600 * msec} { // MSER-5 truncates up to 1.5 s
		for factor, material := range map[float64]bool{1.03: false, 1.06: false, 1.3: true, 10: true} {
			s := Analyze(settlingTrial(func(due time.Duration) time.Duration {
				if due < until {
					return time.Duration(factor * float64(2*msec))
				}
				return 2 * msec
			}), Options{})
			for metric, want := range map[string]bool{
				"latency_p99_ms": material, "messages_per_op": material, "throughput_ops_s": material && until > 1500*msec,
			} {
				if got := slices.ContainsFunc(s.ChecksAffecting(metric, 2, nil), func(g *Gate) bool { return g.Name == GateSteady }); got != want {
					t.Errorf("%v times as slow until %v: %s is affected: %v, want %v", factor, until, metric, got, want)
				}
			}
		}
	}
}

// Until -1 s there are half as many arrivals, while latency is constant.
func TestTheLaterCutCounts(t *testing.T) {
	in := settlingTrial(func(time.Duration) time.Duration { return 2 * msec })
	n := 0
	in.Samples = slices.DeleteFunc(in.Samples, func(s bench.Sample) bool {
		n++
		return s.Due < -time.Second && n%2 == 0
	})
	if s := newTrial(in).steady(); s.Cut < -1000 || s.Cut > -750 {
		t.Errorf("%+v, want a cut at -1 s", s)
	}
}

// The baseline of an episode excludes the second before the system settled.
func TestBaselineStartsWhenSettled(t *testing.T) {
	in := settlingTrial(func(due time.Duration) time.Duration {
		if due < time.Second {
			return 400 * msec // misses the deadline
		}
		return 2 * msec
	})
	s := Analyze(in, Options{})
	if e := s.Episodes[0]; math.Abs(e.Baseline-1000) > 1 {
		t.Errorf("baseline %v op/s, want 1000: the first second counts", e.Baseline)
	}
	const underWay = 2 // operations in flight at the fault
	if q := s.Steady.Response; q.P99 > 3 || q.P50 < 1 || float64(q.N) != math.Round(5000-underWay-float64(s.Steady.From)) || q.Curve != nil {
		t.Errorf("response in the band from %v ms on: %+v", s.Steady.From, q)
	}
	if s.Response.P99 < 300 {
		t.Errorf("response of the whole period: %+v, want the first second in it", s.Response)
	}
}

func TestTooFewBins(t *testing.T) {
	in := settlingTrial(func(time.Duration) time.Duration { return msec })
	in.Faults[0].Start = 1490 * msec // this leaves 349 bins, one fewer than MSER-5 needs
	s := newTrial(in).steady()
	g := validity.settled(&s, &results.Facts{Warmup: 2 * time.Second})
	if s.Refused || s.From != 0 || !math.IsNaN(float64(s.Cut)) || !g.Pass || g.Warn {
		t.Errorf("%+v: %+v, want no cut, and that it was not asked", s, g)
	}
	golden.Open(t).Check(t, "349 bins", g.Saw)
	in.Faults[0].Start = 1500 * msec
	if s := newTrial(in).steady(); math.IsNaN(float64(s.Cut)) || s.Cut > 0 {
		t.Errorf("with one bin more: %+v, want a cut in the warm-up", s)
	}
	for name, in := range edges() { // including empty trials
		if s := newTrial(in).steady(); s.From < 0 || s.From > max(0, s.To) {
			t.Errorf("%s: %+v", name, s)
		}
	}
}

// Each of 10,000 operations fails independently with probability 0.05. The standard error of the success
// ratio is √(0.05×0.95/10000) = 0.0022, so a 95% interval extends about 0.0043 to each side. The test
// allows that half-width to be off by 50%.
func TestSuccessInterval(t *testing.T) {
	in := settlingTrial(func(time.Duration) time.Duration { return msec })
	r := rand.New(rand.NewPCG(5, 6))
	for i := range in.Samples {
		if r.Float64() < 0.05 {
			in.Samples[i].Outcome = bench.Unknown
		}
	}
	got, by := newTrial(in).successInterval()
	if half := (got.Hi - got.Lo) / 2; by == "" || half < 0.0043/2 || half > 0.0043*1.5 || got.Lo > 0.95 || got.Hi < 0.95 {
		t.Errorf("%+v by %q", got, by)
	}
	// A single outage of one second gives a much wider interval.
	for i := range in.Samples {
		in.Samples[i].Outcome = bench.OK
		if due := in.Samples[i].Due; due >= 5*time.Second && due < 6*time.Second {
			in.Samples[i].Outcome = bench.Unknown
		}
	}
	wide, by := newTrial(in).successInterval()
	if wide.Mean != 0.9 || by != "" && (wide.Hi-wide.Lo < 0.05 || wide.Lo < 0 || wide.Hi > 1) {
		t.Errorf("%+v by %q", wide, by)
	}
	for i := range in.Samples {
		in.Samples[i].Outcome = bench.Unknown
	}
	if all, _ := newTrial(in).successInterval(); all.Mean != 0 || !(all.Hi > 0) {
		t.Errorf("all failed: %+v", all)
	}
	// Ten good operations are consistent with a failure rate of one in four.
	few, _ := newTrial(offered(every(time.Second, 0, 10*time.Second))).successInterval()
	if few.Mean != 1 || math.Abs(few.Lo-0.6915) > 1e-3 || few.Hi != 1 {
		t.Errorf("ten of ten: %+v, want from 0.6915 on", few)
	}
	if none, by := newTrial(Input{Facts: facts(time.Second)}).successInterval(); !math.IsNaN(none.Mean) || by != "" {
		t.Errorf("of nothing: %+v by %q", none, by)
	}
}

// TestEffectiveSize has 100 operations in each of 100 bins, and 100 slow ones. If these are all in one
// bin, the count is 99 above its expectation there and 1 below in the others. The variance of their
// number is then 99² + 99 = 9900, against 10,000 × 0.01 × 0.99 = 99 for independent operations, so
// the effective size is 100: a single event. With one slow operation in each bin, all operations count.
func TestEffectiveSize(t *testing.T) {
	of := func(slow func(i int) bool) float64 {
		in := Input{Facts: facts(10 * time.Second)}
		for i, due := range every(msec, 0, 10*time.Second) {
			s := bench.Sample{Due: due, Sent: due, Done: due + msec, Class: bench.Main, Outcome: bench.OK}
			if slow(i) {
				s.Done = due + 50*msec
			}
			in.Samples = append(in.Samples, s)
		}
		_, _, _, rests := newTrial(in).overall()
		for _, x := range rests {
			if x.Of == "response" && x.Q == 0.999 {
				if x.Need != 3688 {
					t.Errorf("%+v, want a need of 3688", x)
				}
				return x.N
			}
		}
		t.Fatal("no p99.9")
		return 0
	}
	if got := of(func(i int) bool { return i/100 == 50 }); math.Abs(got-100) > 1e-6 {
		t.Errorf("in one bin: %v, want 100", got)
	}
	if got := of(func(i int) bool { return i%100 == 50 }); got != 10_000 {
		t.Errorf("one in each bin: %v, want all", got)
	}
	r := rand.New(rand.NewPCG(7, 8))
	if got := of(func(int) bool { return r.Float64() < 0.01 }); got < 5000 {
		t.Errorf("by chance: %v, want about 10,000", got)
	}
}

// A percentile is weak if it reflects a single outage.
func TestWeak(t *testing.T) {
	s := Analyze(stallTrial(), Options{})
	if !s.Weak("response", 0.999) || s.Weak("response", 0.5) || s.Weak("response", 0.9999) || s.Weak("nothing", 0.5) {
		t.Errorf("%+v", s.Independent)
	}
	warned := false
	for _, g := range s.Gates {
		warned = warned || g.Name == "independent operations" && g.Warn && g.Pass
	}
	if !warned || !s.Valid {
		t.Errorf("valid %v: %+v", s.Valid, s.Gates)
	}
}
