package explore

import (
	"slices"
	"time"

	"nines/analysis"
	"nines/bench"
	"nines/bench/run/setup"
	"nines/chaos"
	"nines/results/measure/shard"
)

// shardStall is [stall] for shards that are groups of nodes. Each shard must acknowledge writes, but only while
// all of them can: a system may stop every shard when it has lost one.
func shardStall(in *analysis.Input, timeout time.Duration) (found *Symptom, tested bool) {
	workload := newWorkloadProgress(in)
	for _, c := range stablePeriods(in, timeout) {
		quorum := c.worst.Clique(func(set []string) bool { return c.servesAllShards(in, set) })
		if quorum == nil {
			continue
		}
		for i, s := range in.Facts.Shards {
			sent, acknowledged := probeWritesIn(in, c.to-timeout, c.to, i)
			if sent < enoughWrites {
				continue
			}
			if tested = true; acknowledged == 0 {
				return c.stalled(c.noWrite(" by shard "+s.Name, timeout), quorum), true
			}
		}
		if s := workload.stalledIn(&c, timeout, quorum); s != nil {
			return s, true
		}
	}
	return nil, tested
}

// servesAllShards reports whether these connected, healthy nodes are enough for every shard to accept writes. They
// must include the nodes that are in no shard, such as routers.
func (c *stablePeriod) servesAllShards(in *analysis.Input, set []string) bool {
	f := &in.Facts
	complete := len(set) == len(f.Nodes)
	if complete || !f.Routed && f.Host != setup.Host { // a system file does not say which failures its shards survive
		return complete
	}
	leaders, failovers := 0, 0
	for _, s := range f.Shards {
		members := countIn(set, s.Nodes)
		leads := slices.Contains(set, leaderAt(in, s.Nodes, c.to))
		switch {
		case f.Guarantees.Design.Quorum.Declared() && !hasDeclaredQuorum(f, s.Nodes, set):
			return false
		case 2*members > len(s.Nodes):
		case !f.Guarantees.Design.PrimaryAlone || members == 0:
			return false
		case !leads && c.disturbedEarlier(in, s.Nodes): // a replica that may lack its primary's data does not take over
			return false
		case !leads:
			failovers++
		}
		if leads {
			leaders++
		}
	}
	lacksRouter := slices.ContainsFunc(f.Nodes, func(node string) bool {
		return shard.OfNode(f.Shards, node) < 0 && !slices.Contains(set, node)
	})
	return !lacksRouter && (failovers == 0 || 2*leaders > len(f.Shards))
}

// leaderAt returns the last of some nodes to become a leader before a time, or "".
func leaderAt(in *analysis.Input, among []string, at time.Duration) (leader string) {
	var term uint64
	for _, e := range in.Events {
		if e.Kind == bench.EventLeader && slices.Contains(among, e.Node) && e.At < at && e.Term >= term {
			leader = e.Node
			term = e.Term
		}
	}
	return leader
}

// disturbedEarlier reports whether more than one fault has hit some nodes by the end of the period.
func (c *stablePeriod) disturbedEarlier(in *analysis.Input, nodes []string) bool {
	others := slices.DeleteFunc(slices.Clone(in.Faults), func(f bench.Interval) bool {
		cuts := rolesOf(&f)&chaos.RoleCut != 0 // these also affect nodes that they do not name
		return f.Start >= c.to || !cuts && countIn(nodes, f.Nodes) == 0
	})
	return len(others) > 1
}

// probeWritesIn counts the probe writes that a shard was sent in a period, and those that it acknowledged in it.
func probeWritesIn(in *analysis.Input, from, to time.Duration, index int) (sent, acknowledged int) {
	for i := range in.Samples {
		s := &in.Samples[i]
		if s.Kind != bench.Write || s.Class != bench.Probe || shard.OfProbe(s.Key) != index {
			continue
		}
		if s.Sent >= from && s.Sent < to {
			sent++
		}
		if s.Outcome == bench.OK && s.Done >= from && s.Done < to {
			acknowledged++
		}
	}
	return sent, acknowledged
}
