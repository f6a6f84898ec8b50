package episodes

import (
	"encoding/json/jsontext"
	"math"
	"slices"

	"nines/analysis"
	"nines/analysis/internal/bounded"
	"nines/analysis/internal/number"
	"nines/analysis/stats"
)

// Level is the confidence level of every interval.
const Level = 0.95

// A Distribution summarizes one metric over the episodes of a group.
type Distribution struct {
	N        int         `json:"n"`        // episodes that have the metric
	Censored int         `json:"censored"` // how many of them are lower bounds
	Longest  analysis.MS `json:"longest"`  // the largest value, censored or not; NaN if N is 0
	// Some is the probability that the metric is above 0. For downtime, that is the probability of an outage.
	Some Share `json:"some"`
	// The quantiles come from the Kaplan-Meier curve. Without censoring they are the values of rank
	// ⌈qN⌉, except that the median of an even number of values is the mean of the middle two.
	Median Estimate `json:"median"`
	P90    Estimate `json:"p90"`
	P95    Estimate `json:"p95"`
	P99    Estimate `json:"p99"`
	Curve  []Point  `json:"curve,omitempty"`
}

// A Share is a probability with its exact Clopper-Pearson confidence interval.
type Share struct {
	Count int     `json:"count"`
	Of    int     `json:"of"`
	Lo    float64 `json:"lo"`
	Hi    float64 `json:"hi"`
	// UpperIfNone is the one-sided upper bound that applies if Count is 0: 1-0.05^(1/n).
	UpperIfNone float64 `json:"upper_if_none,omitempty"`
}

// An Estimate is a quantile with a confidence interval from order statistics. All fields are NaN if
// there are too few values for an interval. Value is +Inf if the quantile is beyond every observed
// value, and Hi is +Inf if it may be.
//
// Censored values enter the lower bound as observed, and the upper bound as infinite, so the interval is
// valid whatever their true values are.
type Estimate struct {
	Value float64 `json:"value"`
	Lo    float64 `json:"lo"`
	Hi    float64 `json:"hi"`
}

// A Point is a step of the survival curve: an estimated fraction Survival of the values exceeds At. Lo
// and Hi are Greenwood's limits on the log(-log S) scale (Kalbfleisch and Prentice 1980, §1.4). They
// are NaN where Survival is 0.
type Point struct {
	At       float64 `json:"at"`
	Survival float64 `json:"survival"`
	Lo       float64 `json:"lo"`
	Hi       float64 `json:"hi"`
}

// distribution summarizes values, which may be in any order.
func distribution(values []Bound) Distribution {
	values = slices.DeleteFunc(slices.Clone(values), func(b Bound) bool { return math.IsNaN(b.Value) })
	d := Distribution{N: len(values)}
	var durations []stats.Censored
	var all []bounded.Value
	for _, v := range values {
		durations = append(durations, stats.Censored(v))
		all = append(all, bounded.Observed(v.Value, v.Censored))
		if v.Censored {
			d.Censored++
		}
		if v.Value > 0 || v.Censored {
			d.Some.Count++
		}
	}
	km := stats.KaplanMeier(durations)
	d.Longest = analysis.MS(km.Last)
	d.Some.Of = d.N
	if i := stats.Proportion(d.Some.Count, d.N, Level); d.N > 0 {
		d.Some.Lo, d.Some.Hi = i.Lo, i.Hi
	}
	if d.Some.Count == 0 {
		d.Some.UpperIfNone = stats.UpperIfNone(d.N, Level)
	}
	for q, e := range map[float64]*Estimate{0.5: &d.Median, 0.9: &d.P90, 0.95: &d.P95, 0.99: &d.P99} {
		*e = estimate(km, all, q)
	}
	d.Curve = curve(km)
	return d
}

func estimate(km stats.Survival, all []bounded.Value, q float64) Estimate {
	i := bounded.QuantileInterval(all, q, Level)
	if !i.Exists() {
		return Estimate{math.NaN(), math.NaN(), math.NaN()}
	}
	v, ok := km.Quantile(q)
	switch {
	case !ok:
		v = math.Inf(1)
	case q == 0.5:
		v = median(km, v)
	}
	return Estimate{v, i.Lo, i.Hi}
}

// median adjusts the Kaplan-Meier median v. If the survival curve is exactly 0.5 from v to its next
// step, it returns the midpoint of the two, like the median of an even number of values.
func median(km stats.Survival, v float64) float64 {
	for i, s := range km.Steps {
		if s.At == v && math.Abs(s.Survival-0.5) < 1e-9 && i+1 < len(km.Steps) {
			return (v + km.Steps[i+1].At) / 2
		}
	}
	return v
}

func curve(km stats.Survival) []Point {
	var out []Point
	for _, s := range km.Steps {
		i := s.Limits(Level)
		out = append(out, Point{At: s.At, Survival: s.Survival, Lo: i.Lo, Hi: i.Hi})
	}
	return out
}

// MarshalJSONTo writes missing values as null.
func (d Distribution) MarshalJSONTo(out *jsontext.Encoder) error {
	type fields Distribution
	return number.Encode(out, fields(d))
}

// UnmarshalJSONFrom reads what MarshalJSONTo writes.
func (d *Distribution) UnmarshalJSONFrom(in *jsontext.Decoder) error {
	type fields Distribution
	return number.Decode(in, (*fields)(d))
}
