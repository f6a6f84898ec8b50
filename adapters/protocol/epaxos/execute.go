package epaxos

import (
	"cmp"
	"slices"
)

// A gate is something that execution waits for.
type gate struct {
	opened  bool
	waiting []*instance
}

// A vertex has the state of Tarjan's algorithm for strongly connected components.
type vertex struct {
	position int   // on the stack, from 1, or 0
	blocked  *gate // a gate that it is known to reach, so that later searches stop here
}

// graph is the state of the search for commands that can be executed.
type graph struct {
	ready     []*instance // committed instances to search from
	stack     []frame
	component []*instance // a buffer
}

type frame struct {
	vertex *vertex
	in     *instance // nil for an entry
}

func (g *graph) open(opened *gate) {
	g.ready = append(g.ready, opened.waiting...)
	*opened = gate{opened: true}
}

// A reach is the result of a search from a vertex.
type reach struct {
	lowest  int   // the lowest stack position that it reaches, or 0
	blocked *gate // the gate that ended the search, or nil
}

// include adds the result for a successor, and reports whether the search can continue.
func (r *reach) include(successor reach) bool {
	if successor.lowest != 0 {
		r.lowest = min(r.lowest, successor.lowest)
	}
	r.blocked = successor.blocked
	return r.blocked == nil
}

// enter pushes a vertex, unless its result is already known.
func (g *graph) enter(v *vertex, in *instance) (r reach, pushed bool) {
	switch {
	case v.blocked != nil && !v.blocked.opened:
		return reach{blocked: v.blocked}, false
	case v.position != 0:
		return reach{lowest: v.position}, false
	}
	g.stack = append(g.stack, frame{v, in})
	*v = vertex{position: len(g.stack)}
	return reach{lowest: v.position}, true
}

// executeReady executes every command whose transitive dependencies are all committed.
func (n *node) executeReady() {
	g := &n.graph
	for r := range n.rows {
		n.advance(&n.rows[r])
	}
	if len(g.ready) == 0 {
		return
	}
	for _, in := range g.ready {
		blocked := n.visit(in).blocked
		if blocked == nil {
			continue
		}
		blocked.waiting = append(blocked.waiting, in)
		for _, f := range g.stack {
			*f.vertex = vertex{blocked: blocked}
		}
		g.stack = slices.Delete(g.stack, 0, len(g.stack))
	}
	g.ready = slices.Delete(g.ready, 0, len(g.ready))
	for r := range n.rows {
		n.advance(&n.rows[r])
	}
}

func (n *node) visit(in *instance) reach {
	switch {
	case in.executed:
		return reach{}
	case in.phase != committed:
		return reach{blocked: &in.decision}
	}
	result, pushed := n.graph.enter(&in.vertex, in)
	if !pushed {
		return result
	}
	if !in.deps.noop() {
		n.env.Meter.Dependencies(len(in.command.meets))
	}
	for r, last := range in.deps {
		if last > n.rows[r].complete { // an unknown command may conflict
			return reach{blocked: n.rows[r].gap(last)}
		}
		for _, l := range in.command.meets {
			if !result.include(n.visitCell(&l[r], last)) {
				return result
			}
		}
	}
	return n.leave(&in.vertex, result)
}

// visitCell visits the commands of a cell up to an index. It starts with the newest, which is likely to be committed
// last, so that a blocked command is woken seldom.
func (n *node) visitCell(c *cell, last uint64) reach {
	count := c.upTo(last)
	if count == 0 {
		return reach{}
	}
	e := c.pending[count-1]
	result, pushed := n.graph.enter(&e.vertex, nil)
	if !pushed || !result.include(n.visit(e.in)) || !result.include(n.visitCell(c, e.in.index-1)) {
		return result
	}
	return n.leave(&e.vertex, result)
}

// leave executes the component of v, if v is its root.
func (n *node) leave(v *vertex, result reach) reach {
	if result.lowest < v.position {
		return result
	}
	g := &n.graph
	first := v.position - 1
	for _, f := range g.stack[first:] {
		f.vertex.position = 0
		if f.in != nil {
			g.component = append(g.component, f.in)
		}
	}
	g.stack = slices.Delete(g.stack, first, len(g.stack))
	slices.SortFunc(g.component, func(a, b *instance) int { return a.compare(b.id) })
	for _, in := range g.component {
		n.execute(in)
	}
	g.component = slices.Delete(g.component, 0, len(g.component))
	return reach{}
}

func (i id) compare(other id) int {
	return cmp.Or(cmp.Compare(i.index, other.index), cmp.Compare(i.row, other.row))
}

// gap returns a gate that opens when the row is complete up to an index.
func (r *row) gap(index uint64) *gate {
	if r.gaps[index] == nil {
		r.gaps[index] = &gate{}
		r.top = max(r.top, index)
	}
	return r.gaps[index]
}

func (n *node) execute(in *instance) {
	defer n.retire(in)
	if in.deps.noop() {
		n.resubmit(in.request)
		return
	}
	for _, l := range in.command.joins {
		l[in.row].executed = max(l[in.row].executed, in.index)
	}
	n.env.Meter.Commands(1)
	if in.command.writes || in.request != nil {
		reply, err := n.store.apply(in.command)
		n.respond(in.request, reply, err)
	}
}

// retire marks an instance whose effect is in the store.
func (n *node) retire(in *instance) {
	in.executed = true
	in.vertex = vertex{}
	in.request = nil
	n.snapshots.since++
	n.requests.queue = append(n.requests.queue, in.held...)
	in.held = nil
	if in.command == nil {
		return
	}
	for _, l := range in.command.joins {
		l[in.row].trim()
	}
	in.command.joins, in.command.meets = nil, nil
}
