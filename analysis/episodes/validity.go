package episodes

import (
	"math"
	"slices"
	"strings"

	"nines/analysis"
	"nines/analysis/internal/flaws"
	"nines/analysis/stats"
)

const nameSeparator = "; "

func downtimeMeasure() Measure {
	m, _ := FindMeasure("out")
	return m
}

// validMetrics returns the value of [Observation].ValidMetrics.
func validMetrics(s *analysis.Summary, e *analysis.Episode, o *Observation) string {
	if !slices.ContainsFunc(s.Gates, func(g analysis.Gate) bool { return !g.Pass }) {
		return ""
	}
	var names []string
	for _, m := range measures {
		checks := s.ChecksAffecting(m.Full(), m.Of(o).Value, e)
		if !slices.ContainsFunc(checks, func(g *analysis.Gate) bool { return !g.Pass }) {
			names = append(names, m.Full())
		}
	}
	return strings.Join(names, nameSeparator)
}

func (o *Observation) valid(m Measure) bool {
	return o.Valid || slices.Contains(strings.Split(o.ValidMetrics, nameSeparator), m.Full())
}

// trusted reports whether the observation's value of a metric counts as evidence.
func (o *Observation) trusted(m Measure) bool { return analysis.Stands(o.valid(m), o.Verdict) }

// usedFor returns the observations that are included in a metric.
func (g *Group) usedFor(m Measure) []Observation {
	effective := slices.DeleteFunc(slices.Clone(g.Observations), func(o Observation) bool { return !o.Bit })
	usable := slices.DeleteFunc(slices.Clone(effective), func(o Observation) bool {
		return !analysis.Stands(o.Valid || o.ValidMetrics != "", o.Verdict)
	})
	trusted := slices.DeleteFunc(slices.Clone(usable), func(o Observation) bool { return !o.trusted(m) })
	if len(trusted) == 0 {
		return effective
	}
	median, highest := m.medianAndMax(trusted)
	if medianOfAll, highestOfAll := m.medianAndMax(usable); flaws.Exceeds(medianOfAll, median) || flaws.Exceeds(highestOfAll, highest) {
		return usable
	}
	return trusted
}

func (m Measure) medianAndMax(all []Observation) (median, highest float64) {
	var values []float64
	for i := range all {
		if x := m.Of(&all[i]).Value; !math.IsNaN(x) {
			values = append(values, x)
			highest = max(highest, x)
		}
	}
	return stats.Median(values), highest
}
