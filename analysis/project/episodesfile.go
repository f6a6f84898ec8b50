package project

import (
	"fmt"
	"math"
	"slices"

	"nines/analysis"
	"nines/analysis/episodes"
	"nines/internal/base/humanize"
	"nines/internal/outage"
)

// Published returns the systems in a run's episodes.json, which is available even if its trials were
// removed. That file does not distinguish reads from writes, or record whether the system had recovered
// before each episode.
func Published(dir string, set episodes.Set, which Outage) []System {
	var out []System
	for i := range set.Groups {
		g := &set.Groups[i]
		name := fmt.Sprintf("%s (%s)", g.System, humanize.Count(g.Nodes, "node"))
		if g.Virtual {
			name += ", modelled"
		}
		at := slices.IndexFunc(out, func(s System) bool { return s.Name == name })
		if at < 0 {
			at = len(out)
			out = append(out, System{Name: name, Nodes: g.Nodes, Quorum: g.Nodes > 2, Modelled: g.Virtual})
		}
		s := &out[at]
		for j := range g.Observations {
			o := &g.Observations[j]
			s.layout = o.Layout
			e := published(g, o, which)
			if why := whyLeftOut(o, &e); why != "" {
				s.exclude(e)
				s.LeftOut = append(s.LeftOut, fmt.Sprintf("%s: %s: %s at %s: %s", dir, o.Trial, g.Fault, Duration(float64(o.At)/1000), why))
				continue
			}
			s.Episodes = append(s.Episodes, e)
			s.Resolution = max(s.Resolution, float64(o.Resolution)/1000)
		}
	}
	return out
}

// whyLeftOut returns the reason to exclude an episode, or "". A valid trial has no verdict if its service
// never came back, and the outage that did not end then counts.
func whyLeftOut(o *episodes.Observation, e *Episode) string {
	stuck := o.Valid && o.Verdict == analysis.VerdictUnknown && e.Censored
	switch {
	case !analysis.Stands(o.Valid, o.Verdict) && !stuck:
		return "its trial is invalid, or did not pass the consistency check"
	case !o.Bit:
		return "the injection had no observable effect"
	case o.Unready:
		return "an earlier fault had not ended when it was injected"
	case math.IsNaN(e.Outage):
		return "outages were not measured: the trial had no probes"
	}
	return ""
}

func published(g *episodes.Group, o *episodes.Observation, which Outage) Episode {
	senders, _ := outage.Schedule{Nodes: g.Nodes, Routed: o.Routed}.Senders()
	all := o.OutSLO
	if which == Gap {
		all = o.Out
	}
	first, again := min(all.Value, o.OnInject.Value), o.OnHeal.Value
	if math.IsNaN(again) { // the effect of healing was not observed
		again = 0
	}
	e := Episode{
		Fault: g.Fault, Duration: float64(g.For) / 1000, Outage: inSeconds(analysis.MS(all.Value)), Censored: all.Censored,
		Later: inSeconds(analysis.MS(all.Value - first)), Again: inSeconds(analysis.MS(max(0, all.Value-first-again))),
		Gone:   goneOf(o.LostWrites.Value-float64(o.LostWorkloadWrites), o.LostWrites.Censored, o.Resolution, senders),
		hidden: inSeconds(o.Unobserved),
	}
	if !(e.Duration > 0) {
		e.Duration = math.NaN()
	}
	return e
}
