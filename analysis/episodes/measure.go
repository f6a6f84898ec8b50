package episodes

import (
	"slices"
	"strings"
)

// A Measure names and documents one metric of an episode.
type Measure struct {
	Name  string // as in episodes.json, without the unit suffix
	Unit  string // ms, [nines/results.Share] or [nines/results.Whole]
	Doc   string
	Label string // a short heading, without the unit

	index int // index in Figures.all
}

// Of returns the metric's value in one episode.
func (m Measure) Of(o *Observation) Bound { return *o.Figures.all()[m.index] }

// Full returns the name as it appears in episodes.json.
func (m Measure) Full() string {
	if m.Unit == "ms" {
		return m.Name + "_ms"
	}
	return m.Name
}

// Measures lists the metrics of an episode.
func Measures() []Measure { return slices.Clone(measures) }

// FindMeasure looks up a metric by name, with or without its unit suffix.
func FindMeasure(name string) (Measure, bool) {
	for _, m := range measures {
		if strings.TrimSuffix(name, "_ms") == m.Name {
			return m, true
		}
	}
	return Measure{}, false
}
