package record

import (
	"cmp"
	"slices"
	"sort"
	"time"

	"nines/bench"
	"nines/results"
	"nines/results/measure/shard"
)

// LeaderBefore returns the last leader event of the highest term before the given time.
func (l *Leadership) LeaderBefore(before time.Duration) (last bench.Event) {
	for _, e := range l.Events {
		if e.Kind == bench.EventLeader && e.At < before && (last.Kind == "" || e.Term > last.Term || e.Term == last.Term && e.At >= last.At) {
			last = e
		}
	}
	return last
}

// leaderStartTimes returns when each new highest term got its leader, up to the end of the measured
// period. It returns nil if there are no leader events. A follower's event proves that its term had a
// leader, even if polling never saw that leader.
func leaderStartTimes(events []bench.Event, end time.Duration) (out []time.Duration) {
	term, leader := uint64(0), ""
	for _, e := range events {
		if e.Kind != bench.EventLeader && e.Kind != bench.EventFollows || e.At >= end {
			continue
		}
		// A polled server may change its leader within a term: Patroni overwrites the lock that the term is taken from.
		if e.Term > term || out == nil || e.Term == term && e.Within > 0 && e.Kind == bench.EventLeader && leader != "" && leader != e.Node {
			out, leader = append(out, e.At), namedLeader(e)
		}
		term = max(term, e.Term)
	}
	return out
}

// LeaderChanges counts the elections in [from, to), not counting the first leader of each shard. It returns
// nil if there are no leader events.
func (t *Trial) LeaderChanges(from, to time.Duration) *int {
	var total *int
	for _, l := range t.Leaders {
		if l.starts == nil {
			continue
		}
		if total == nil {
			total = new(0)
		}
		*total += CountBetween(l.Changes(), from, to)
	}
	return total
}

// NewLeaders counts the elections in [from, to) that gave a shard another leader than it had. It is nil if
// [Trial.LeaderChanges] is.
func (t *Trial) NewLeaders(from, to time.Duration) *int {
	if t.LeaderChanges(from, to) == nil {
		return nil
	}
	total := 0
	for _, l := range t.Leaders {
		for i := 1; i < len(l.Terms); i++ {
			if term := l.Terms[i]; from <= term.From && term.From < min(to, t.End) && term.Node != l.Terms[i-1].Node {
				total++
			}
		}
	}
	return &total
}

// Changes returns when each leader after the first took over.
func (l *Leadership) Changes() []time.Duration { return l.starts[min(1, len(l.starts)):] }

// mergeLateTerms corrects the terms of polled leader events. A server may report that it is the leader
// before it has applied an entry of its term, and report the new term only later. That would look like a
// second election. If another node was the leader in between, the two events really are two terms.
func mergeLateTerms(events []bench.Event, shards []results.Shard) []bench.Event {
	var out []bench.Event
	last := map[string]int{} // index in out of each node's last event
	for _, e := range events {
		i, told := last[e.Node]
		if told && e.Within > 0 && e.Kind == bench.EventLeader && out[i].Kind == e.Kind && e.Term > out[i].Term &&
			!slices.ContainsFunc(out[i:], func(o bench.Event) bool {
				return o.Term > out[i].Term && namedLeader(o) != "" && namedLeader(o) != e.Node &&
					shard.OfNode(shards, o.Node) == shard.OfNode(shards, e.Node)
			}) {
			out[i].Term = e.Term
			continue
		}
		last[e.Node] = len(out)
		out = append(out, e)
	}
	return out
}

// namedLeader returns the leader that an event names, or "".
func namedLeader(e bench.Event) string { return bench.Role{}.After(e).Leader }

// A LeaderTerm is a leader and its term, with the time at which a node first reported them.
type LeaderTerm struct {
	Node string
	Term uint64
	From time.Duration
}

// Leadership records the leaders of a cluster or of one shard over time, and the role that each node reported.
type Leadership struct {
	Nodes  []string
	Events []bench.Event           // those of Nodes
	Terms  []LeaderTerm            // in order; empty if the system has no single leader
	roles  map[string][]roleChange // by node, in order
	starts []time.Duration         // when each leader took over; nil without leader events
}

type roleChange struct {
	at time.Duration
	bench.Role
}

func (t *Trial) newLeadership(nodes []string, events []bench.Event) *Leadership {
	l := &Leadership{Nodes: nodes, Events: events, roles: map[string][]roleChange{}}
	if t.Facts.Guarantees.Leaderless {
		return l
	}
	events = slices.SortedStableFunc(slices.Values(events), func(a, b bench.Event) int { return cmp.Compare(a.At, b.At) })
	l.starts = leaderStartTimes(events, t.End)
	for _, e := range events {
		before := l.RoleAt(e.Node, e.At)
		role := before.After(e)
		if role == before {
			continue
		}
		l.roles[e.Node] = append(l.roles[e.Node], roleChange{e.At, role})
		last := l.LeaderAt(e.At)
		// A node may report a new leader just before it reports the new term.
		if role.Leader != "" && (last.Node == "" || role.Term > last.Term || role.Term == last.Term && role.Leads && role.Leader != last.Node) {
			l.Terms = append(l.Terms, LeaderTerm{role.Leader, role.Term, e.At})
		}
	}
	return l
}

// RoleAt returns what a node last reported about itself.
func (l *Leadership) RoleAt(node string, at time.Duration) bench.Role {
	changes := l.roles[node]
	if i := sort.Search(len(changes), func(i int) bool { return changes[i].at > at }); i > 0 {
		return changes[i-1].Role
	}
	return bench.Role{}
}

// LeaderAt returns the newest leader that any node had reported, or the zero value.
func (l *Leadership) LeaderAt(at time.Duration) LeaderTerm {
	if i := sort.Search(len(l.Terms), func(i int) bool { return l.Terms[i].From > at }); i > 0 {
		return l.Terms[i-1]
	}
	return LeaderTerm{}
}

// FailedOver reports whether any two nodes were ever named as the leader of one shard.
func (t *Trial) FailedOver() bool { return slices.ContainsFunc(t.Leaders, (*Leadership).failedOver) }

func (l *Leadership) failedOver() bool {
	for _, changes := range l.roles {
		if slices.ContainsFunc(changes, func(c roleChange) bool { return c.Leader != "" && c.Leader != l.Terms[0].Node }) {
			return true
		}
	}
	return false
}

// DeposedBy returns the leader that a fault replaced: the node that was leader when the fault began, if
// another took over before the fault ended or the next one began. It returns "" if there is none.
func (l *Leadership) DeposedBy(f *Span) string {
	old := l.LeaderAt(f.Start).Node
	if old != "" && l.Replaced(old, f.Start, max(f.End, f.Limit)) {
		return old
	}
	return ""
}

// Replaced reports whether a node other than leader became the leader in (from, to].
func (l *Leadership) Replaced(leader string, from, to time.Duration) bool {
	return slices.ContainsFunc(l.Terms, func(n LeaderTerm) bool { return n.Node != leader && n.From > from && n.From <= to })
}
