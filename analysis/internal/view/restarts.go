package view

import (
	"slices"

	"nines/analysis"
	"nines/analysis/internal/metric"
	"nines/analysis/internal/roles"
)

// hadRole reports whether a node had a role at any time in [from, to].
func hadRole(node analysis.NodeRoles, role roles.NodeRole, from, to analysis.MS) bool {
	return slices.ContainsFunc(node.Spans, func(s analysis.RoleSpan) bool { return s.Role == role && s.From <= to && s.To > from })
}

// stoppedBy reports whether a node was a target of an injection, and was down during it.
func stoppedBy(e metric.Episode, node string) bool {
	return slices.Contains(e.Nodes, node) && slices.ContainsFunc(e.Trial.Roles, func(n analysis.NodeRoles) bool {
		return n.Node == node && hadRole(n, analysis.RoleDown, e.Start, e.HealFrom)
	})
}

func stoppedAny(e metric.Episode) bool {
	return slices.ContainsFunc(e.Nodes, func(node string) bool { return stoppedBy(e, node) })
}

// StoppedNodes reports whether some injection stopped a node.
func (r *Run) StoppedNodes() bool {
	for _, s := range r.Cells {
		if slices.ContainsFunc(s.episodes(), stoppedAny) {
			return true
		}
	}
	return false
}

// LongestLeaderStall is the longest time for which a running leader was isolated.
func (s *System) LongestLeaderStall() (longest analysis.MS) {
	trials, _ := s.Behind(metric.UnnecessaryElections.Metric())
	for _, t := range trials {
		for _, node := range t.Roles {
			for _, cut := range node.Cut {
				runningLeader := hadRole(node, analysis.RoleLeads, cut.From, cut.From) && !hadRole(node, analysis.RoleDown, cut.From, cut.To)
				if runningLeader && !cut.Partly {
					longest = max(longest, cut.To-cut.From)
				}
			}
		}
	}
	return longest
}

// RestartMetric describes [System.RestartTime]. The catalogue cannot have it, because its samples are neither trials nor
// injections.
func RestartMetric() metric.Metric {
	m := metric.FaultyNodeDowntime.Metric()
	m.ID, m.Label, m.Missing = "restart_time_ms", "restart time", metric.NotObserved
	m.Definition = "time from starting a stopped node until it responded to a probe"
	return m
}

// RestartTime is the median over all restarts of a node.
func (s *System) RestartTime() Value {
	m := RestartMetric()
	var all []Observation
	for _, e := range s.episodes() {
		for _, n := range e.ByNode {
			gap := n.Inject.Gap
			took := gap.Start + gap.Length - e.HealFrom
			cameBack := !gap.Censored && took > 0
			if e.Effective() && cameBack && stoppedBy(e, n.Node) {
				all = append(all, Observe(m, metric.Of(took), e.Trial, e.Episode))
			}
		}
	}
	return aggregate(m, all)
}
