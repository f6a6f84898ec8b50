package analysis

import (
	"math"
	"slices"

	"nines/analysis/internal/gatename"
	"nines/results"
)

// An Impact says that validity checks which failed or warned could have changed a group of metrics,
// and by how much. It belongs to one period: the whole trial ([Summary]), the time before the first
// fault ([Steady]) or an [Episode]. If neither error is set, the error has no known bound.
type Impact struct {
	Checks  []string    `json:"checks"` // names of the validity checks
	Metrics MetricGroup `json:"metrics"`
	// Error is the estimated largest error of a metric that is a time.
	Error MS `json:"error_ms,omitempty"`
	// Fraction is the estimated largest relative error. For a success ratio, it is relative to the
	// requests that were not good.
	Fraction float64 `json:"error_fraction,omitempty"`
	// Hides is set if the true value may be higher, so that a value of 0 is affected too.
	Hides bool `json:"hides,omitempty"`
}

// impactTolerance is the relative error above which a metric counts as affected.
const impactTolerance = 0.1

// changes reports whether the error is large enough to matter for a value.
func (i *Impact) changes(value float64) bool {
	switch {
	case i.Error == 0 && i.Fraction == 0:
		return true
	case value == 0:
		return i.Hides
	case i.Error > 0:
		return float64(i.Error) > impactTolerance*math.Abs(value)
	}
	return i.Fraction > impactTolerance
}

// ChecksAffecting returns the validity checks that failed or warned and could have changed one value
// of a metric by more than 10%. The value is invalid if one of them failed. The metric is named as
// in summary.csv or episodes.json, and episode is nil for a value of the whole trial.
func (s *Summary) ChecksAffecting(metric string, value float64, episode *Episode) (checks []*Gate) {
	group, baseline := groupOf(metric)
	impacts := s.Impacts
	switch {
	case episode != nil:
		impacts = episode.Impacts
	case baseline:
		impacts = s.Steady.Impacts
	}
	for i := range s.Gates {
		g := &s.Gates[i]
		// A metric without a group errs on the side of a warning, unless that warning would invalidate it.
		ungrouped := group == groupAll && !(g.Warn && gatename.WarningInvalidates(g.Name, &s.Facts))
		affects := func(x Impact) bool {
			applies := x.Metrics == groupAll || ungrouped || x.Metrics == group && x.changes(value)
			return applies && slices.Contains(x.Checks, g.Name)
		}
		if g.objects() && (!g.Scoped || slices.ContainsFunc(impacts, affects)) {
			checks = append(checks, g)
		}
	}
	return checks
}

// objects reports whether the validity check failed or warned.
func (g *Gate) objects() bool { return !g.Pass || g.Warn }

func failed(g *Gate) bool { return !g.Pass }

// invalidMetrics lists the columns of summary.csv whose values a failed check could have changed.
func (s *Summary) invalidMetrics() (names []string) {
	if s.Valid {
		return nil
	}
	row, figures := Row(s), results.Figures()
	for _, c := range results.Columns() {
		group, _ := groupOf(c.Name)
		if group == groupAll && !slices.ContainsFunc(figures, func(f results.Figure) bool { return f.Name == c.Name }) {
			continue // the column is a setting or text, not a metric
		}
		if v := row.Value(c.Name); !math.IsNaN(v) && slices.ContainsFunc(s.ChecksAffecting(c.Name, v, nil), failed) {
			names = append(names, c.Name)
		}
	}
	return names
}

// InvalidBeforeFaults returns the failed checks that invalidate the median latency, the p99 latency
// or the throughput before the first fault. It returns none for a trial without faults, or if a
// check failed that concerns the whole record, such as a consistency violation or an early end.
func (s *Summary) InvalidBeforeFaults() (checks []*Gate) {
	if !slices.ContainsFunc(s.Episodes, func(e Episode) bool { return e.NA == "" }) ||
		slices.ContainsFunc(s.Gates, func(g Gate) bool { return !g.Pass && !g.Scoped }) {
		return nil
	}
	latency := s.Steady.Response.ofSuccessful()
	affecting := slices.Concat(
		s.ChecksAffecting("baseline_latency_p50_ms", float64(latency.P50), nil),
		s.ChecksAffecting("baseline_latency_p99_ms", float64(latency.P99), nil),
		s.ChecksAffecting("baseline_ops_s", s.Steady.Rate.Mean, nil))
	for i := range s.Gates {
		if g := &s.Gates[i]; !g.Pass && slices.Contains(affecting, g) {
			checks = append(checks, g)
		}
	}
	return checks
}

func (q *Quantiles) ofSuccessful() *Quantiles {
	if q.Successful != nil {
		return q.Successful
	}
	return q
}

// unbounded returns an impact of unknown size on each group.
func unbounded(groups ...MetricGroup) (out []Impact) {
	for _, g := range groups {
		out = append(out, Impact{Metrics: g})
	}
	return out
}

// byTime returns an impact of the given size on each group, or none if the size is 0 or NaN.
func byTime(size MS, groups ...MetricGroup) (out []Impact) {
	for _, g := range groups {
		if size > 0 {
			out = append(out, Impact{Metrics: g, Error: size})
		}
	}
	return out
}

// byFraction returns a relative impact on each group, or none if the fraction is NaN or within
// impactTolerance.
func byFraction(fraction float64, groups ...MetricGroup) (out []Impact) {
	for _, g := range groups {
		if fraction > impactTolerance {
			out = append(out, Impact{Metrics: g, Fraction: min(1, fraction)})
		}
	}
	return out
}

// hiding marks impacts that can make a value too low.
func hiding(impacts []Impact) []Impact {
	for i := range impacts {
		impacts[i].Hides = true
	}
	return impacts
}
