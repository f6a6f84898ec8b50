package chaos

import "nines/bench"

// A leadership is the leader of a group and its term. node is "" if the group has no leader.
type leadership struct {
	node string
	term uint64
}

// succeeds reports whether another node has been elected since an earlier leadership. A deposed leader that has yet to learn of
// a later term has not. Some systems have no terms.
func (l leadership) succeeds(earlier leadership) bool {
	return l.node != "" && l.node != earlier.node && (l.term > earlier.term || l.term == 0 && earlier.term == 0)
}

// leadersOf returns the leadership of the cluster or of each of its shards, or nil if it has no leaders.
func leadersOf(c bench.Cluster) (all []leadership) {
	in, ok := c.(bench.Inspector)
	if !ok || isLeaderless(c) {
		return nil
	}
	of := func(nodes []string) leadership {
		if i := bench.Leads(in, nodes); i >= 0 {
			return leadership{nodes[i], in.Status(nodes[i]).Term}
		}
		return leadership{}
	}
	for _, g := range shardsOf(c) {
		all = append(all, of(g.names(c.Nodes())))
	}
	if all == nil {
		all = append(all, of(c.Nodes()))
	}
	return all
}

// A leaderlessReporter is a cluster that knows whether any node ever reports a leader.
type leaderlessReporter interface {
	Leaderless() bool
}

func isLeaderless(c bench.Cluster) bool {
	l, ok := c.(leaderlessReporter)
	return ok && l.Leaderless()
}

func leaderNames(c bench.Cluster) (names []string) {
	for _, l := range leadersOf(c) {
		if l.node != "" {
			names = append(names, l.node)
		}
	}
	return names
}

// hasNewLeader reports whether some group has another leader than before.
func hasNewLeader(c bench.Cluster, before []leadership) bool {
	for i, now := range leadersOf(c) {
		if i < len(before) && now.succeeds(before[i]) {
			return true
		}
	}
	return false
}
