package plot

import (
	"fmt"
	"math"

	"nines/analysis"
	"nines/analysis/internal/downtime"
	"nines/analysis/internal/metric"
	"nines/analysis/internal/view"
	"nines/internal/base/humanize"
)

// An Occurrence is one episode together with the trial that it belongs to.
type Occurrence struct {
	Trial   *analysis.Summary
	Episode *analysis.Episode
}

// Occurrences returns the episodes of a step that the tables use for the system's downtime, in order. If there
// are none, it returns the episodes that the system does not support.
func (s System) Occurrences(step Step) []Occurrence {
	_, all := s.under(step)
	return all
}

// under returns [System.Occurrences], and the system with their mark.
func (s System) under(step Step) (System, []Occurrence) {
	var out []Occurrence
	used, status := s.model().Select(step.Is).Used()
	for _, e := range used {
		out = append(out, Occurrence{e.Trial, e.Episode})
	}
	if len(out) > 0 {
		return s.marked(status), out
	}
	for _, t := range s.Trials {
		for i := range t.Episodes {
			if e := &t.Episodes[i]; step.Is(e) && e.NA != "" {
				out = append(out, Occurrence{t, e})
			}
		}
	}
	return s, out
}

// Without returns the reason why a system has no occurrence of a step: "invalid" if the fault was
// injected but no injection can be trusted, and otherwise "n/a".
func (s System) Without(step Step) string {
	for _, t := range s.Trials {
		for i := range t.Episodes {
			if e := &t.Episodes[i]; step.Is(e) && e.NA == "" {
				return "invalid"
			}
		}
	}
	return "n/a"
}

// Elsewhere reports whether the step does not apply to the system, because the system is a matrix cell
// with a different fault at the step's position.
func (s System) Elsewhere(step Step) bool {
	another := false
	for _, t := range s.Trials {
		for i := range t.Episodes {
			e := &t.Episodes[i]
			if step.Is(e) {
				return false
			}
			another = another || e.Step == step.Index
		}
	}
	return another
}

// A Spread summarises the length of an outage over several episodes. Lengths are in ms, and 0 means that
// no outage was detected.
type Spread struct {
	Values     []float64 // ascending
	Median     float64
	Censored   bool // the median is a lower bound
	Resolution float64
	Threshold  float64 // shorter outages cannot be detected; 0 if unknown
}

// A Side selects one phase of an episode: after its injection, or after its healing.
type Side func(*analysis.Episode) downtime.Window

// OnInject is the [Side] that selects the time between injection and healing.
func OnInject(e *analysis.Episode) downtime.Window { return e.Inject }

// OnHeal is the [Side] that selects the time after healing began.
func OnHeal(e *analysis.Episode) downtime.Window { return e.Heal }

// GapSpread summarises the full outages on one side of the episodes that were injected and measured. A
// censored outage counts with its observed length, so the median is a lower bound if a censored outage
// could raise it.
func GapSpread(all []Occurrence, side Side) Spread {
	return spreadOf(view.LongestOutages(injected(all), side))
}

// spreadOf converts a value of the tables.
func spreadOf(v view.Value) Spread {
	s := Spread{Median: v.Estimate, Censored: v.Censored, Resolution: v.Resolution, Threshold: max(v.Floor, v.Under())}
	for _, x := range v.Samples {
		s.Values = append(s.Values, x.Estimate)
	}
	return s
}

// outageSpread converts the value of a metric of full outages. Its detection threshold is that of the downtime.
func outageSpread(in view.Injections, id metric.ID) (Spread, view.Status) {
	v := in.Value(id.Metric())
	v.Floor = max(v.Floor, in.Value(metric.Downtime.Metric()).Floor)
	return spreadOf(v), v.Validity.Status
}

// Highest returns the longest outage, or 0 if there is none.
func (s Spread) Highest() float64 {
	if len(s.Values) == 0 {
		return 0
	}
	return s.Values[len(s.Values)-1]
}

// Text formats the median and, for several episodes, the range: 1.30 s (n = 3: 1.10 s to 1.42 s).
func (s Spread) Text() string {
	switch {
	case len(s.Values) == 0 || math.IsNaN(s.Median):
		return "not measured"
	case s.Highest() == 0 && s.Threshold > 0:
		return "under " + formatMS(humanize.RoundUp(s.Threshold, 3))
	case s.Highest() == 0:
		return "none"
	}
	text := Time(analysis.MS(s.Median))
	if s.Median == 0 {
		text = "none"
	}
	if s.Censored {
		text = "≥ " + text
	}
	if n := len(s.Values); n > 1 {
		text += fmt.Sprintf(" (n = %d: %s to %s)", n, Time(analysis.MS(s.Values[0])), Time(analysis.MS(s.Values[n-1])))
	}
	return text
}

// TypicalOccurrence returns the episode with the median outage after injection, or the lower of the two
// middle ones. It returns nil if the fault was never injected.
func TypicalOccurrence(all []Occurrence) *Occurrence {
	episodes := injected(all)
	if len(episodes) == 0 {
		return nil
	}
	e := view.TypicalEpisode(episodes)
	return &Occurrence{e.Trial, e.Episode}
}

func injected(all []Occurrence) (episodes []metric.Episode) {
	for _, o := range all {
		if o.Episode.NA == "" {
			episodes = append(episodes, metric.Episode{Episode: o.Episode, Trial: o.Trial})
		}
	}
	return episodes
}
