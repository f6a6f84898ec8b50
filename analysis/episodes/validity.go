package episodes

import (
	"math"
	"slices"
	"strings"

	"nines/analysis"
	"nines/analysis/internal/flaws"
	"nines/analysis/internal/metric"
	"nines/analysis/stats"
)

const nameSeparator = "; "

// validMetrics returns the value of [Observation].ValidMetrics.
func validMetrics(e *metric.Episode, metrics []metric.Metric, o *Observation) string {
	if !slices.ContainsFunc(e.Trial.Gates, func(g analysis.Gate) bool { return !g.Pass }) {
		return ""
	}
	var names []string
	for _, m := range metrics {
		checks := m.ChecksAffecting(e.Trial, e.Episode, o.Value(m.ID).Value)
		if !slices.ContainsFunc(checks, func(g *analysis.Gate) bool { return !g.Pass }) {
			names = append(names, string(m.ID))
		}
	}
	return strings.Join(names, nameSeparator)
}

// IsValid reports whether no failed validity check could have changed the value of a metric.
func (o *Observation) IsValid(m metric.ID) bool {
	return o.Valid || slices.Contains(strings.Split(o.ValidMetrics, nameSeparator), string(m))
}

// trusted reports whether the observation's value of a metric counts as evidence.
func (o *Observation) trusted(m metric.ID) bool { return analysis.Stands(o.IsValid(m), o.Verdict) }

// usedFor returns the observations that are included in a metric.
func (g *Group) usedFor(m metric.ID) []Observation {
	effective := slices.DeleteFunc(slices.Clone(g.Observations), func(o Observation) bool { return !o.Bit })
	usable := slices.DeleteFunc(slices.Clone(effective), func(o Observation) bool {
		return !analysis.Stands(o.Valid || o.ValidMetrics != "", o.Verdict)
	})
	trusted := slices.DeleteFunc(slices.Clone(usable), func(o Observation) bool { return !o.trusted(m) })
	if len(trusted) == 0 {
		return effective
	}
	median, highest := medianAndMax(m, trusted)
	if medianOfAll, highestOfAll := medianAndMax(m, usable); flaws.Exceeds(medianOfAll, median) || flaws.Exceeds(highestOfAll, highest) {
		return usable
	}
	return trusted
}

func medianAndMax(m metric.ID, all []Observation) (median, highest float64) {
	var values []float64
	for i := range all {
		if x := all[i].Value(m).Value; !math.IsNaN(x) {
			values = append(values, x)
			highest = max(highest, x)
		}
	}
	return stats.Median(values), highest
}
