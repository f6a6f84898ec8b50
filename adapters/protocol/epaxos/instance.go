package epaxos

import (
	"maps"
	"slices"

	"nines/adapters/replica/step"
)

// An id names an instance.
type id struct {
	row   int    // its initial coordinator
	index uint64 // from 1
}

// deps is a dependency set. It has an index for each row, and stands for all conflicting commands of that row up to the
// index. It is immutable, because messages share it.
type deps []uint64

func (d deps) has(i id) bool { return i.index <= d[i.row] }

func (d deps) union(other deps) deps {
	if slices.Equal(d, other) {
		return d
	}
	both := make(deps, len(d))
	for r := range both {
		both[r] = max(d[r], other[r])
	}
	return both
}

// noop reports whether d is the value of an instance that has no effect. An instance can decide only the command of its
// initial coordinator or a no-op, so its dependencies identify its value.
func (d deps) noop() bool { return d == nil }

type phase uint8

const (
	initial phase = iota
	preAccepted
	accepted
	committed
)

// vote is the durable state of an instance, apart from its command. The comments have the paper's names.
type vote struct {
	phase      phase
	promised   step.Ballot // bal; the initial coordinator owns ballot 0
	acceptedIn step.Ballot // abal
	deps       deps        // dep
	proposed   deps        // initDep, or nil if it is unknown
}

// An instance is what a node knows about the consensus on one command.
type instance struct {
	id
	vote
	vertex
	command  *command // nil if it is unknown; it stays if the value becomes a no-op
	logged   bool     // the command is in the log
	executed bool
	// backed means that so many nodes pre-accepted the proposed dependencies that the others are no fast quorum.
	backed bool

	activeAt int  // tick of the last sign that some node coordinates it
	decision gate // opens when it is committed

	attempt *attempt   // set while this node coordinates it
	request *request   // set while a client of this node waits for it
	held    []*request // to be proposed when it has been executed
}

// owner returns the coordinator of the highest known ballot.
func (in *instance) owner() int {
	if in.promised == 0 {
		return in.row
	}
	return in.promised.Node()
}

func (in *instance) payload() []byte {
	if in.command == nil {
		return nil
	}
	return in.command.payload
}

// A row holds the instances of one initial coordinator.
type row struct {
	instances map[uint64]*instance

	// Each of these prefixes includes the one before it.
	dropped  uint64 // only the snapshot has them
	executed uint64
	decided  uint64
	complete uint64 // each is committed, or its command is known
	top      uint64 // they are known to exist

	lastCommitted uint64
	// floor is part of every new dependency set. It covers the commands that this node may have voted for and forgotten,
	// which is why a no-op conflicts with everything in the paper.
	floor uint64
	gaps  map[uint64]*gate // each opens when complete reaches its index
}

// above returns the instances after an index, in order.
func (r *row) above(index uint64) []*instance {
	var indexes []uint64
	for i := range r.instances {
		if i > index {
			indexes = append(indexes, i)
		}
	}
	slices.Sort(indexes)
	found := make([]*instance, len(indexes))
	for k, i := range indexes {
		found[k] = r.instances[i]
	}
	return found
}

// drop forgets the instances up to an index.
func (r *row) drop(index uint64) {
	r.dropped = max(r.dropped, index)
	maps.DeleteFunc(r.instances, func(i uint64, _ *instance) bool { return i <= index })
}

// undecided returns the first indexes up to last that are not committed.
func (r *row) undecided(last uint64) (indexes []uint64) {
	for i := r.decided + 1; i <= last && len(indexes) < maxRequests; i++ {
		if in := r.instances[i]; in == nil || in.phase != committed {
			indexes = append(indexes, i)
		}
	}
	return indexes
}

// instance returns an instance, which it creates if necessary, or nil if it was dropped.
func (n *node) instance(i id) *instance {
	r := &n.rows[i.row]
	in := r.instances[i.index]
	if in == nil && i.index > r.dropped {
		in = &instance{id: i, activeAt: n.now}
		r.instances[i.index] = in
		r.top = max(r.top, i.index)
	}
	return in
}

// advance extends the prefixes of a row.
func (n *node) advance(r *row) {
	for r.complete < r.top {
		if in := r.instances[r.complete+1]; in == nil || in.command == nil && in.phase != committed {
			break
		}
		r.complete++
		n.closeGap(r, r.complete)
	}
	for r.decided < r.complete && r.instances[r.decided+1].phase == committed {
		r.decided++
	}
	for r.executed < r.decided {
		in := r.instances[r.executed+1]
		if !in.executed {
			break
		}
		r.executed++
		if in.deps.noop() {
			r.floor = max(r.floor, in.index)
		}
	}
}

func (n *node) closeGap(r *row, index uint64) {
	if g := r.gaps[index]; g != nil {
		n.graph.open(g)
		delete(r.gaps, index)
	}
}
