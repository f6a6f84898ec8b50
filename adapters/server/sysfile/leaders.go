package sysfile

import (
	"cmp"
	"fmt"
	"slices"
	"sync"
)

// A view is the result of a node's latest leader check.
type view struct {
	leader string // "" if the node named no leader
	term   uint64 // 0 if the check reports no term
	err    error  // why the node named no leader

	unanswered bool // the check failed, so the node may well know a leader
}

// A claim is a node's report that it leads in a term.
type claim struct {
	node string
	term uint64
}

// leaders combines the views of the nodes. If the system reports no terms, each new claim of leadership
// starts one, so that a new leader outranks a deposed one that has not noticed yet. Each shard has a leader and
// terms of its own.
type leaders struct {
	// group returns the nodes that have the same leader as a node. If it is nil, all nodes have. Its result changes
	// when the client finds out that the cluster is sharded.
	group func(node string) []string

	mu     sync.Mutex
	views  map[string]view
	claims []claim
}

// rivalsOf returns a function that reports whether another node competes with this one for leadership.
func (l *leaders) rivalsOf(node string) func(other string) bool {
	if l.group == nil {
		return func(string) bool { return true }
	}
	group := l.group(node)
	return func(other string) bool { return slices.Contains(group, other) }
}

func (l *leaders) record(node string, v view) {
	isRival := l.rivalsOf(node)
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.views == nil {
		l.views = make(map[string]view)
	}
	if v.leader == node {
		v = l.claim(v, isRival)
	}
	l.views[node] = v
}

// claim records that a node reports itself as the leader, and returns its view with the term.
func (l *leaders) claim(v view, isRival func(string) bool) view {
	node := v.leader
	if before := l.views[node]; before.leader == node {
		v.term = cmp.Or(v.term, before.term)
	}
	v.term = cmp.Or(v.term, l.lastTerm(isRival)+1)
	first := slices.IndexFunc(l.claims, func(c claim) bool { return c.term == v.term && isRival(c.node) })
	if first < 0 {
		l.claims = append(l.claims, claim{node, v.term})
	} else if other := l.claims[first].node; other != node { // a server may report its new role before its new term
		return view{err: fmt.Errorf("it claims to lead in term %d, as %s did before: "+
			"term must capture a number that grows with every election", v.term, other)}
	}
	return v
}

// lastTerm returns the highest term in which one of the selected nodes has claimed to lead.
func (l *leaders) lastTerm(selects func(node string) bool) (term uint64) {
	for _, c := range l.claims {
		if selects(c.node) {
			term = max(term, c.term)
		}
	}
	return term
}

// recordTimeout keeps a node's view if its leader check timed out, so that a busy machine does not
// appear to cause elections.
func (l *leaders) recordTimeout(node string, err error) {
	if l.viewOf(node).leader == "" {
		l.record(node, view{err: err})
	}
}

// claimants returns how many nodes report themselves as a leader.
func (l *leaders) claimants() (count int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for node, v := range l.views {
		if v.leader == node {
			count++
		}
	}
	return count
}

func (l *leaders) viewOf(node string) view {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.views[node]
}

// accordingTo returns the leader and its term as a node sees them. With ownRoleOnly, nodes say only
// whether they are the leader themselves, and the others are taken to follow the newest one.
func (l *leaders) accordingTo(node string, ownRoleOnly bool) (leader string, term uint64) {
	isRival := l.rivalsOf(node)
	l.mu.Lock()
	defer l.mu.Unlock()
	v := l.views[node]
	switch {
	case v.leader == "" && ownRoleOnly:
		for name, other := range l.views {
			if other.leader == name && other.term > v.term && isRival(name) {
				v = other
			}
		}
	case v.leader != "" && v.term == 0:
		v.term = l.lastTerm(func(name string) bool { return name == v.leader })
	}
	return v.leader, v.term
}
