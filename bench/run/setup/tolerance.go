package setup

import (
	"slices"

	"nines/chaos"
	"nines/results"
	"nines/results/measure/quorum"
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

// toleratedQuorum returns the quorum that follows from the system's fault tolerance, if it declares that.
func (x *Spec) toleratedQuorum() quorum.Rule {
	switch {
	case x.Ready.Tolerate == nil, x.Settings["endpoints"] != "": // the endpoints may be only some of the voters
		return quorum.Rule{}
	case x.Ready.Guarantees.Partitioned && x.Ready.Shards == nil: // each node is a shard
		return quorum.All()
	}
	t := x.Ready.Tolerate(len(x.Nodes))
	return quorum.Rule{Elect: quorum.Size(t.Elect), Serve: quorum.Size(t.Serve)}
}
