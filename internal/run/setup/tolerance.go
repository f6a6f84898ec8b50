package setup

import (
	"slices"

	"nines/chaos"
	"nines/results"
)

// tolerance returns how many failures the system should survive. It is nil unless the trial tests that,
// with faults that select a number of nodes with or without the leader.
func (x *Spec) tolerance() *results.Tolerance {
	explores := slices.ContainsFunc(x.Scenario.Faults, func(s chaos.Step) bool { return chaos.CountsByLeader(s.Fault) })
	if x.Ready.Tolerate == nil || !explores || x.Scenario.Probes.Rate == 0 {
		return nil
	}
	t := x.Ready.Tolerate(len(x.Nodes))
	return &t
}
