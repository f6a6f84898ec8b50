package saturation

import (
	"cmp"
	"math"
	"slices"
	"strconv"

	"nines/analysis"
	"nines/analysis/internal/validity"
	"nines/analysis/rounds"
	"nines/analysis/stats"
	"nines/results"
)

// The names of the variables in which the trials of a search differ.
const (
	Sessions = rounds.SessionsVariable // number of sessions of a closed-loop trial
	Rate     = "rate"                  // offered rate of an open-loop trial
)

// Schema is the version of saturation.json.
const Schema = 1

// Report is the content of saturation.json: the search results for all systems. Its fit of the universal
// scalability law is for information only.
type Report struct {
	Schema  int            `json:"schema"`
	Search  results.Search `json:"search"`
	Systems []System       `json:"systems"`

	// Comparison is the result of the interleaved rounds, or nil if there were none.
	Comparison *rounds.Comparison `json:"comparison,omitempty"`
}

// System is the state of the search for one system.
type System struct {
	Name   string      `json:"system"`
	Knee   Knee        `json:"knee"`
	P50    analysis.MS `json:"p50_ms"` // median over the trials at the knee
	P99    analysis.MS `json:"p99_ms"`
	Peak   float64     `json:"peak_ops_s"` // highest throughput of the closed loop
	PeakAt int         `json:"peak_sessions"`
	USL    USL         `json:"usl"`    // for information only
	Closed []Closed    `json:"closed"` // by ascending number of sessions
	Open   []Open      `json:"open"`   // in the order in which they ran

	attempts []attempt // the open-loop trials of a staircase
	search   *Search   // the state of a bisection, once its closed loop is complete
}

// Standing is a trial's failed validity checks and its consistency verdict.
type Standing struct {
	Gates   []string         `json:"failed_gates,omitempty"`
	Verdict analysis.Verdict `json:"verdict"`
}

func standing(s *analysis.Summary) Standing {
	out := Standing{Verdict: s.Verdict}
	for _, g := range s.Gates {
		if !g.Pass {
			out.Gates = append(out.Gates, g.Name)
		}
	}
	return out
}

// Closed is the result of a closed-loop trial.
type Closed struct {
	Sessions   int         `json:"sessions"`
	Throughput float64     `json:"throughput_ops_s"`
	P50        analysis.MS `json:"p50_ms"`
	P99        analysis.MS `json:"p99_ms"`
	Failure    string      `json:"failure,omitempty"`
	Standing
}

// Open is the result of an open-loop trial.
type Open struct {
	Rate       float64     `json:"rate_ops_s"`
	Repeat     int         `json:"repeat"`
	Throughput float64     `json:"throughput_ops_s"`
	P50        analysis.MS `json:"p50_ms"`
	P99        analysis.MS `json:"p99_ms"`
	Growth     float64     `json:"backlog_growth_ops_s"` // 0 if unknown
	// Noise is the fraction of the CPU time that other processes and the hypervisor took.
	Noise float64 `json:"cpu_noise,omitempty"`
	Judgement
	Standing
}

// Of builds the report of a saturation search by replaying its trials, which must be in execution order.
// The same trials always give the same report and the same next points.
func Of(all []analysis.Summary, p results.Search) Report {
	r := Report{Schema: Schema, Search: p, Comparison: rounds.OfSearch(all)}
	at := map[string]int{}
	for i := range all {
		name, v, ok := rounds.PointOf(&all[i])
		if !ok || v.Name == rounds.BaselineVariable {
			continue
		}
		if _, ok := at[name]; !ok {
			at[name] = len(r.Systems)
			r.Systems = append(r.Systems, New(name))
		}
		r.Systems[at[name]].add(&all[i], v, p)
	}
	for i := range r.Systems {
		r.Systems[i].conclude()
	}
	return r
}

// New returns a System without trials.
func New(name string) System {
	nan := analysis.MS(math.NaN())
	return System{Name: name, Knee: Knee{State: Unfinished}, P50: nan, P99: nan}
}

// add records the next trial.
func (y *System) add(s *analysis.Summary, v results.Variable, p results.Search) {
	switch {
	case p.Trials == 0:
		y.replay(s, v, p)
	case y.Knee.State == Void:
	case v.Name == Sessions:
		y.Closed = append(y.Closed, closedOf(s, v))
		slices.SortStableFunc(y.Closed, func(a, b Closed) int { return cmp.Compare(a.Sessions, b.Sessions) })
		if s.Verdict == analysis.VerdictIllegal {
			y.Knee.State = Void
		}
	case v.Name == rounds.Variable || v.Name == rounds.PeakVariable:
		if s.Verdict == analysis.VerdictIllegal {
			y.Knee.State = Void
		}
	case v.Name == Rate:
		y.attempts = append(y.attempts, attemptOf(s, p.SLO))
		y.Open = judgeTogether(y.attempts, y.Closed)
		y.Knee = kneeOf(y.Open, p)
	}
}

func closedOf(s *analysis.Summary, v results.Variable) Closed {
	n, _ := strconv.Atoi(v.Value) // the search wrote it
	return Closed{n, s.Throughput, s.Response.P50, s.Response.P99, s.Facts.Failure, standing(s)}
}

func openOf(s *analysis.Summary, j Judgement) Open {
	o := Open{
		Rate:       s.Facts.Rate,
		Repeat:     s.Facts.Repeat,
		Throughput: s.Throughput,
		P50:        s.Response.P50,
		P99:        s.Response.P99,
		Noise:      noiseOf(&s.Facts),
		Judgement:  j,
		Standing:   standing(s),
	}
	if !math.IsNaN(j.Growth) {
		o.Growth = j.Growth
	}
	return o
}

// noiseOf returns the fraction of the CPU time that other processes and the hypervisor took in a trial.
func noiseOf(f *results.Facts) float64 {
	if f.Usage == nil || f.Usage.Machine == nil || f.Duration == 0 {
		return 0
	}
	m := f.Usage.Machine
	return min(1, max(0, validity.CPUShare(m, m.Others+m.Steal, f.Duration)))
}

func (y *System) peak() rounds.Point {
	var points []rounds.Point
	for _, c := range y.Closed {
		points = append(points, rounds.Point{Sessions: c.Sessions, Throughput: c.Throughput})
	}
	return rounds.Peak(points)
}

// conclude fills in the fields that are derived from all trials.
func (y *System) conclude() {
	var points []Point
	for _, c := range y.Closed {
		if c.Failure == "" {
			points = append(points, Point{float64(c.Sessions), c.Throughput})
		}
	}
	y.USL = Fit(points)
	peak := y.peak()
	y.Peak = peak.Throughput
	y.PeakAt = peak.Sessions
	var p50, p99 []float64
	for _, o := range y.AtKnee() {
		p50, p99 = append(p50, float64(o.P50)), append(p99, float64(o.P99))
		y.Knee.Unverified = y.Knee.Unverified || o.Outcome == Held && o.Verdict == analysis.VerdictUnknown
	}
	y.P50, y.P99 = lowerMedian(p50), lowerMedian(p99)
}

// AtKnee returns the trials at the knee's rate, except the unfit ones.
func (y *System) AtKnee() []Open {
	var out []Open
	for _, o := range y.Open {
		if o.Rate == y.Knee.Rate && o.Outcome != Unfit {
			out = append(out, o)
		}
	}
	return out
}

// lowerMedian returns the lower of the two middle values. It is an observed value, and is finite if half
// of the values are.
func lowerMedian(v []float64) analysis.MS {
	slices.Sort(v)
	return analysis.MS(stats.Quantile(v, 0.5))
}
