// Package roles derives each node's timeline: when it led, followed, was down, was paused, or was cut off from the
// others, and which versions it ran.
package roles

import (
	"cmp"
	"slices"

	"nines/analysis/internal/number"
	"nines/analysis/internal/record"
	"nines/bench"
	"nines/results/measure/nodestate"
	"nines/results/measure/shard"
)

// NodeRoles is the timeline of a node's role over the measured period, from its events and the fault
// log.
type NodeRoles struct {
	Node  string     `json:"node"`
	Spans []RoleSpan `json:"spans"` // contiguous, from the base instant to the end
	// Cut lists, in order, the periods in which faults cut links of the node.
	Cut []RoleCut `json:"cut,omitempty"`
	// Paused lists, in order, the periods in which the node was frozen. Its spans keep the role that it last reported.
	Paused []RoleSpan `json:"paused,omitempty"`
}

// A RoleSpan is a period in which a node's role did not change.
type RoleSpan struct {
	From number.MS `json:"from_ms"`
	To   number.MS `json:"to_ms"`
	Role NodeRole  `json:"role"`
}

// A RoleCut is a period in which a node was isolated: its remaining links, in either direction, did not
// reach a majority of the nodes, counting itself. If Partly is set, the node was not isolated, but its
// link to another such node was cut in at least one direction.
type RoleCut struct {
	From   number.MS `json:"from_ms"`
	To     number.MS `json:"to_ms"`
	Partly bool      `json:"partly,omitempty"`
}

// A NodeRole is the role of a node at some time.
type NodeRole string

// The roles. A node leads if it believes that it is the leader, so two may lead at once.
const (
	RoleLeads    NodeRole = "leads"
	RoleFollows  NodeRole = "follows"
	RoleNoLeader NodeRole = "no leader" // the node is up, but knows no leader
	RoleUp       NodeRole = "up"        // in a leaderless system, or in no shard
	RoleDown     NodeRole = "down"
	RolePaused   NodeRole = "paused" // only in [NodeRoles.Paused]
)

type trial struct{ *record.Trial }

// Of returns each node's timeline, or nil if there were no leaders, role changes, cuts or pauses.
func Of(recorded *record.Trial) []NodeRoles {
	t := &trial{recorded}
	events := slices.Clone(t.Events)
	slices.SortStableFunc(events, func(a, b bench.Event) int { return cmp.Compare(a.At, b.At) })
	var out []NodeRoles
	tells := slices.ContainsFunc(events, isLeaderEvent)
	cuts := t.roleCuts()
	for i, node := range t.Facts.Nodes {
		r := NodeRoles{Node: node, Spans: t.roleSpans(node, events, t.hasLeader(node)), Cut: cuts[i], Paused: t.pauses(i)}
		tells = tells || len(r.Spans) > 1 || len(r.Cut) > 0 || len(r.Paused) > 0
		out = append(out, r)
	}
	if !tells {
		return nil
	}
	return out
}

// pauses returns those of a node within the measured period.
func (t *trial) pauses(node int) (all []RoleSpan) {
	for _, p := range t.States.Periods(node, nodestate.Paused) {
		if from, to := max(p.From, 0), min(p.To, t.End); from < to {
			all = append(all, RoleSpan{From: number.Millis(from), To: number.Millis(to), Role: RolePaused})
		}
	}
	return all
}

func isLeaderEvent(e bench.Event) bool { return e.Kind == bench.EventLeader }

// hasLeader reports whether a node's cluster or shard ever had a leader. A router belongs to no shard.
func (t *trial) hasLeader(node string) bool {
	if !record.HasShardGroups(&t.Facts) {
		return slices.ContainsFunc(t.Events, isLeaderEvent)
	}
	i := shard.OfNode(t.Facts.Shards, node)
	return i >= 0 && slices.ContainsFunc(t.Leaders[i].Events, isLeaderEvent)
}

func (t *trial) roleSpans(node string, events []bench.Event, led bool) []RoleSpan {
	var (
		role  bench.Role
		spans = []RoleSpan{{Role: roleOf(role, led)}}
	)
	for _, e := range events {
		if e.Node != node || e.At >= t.End {
			continue
		}
		role = role.After(e)
		last, is := &spans[len(spans)-1], roleOf(role, led)
		at := max(0, e.At)
		if since := e.At - e.Within; e.Kind == bench.EventFailed && t.Facts.Routed && number.Millis(since) > last.From {
			at = since // its last response, as in the live line
		}
		switch {
		case is == last.Role:
		case number.Millis(at) == last.From: // the previous span is empty
			last.Role = is
			if n := len(spans); n > 1 && spans[n-2].Role == is {
				spans = spans[:n-1]
			}
		default:
			last.To = number.Millis(at)
			spans = append(spans, RoleSpan{From: number.Millis(at), Role: is})
		}
	}
	spans[len(spans)-1].To = number.Millis(t.End)
	return spans
}

func roleOf(r bench.Role, led bool) NodeRole {
	switch {
	case r.Down:
		return RoleDown
	case r.Leads:
		return RoleLeads
	case r.Leader != "":
		return RoleFollows
	case led:
		return RoleNoLeader
	}
	return RoleUp
}
