package nodestate

import (
	"slices"

	"nines/bench"
	"nines/results"
	"nines/results/measure/faultrecord"
	"nines/results/measure/shard"
)

// A Selection says what the nodes of all injections of a fault have in common. It is empty if nothing is known.
type Selection string

// The possible values of [Selection].
const (
	ByName  Selection = "name"  // they are the same nodes
	ByRole  Selection = "role"  // they are as many nodes of a group, and either always or never include its leader
	ByCount Selection = "count" // they are as many nodes of a group
)

func selectionOf(f *results.Facts, v *bench.Interval) Selection {
	all := func(test func(bench.Target) bool) bool {
		other := func(t bench.Target) bool { return t.Name != "rest" && !test(t) }
		return len(v.Targets) > 0 && !slices.ContainsFunc(v.Targets, other)
	}
	switch {
	case v.Picked != "":
		return ""
	case all(faultrecord.IsFixed):
		return ByName
	case all(faultrecord.IsRole):
		return ByRole
	case shard.LayoutOf(f) == nil: // otherwise, the nodes may be in different shards the next time
		return ByCount
	}
	return ""
}

// rolesOf returns the role of each target whose name is not that role.
func rolesOf(f *results.Facts, v *bench.Interval, groups []Group) (roles map[string]string) {
	for _, t := range v.Targets {
		role := ""
		switch {
		case slices.Contains([]string{"leader", "follower", "rest"}, t.Name):
		case len(t.Nodes) == 1:
			role = roleOf(t.Nodes[0], groups)
		case len(t.Nodes) == len(f.Nodes):
			role = "all"
		case len(v.Targets) == 2 && len(v.Nodes) == len(f.Nodes) && len(t.Nodes) == len(f.Nodes)-1:
			role = "rest"
		}
		if role == "" || role == t.Name {
			continue
		}
		if roles == nil {
			roles = map[string]string{}
		}
		roles[t.Name] = role
	}
	return roles
}

// roleOf returns leader, follower, the name of a node that is in no shard, or "" if the leader is unknown.
func roleOf(node string, groups []Group) string {
	for _, g := range groups {
		switch {
		case !slices.Contains(g.Nodes, node):
		case g.Routers:
			return node
		case g.Leader == node:
			return "leader"
		case g.Leader != "":
			return "follower"
		}
	}
	return ""
}
