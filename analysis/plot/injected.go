package plot

import (
	"fmt"

	"nines/analysis"
	"nines/analysis/internal/metric"
	"nines/analysis/internal/view"
	"nines/internal/humanize"
)

// An injectedSystem is a system with its injections of one step.
type injectedSystem struct {
	System   // has the mark of its downtime
	in       view.Injections
	episodes []metric.Episode // those that the tables use
	na       string           // why there are none
}

// injectedSystems returns the systems that a step applies to.
func injectedSystems(systems []System, step Step) (all []injectedSystem) {
	for _, s := range systems {
		if s.elsewhere(step) {
			continue
		}
		x := injectedSystem{System: s, in: s.model().Select(step.Is)}
		switch used, status := x.in.Used(); {
		case x.in.Unsupported != "":
			x.na = "n/a: " + sanitize(x.in.Unsupported)
		case !x.in.Scheduled():
			x.na = "not injected"
		case len(used) == 0:
			x.na = "no injection took effect"
		default:
			x.System, x.episodes = s.marked(status), used
		}
		all = append(all, x)
	}
	return all
}

// elsewhere reports whether the step does not apply to the system, because the system is a matrix cell
// with a different fault at the step's position.
func (s System) elsewhere(step Step) bool {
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

// outagesOf returns the value of a metric of full outages. Its detection threshold is that of the downtime.
func outagesOf(in view.Injections, id metric.ID) view.Value {
	v := in.Value(id.Metric())
	v.Floor = max(v.Floor, in.Value(metric.Downtime.Metric()).Floor)
	return v
}

// outageText formats the median and, for several episodes, the range: 1.30 s (n = 3: 1.10 s to ≥ 4.00 s).
func outageText(v view.Value) string {
	longest, threshold := v.Max(), max(v.Floor, v.Under())
	switch undetected := longest.Estimate == 0 && !longest.Censored; {
	case !v.Present():
		return "not measured"
	case undetected && threshold > 0:
		return "under " + formatMS(humanize.RoundUp(threshold, 3))
	case undetected:
		return "none"
	}
	text := boundedTime(v)
	if v.Estimate == 0 && !v.Censored {
		text = "none"
	}
	if n := len(v.Samples); n > 1 {
		text += fmt.Sprintf(" (n = %d: %s to %s)", n, Time(analysis.MS(v.Samples[0].Estimate)), boundedTime(longest))
	}
	return text
}

func boundedTime(v view.Value) string {
	if v.Censored {
		return "≥ " + Time(analysis.MS(v.Estimate))
	}
	return Time(analysis.MS(v.Estimate))
}
