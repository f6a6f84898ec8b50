package saturation_test

import (
	"math"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"nines/analysis"
	"nines/analysis/saturation"
	"nines/analysis/stats"
	"nines/results"
)

var staircase = results.Search{
	SLO: slo, Step: 0.05, Trials: 12, TimeLimit: 2 * time.Minute, MinRate: 167, MaxRate: 200_000, MaxSessions: 512,
}

// A machine runs the trials of a simulated system whose knee is known.
type machine struct {
	knee      float64
	peak      float64       // throughput of the closed loop
	spread    float64       // standard deviation of the logarithm of the capacity between trials
	stalls    float64       // probability that a stall breaks the SLO, at any rate
	taken     float64       // fraction of the CPU time, and so of the capacity, that other processes take
	generator float64       // highest rate that the load generator can send; 0 if there is none
	punctual  bool          // the load generator is never late
	each      time.Duration // how long a trial takes
	random    *rand.Rand
}

func newMachine(seed uint64) machine {
	r := rand.New(rand.NewPCG(seed, 0))
	knee := 1000 * math.Pow(100, r.Float64())
	return machine{knee: knee, peak: knee * (0.6 + 0.9*r.Float64()), each: 6 * time.Second, random: r}
}

// trial returns a trial. Unless the machine is punctual, it has failed the check of the generator's lag.
func (m machine) trial(v results.Variable) analysis.Summary {
	s := analysis.Summary{Verdict: analysis.VerdictOK, BinMS: 100, Throughput: m.peak}
	s.Facts = results.Facts{System: "a," + v.Name + "=" + v.Value, Variant: []results.Variable{v}, Duration: 3 * time.Second}
	s.Facts.Usage = &results.Usage{Machine: &results.Noise{Cores: 2, Others: time.Duration(m.taken * 6e9)}}
	s.Gates = []analysis.Gate{{Name: analysis.GateLag, Saw: "late", Pass: m.punctual}}
	if v.Name == saturation.Sessions {
		return s
	}
	s.Facts.Rate, _ = strconv.ParseFloat(v.Value, 64)
	s.Timeline = bins(30, func(int) (uint32, uint32) { return 100, 100 })
	s.Response.P99 = 30
	s.Service.P99 = 20
	capacity := m.knee * (1 - m.taken) * math.Exp(m.spread*m.random.NormFloat64())
	s.Throughput = min(s.Facts.Rate, capacity)
	switch {
	case m.generator > 0 && s.Facts.Rate > m.generator:
		s.Response.P99 = 500
	case s.Facts.Rate > capacity || m.random.Float64() < m.stalls:
		s.Response.P99 = 500
		s.Service.P99 = 400
	}
	return s
}

// search runs a whole search, and returns its result and the time that it took.
func (m machine) search(t *testing.T, p results.Search) (saturation.System, time.Duration) {
	t.Helper()
	y := saturation.New("a")
	var took []time.Duration
	for {
		v, more := y.Next(p, took)
		if more != (y.Left(p, took) > 0) {
			t.Fatalf("more is %t with %d trials left", more, y.Left(p, took))
		}
		if !more {
			return y, time.Duration(len(took)) * m.each
		}
		s := m.trial(v)
		y.Add(&s, v, p)
		took = append(took, m.each)
	}
}

func covers(k saturation.Knee, truth float64) bool {
	return k.Low <= truth && (k.High == 0 || truth < k.High)
}

// Without noise the range contains the knee and is narrow.
func TestStaircaseWithoutNoise(t *testing.T) {
	for seed := range uint64(500) {
		m := newMachine(seed)
		m.punctual = true
		y, _ := m.search(t, staircase)
		k := y.Knee
		precise := k.Rate <= m.knee && m.knee < 1.06*k.Rate
		narrow := k.High < 1.17*k.Low // three steps, if the trials ended before the rates could be repeated
		if k.State != saturation.Confirmed || k.Limit != saturation.BySystem || !covers(k, m.knee) || !precise || !narrow {
			t.Fatalf("seed %d: %+v, want %.0f", seed, k, m.knee)
		}
	}
}

// A machine whose load generator is late may be steady during a search, and faster or slower in the next.
func TestRangesOverlapDespiteDrift(t *testing.T) {
	for seed := range uint64(200) {
		slow, fast := newMachine(seed), newMachine(seed)
		fast.knee *= 1.25
		a, _ := slow.search(t, staircase)
		b, _ := fast.search(t, staircase)
		if !covers(a.Knee, slow.knee) || !covers(b.Knee, fast.knee) || a.Knee.High < b.Knee.Low {
			t.Fatalf("seed %d: %v and %v", seed, a.Knee, b.Knee)
		}
	}
}

// Each kind of noise widens the range, which still contains the knee.
func TestStaircaseWithNoise(t *testing.T) {
	const searches = 500
	for name, m := range map[string]machine{
		"varying capacity": {spread: 0.1},
		"stalls":           {stalls: 0.15},
		"other processes":  {taken: 0.4},
		"all":              {spread: 0.1, stalls: 0.1, taken: 0.1},
	} {
		var covered, bounded int
		var widths []float64
		for seed := range uint64(searches) {
			noisy := newMachine(seed)
			noisy.spread, noisy.stalls, noisy.taken = m.spread, m.stalls, m.taken
			noisy.punctual = true // so that only the outcomes widen the range
			y, _ := noisy.search(t, staircase)
			k := y.Knee
			if !k.Found() || k.Rate < k.Low || k.High > 0 && k.High <= k.Rate {
				t.Fatalf("%s, seed %d: %+v", name, seed, k)
			}
			if covers(k, noisy.knee) {
				covered++
			}
			if k.High > 0 {
				bounded++
				widths = append(widths, k.High/k.Low)
			}
		}
		width := stats.Quantile(slices.Sorted(slices.Values(widths)), 0.75)
		t.Logf("%s: %d covered, %d bounded, width %.2f", name, covered, bounded, width)
		if covered < 0.9*searches || bounded < 0.95*searches || width < 1.2 {
			t.Errorf("%s: of %d ranges, %d contain the knee and %d have an upper end; their width is %.2f", name, searches, covered, bounded, width)
		}
	}
}

// If the lowest rate so far has failed, the last trials go well below it.
func TestStaircaseFindsLowerEnd(t *testing.T) {
	m := newMachine(1)
	m.knee = 10_000
	m.peak = 13_000
	m.punctual = true
	y := saturation.New("a")
	for v, more := y.Next(staircase, nil); more; v, more = y.Next(staircase, nil) {
		if y.Left(staircase, nil) == 3 {
			m.knee = 8000 // the machine slows down
		}
		s := m.trial(v)
		y.Add(&s, v, staircase)
	}
	if k := y.Knee; k.Low > 8000 || k.High < 10_000 {
		t.Errorf("the range must cover both knees: %+v", k)
	}
}

func TestStaircaseKeepsTimeLimit(t *testing.T) {
	for each := time.Second; each <= 22*time.Second; each += time.Second {
		m := newMachine(1)
		m.each = each
		y, took := m.search(t, staircase)
		if took > staircase.TimeLimit || !y.Knee.Found() || !covers(y.Knee, m.knee) {
			t.Errorf("trials of %v: %+v after %v", each, y.Knee, took)
		}
	}
	short := newMachine(1)
	short.each = staircase.TimeLimit / 8
	if y, _ := short.search(t, staircase); len(y.Closed) != 2 {
		t.Errorf("a search of eight trials must try the most sessions: %+v", y.Closed)
	}
	slow := newMachine(1)
	slow.each = 5 * time.Minute
	if y, _ := slow.search(t, staircase); len(y.Closed) != 1 || len(y.Open) != 4 || !y.Knee.Found() {
		t.Errorf("a system that is slow to start: %+v", y)
	}
}

// A limit that is not the system's gives no upper end.
func TestStaircaseLowerBounds(t *testing.T) {
	m := newMachine(1)
	m.generator = m.knee / 2
	y, _ := m.search(t, staircase)
	if k := y.Knee; !k.Found() || k.Limit != saturation.ByGenerator || k.High != 0 || k.Rate > m.generator || k.Rate < 0.9*m.generator {
		t.Errorf("a generator that sends %.0f: %+v", m.generator, k)
	}
	p := staircase
	p.MaxRate = 500
	y, _ = newMachine(1).search(t, p)
	if k := y.Knee; !k.Found() || k.Limit != saturation.ByMaximum || k.Rate != 500 || k.High != 0 || len(y.Open) != 3 {
		t.Errorf("a maximum of 500: %+v after %d trials", k, len(y.Open))
	}
}

func TestStaircaseSustainsNothing(t *testing.T) {
	m := newMachine(1)
	m.peak = 60_000
	m.knee = 0
	y, _ := m.search(t, staircase)
	if k := y.Knee; k.Found() || k.State != saturation.None || k.Above != staircase.MinRate || k.Limit != saturation.BySystem {
		t.Errorf("%+v", k)
	}
}

// An invalid trial holds, fails or is unfit by what its flaw could have changed.
func TestOutcomesOfInvalidTrials(t *testing.T) {
	for _, c := range []struct {
		name  string
		spoil func(*analysis.Summary)
		want  saturation.Outcome
		why   string
	}{
		{"within the SLO", func(*analysis.Summary) {}, saturation.Held, ""},
		{"unsettled", failing(analysis.GateSteady), saturation.Held, ""},
		{"incomplete", failing(analysis.GateAccounting), saturation.Unfit, analysis.GateAccounting},
		{"few requests", failing(analysis.GateEnough), saturation.Unfit, analysis.GateEnough},
		{"a violation", func(s *analysis.Summary) { s.Verdict = analysis.VerdictIllegal }, saturation.Wrong, "violation"},
		{"slow only with the lag", func(s *analysis.Summary) { s.Response.P99 = 120 }, saturation.Unfit, analysis.GateLag},
		{"slow without the lag", func(s *analysis.Summary) {
			s.Response.P99 = 120
			s.Service.P99 = 110
		}, saturation.Failed, "120 ms"},
		{"errors", func(s *analysis.Summary) {
			s.Response.P99 = analysis.MS(math.Inf(1))
			s.Service.P99 = s.Response.P99
			s.Counts = analysis.Counts{Due: 1000, OK: 930}
		}, saturation.Failed, "7%"},
		{"a growing backlog", func(s *analysis.Summary) {
			s.Timeline = bins(30, func(int) (uint32, uint32) { return 100, 90 })
		}, saturation.Unfit, "backlog"},
	} {
		s := newMachine(1).trial(results.Variable{Name: saturation.Rate, Value: "1000"})
		c.spoil(&s)
		o := saturation.Of([]analysis.Summary{s}, staircase).Systems[0].Open[0]
		if o.Outcome != c.want || !strings.Contains(o.Why, results.CheckFlaw(c.why)) {
			t.Errorf("%s: %s, %q; want %s, %q", c.name, o.Outcome, o.Why, c.want, c.why)
		}
	}
}

// The rounds can leave time for only a few open-loop trials. The search itself must not lose a tenth of the peak.
func TestShortSearchReachesThePeak(t *testing.T) {
	p := staircase
	p.Trials = 6
	var shares []float64
	for seed := range uint64(200) {
		m := newMachine(seed)
		m.peak = m.knee
		m.spread = 0.05
		y, _ := m.search(t, p)
		shares = append(shares, y.Knee.Rate/m.peak)
	}
	slices.Sort(shares)
	if median, low := stats.Median(shares), stats.Quantile(shares, 0.1); median < 0.95 || low < 0.9 {
		t.Errorf("the median knee is %.3f of the peak, and a tenth are below %.3f", median, low)
	}
}

func TestNoMoreSessionsBeyondTheSLO(t *testing.T) {
	for p50, want := range map[analysis.MS]string{1: "512", 5000: "8"} {
		y := saturation.New("a")
		y.Closed = []saturation.Closed{{Sessions: 64, P50: p50}}
		if next, _ := y.Next(staircase, nil); next.Value != want {
			t.Errorf("after a median of %v ms: %v, want %s sessions", p50, next, want)
		}
	}
}
