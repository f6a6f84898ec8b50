package project

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"nines/analysis"
	"nines/analysis/episodes"
	"nines/internal/base/humanize"
	"nines/internal/base/quorum"
	"nines/internal/measurement/faulteffect"
	"nines/internal/measurement/outage"
	"nines/results"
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
			out = append(out, System{Name: name, Nodes: g.Nodes, Quorum: g.Nodes > 1, Modelled: g.Virtual})
		}
		s := &out[at]
		for j := range g.Observations {
			o := &g.Observations[j]
			s.layout = o.Layout
			s.Rule = new(publishedRule(g, o))
			s.unreplicated = s.unreplicated || showsUnreplicated(o, *s.Rule)
			e := published(g, o, which)
			if why := whyLeftOut(o, &e, which); why != "" {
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

// publishedRule returns the quorum of an observation. A file that records no effects is from a release that
// recorded no quorums either.
func publishedRule(g *episodes.Group, o *episodes.Observation) quorum.Rule {
	if o.Quorum.Declared() || o.Effect != nil {
		return o.Quorum
	}
	if o.Layout != nil && o.Layout.PrimaryAlone {
		return quorum.Of(1)
	}
	return results.UndeclaredQuorum(g.Adapter, nil)
}

// showsUnreplicated reports whether an observation is of a system in which each node is a shard. In the releases
// that recorded no effects, only such a system needed all nodes.
func showsUnreplicated(o *episodes.Observation, r quorum.Rule) bool {
	if o.Layout != nil || r != quorum.All() {
		return false
	}
	return o.Effect == nil || slices.ContainsFunc(o.Effect.Groups, func(g faulteffect.Group) bool { return len(g.Nodes) == 1 })
}

// validIn reports whether no failed validity check could have changed a metric of the observation.
func validIn(o *episodes.Observation, metric string) bool {
	return o.Valid || slices.Contains(strings.Split(o.ValidMetrics, "; "), metric)
}

// whyLeftOut returns the reason to exclude an episode, or "". A valid trial has no verdict if its service
// never came back, and the outage that did not end then counts.
func whyLeftOut(o *episodes.Observation, e *Episode, which Outage) string {
	valid := validIn(o, which.metric())
	stuck := valid && o.Verdict == analysis.VerdictUnknown && e.Censored
	switch {
	case !analysis.Stands(valid, o.Verdict) && !stuck:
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
	moreLost := o.LostWrites.Censored || !validIn(o, lostWritesMetric)
	e := Episode{
		Fault: g.Fault, Duration: float64(g.For) / 1000, Outage: inSeconds(analysis.MS(all.Value)), Censored: all.Censored,
		Later: inSeconds(analysis.MS(all.Value - first)), Again: inSeconds(analysis.MS(max(0, all.Value-first-again))),
		Gone:   goneOf(o.LostWrites.Value-float64(o.LostWorkloadWrites), moreLost, o.Resolution, senders),
		hidden: inSeconds(o.Unobserved), effect: o.Effect,
	}
	if !(e.Duration > 0) {
		e.Duration = math.NaN()
	}
	return e
}
