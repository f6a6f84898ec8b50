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

// RestartTime is the time from starting a stopped node until it responds to a probe. Each restart is a sample.
func (s *System) RestartTime() Value {
	m := metric.FaultyNodeDowntime.Metric()
	m.Missing = metric.NotObserved
	var all []Observation
	for _, e := range s.episodes() {
		for _, n := range e.ByNode {
			gap := n.Inject.Gap
			took := gap.Start + gap.Length - e.HealFrom
			cameBack := !gap.Censored && took > 0
			if e.Observed.Bit && cameBack && stoppedBy(e, n.Node) {
				all = append(all, Observe(m, metric.Of(took), e.Trial, e.Episode))
			}
		}
	}
	return aggregate(m, all)
}
