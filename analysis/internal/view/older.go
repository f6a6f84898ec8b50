package view

import (
	"slices"

	"nines/analysis"
	"nines/analysis/internal/metric"
)

// The summaries of earlier releases record neither the effects of injections nor which elections were necessary.
// If the trial is not analyzed again, the roles of its nodes stand in for both.

// stoppedLeader is the episode's LeaderDown, for a summary of any release.
func stoppedLeader(e metric.Episode) bool {
	if e.LeaderDown || e.Effect != nil {
		return e.LeaderDown
	}
	return slices.ContainsFunc(e.Trial.Roles, func(n analysis.NodeRoles) bool {
		leaderless := e.Trial.Changes == nil
		led := hadRole(n, analysis.RoleLeads, e.Start-1, e.HealFrom) // its term may end in the instant of the injection
		return (leaderless || led) && stoppedBy(e, n.Node)
	})
}

// countUnnecessary is the trial's UnnecessaryElections, for a summary of any release. The trial must have leaders.
func countUnnecessary(t *analysis.Summary) int {
	isCurrent := slices.ContainsFunc(t.Episodes, func(e analysis.Episode) bool { return e.Effect != nil })
	if isCurrent || t.UnnecessaryElections > 0 {
		return t.UnnecessaryElections
	}
	n := *t.Changes
	for i := range t.Episodes {
		e := metric.Episode{Episode: &t.Episodes[i], Trial: t}
		if e.Outcome.Changes != nil && (e.LeaderDown || stoppedAny(e)) {
			n -= *e.Outcome.Changes
		}
	}
	return max(0, n)
}
