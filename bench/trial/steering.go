package trial

import (
	"context"
	"slices"
	"strings"
	"sync"

	"nines/bench"
	"nines/chaos"
	"nines/results"
)

// A serverFinder is a cluster in which any node may refuse or ignore requests without a fault, as the
// followers of many Maelstrom nodes do.
type serverFinder interface {
	// Serving returns the nodes that served reads and writes at the start, or nil if all did.
	Serving() []string
	// Server returns the node that is most likely to serve a read or a write: the preferred one, unless
	// its last request failed and that of another node did not.
	Server(write bool, preferred int) int
	// DialAny opens a session that repeats each request, at any node, until it is served or the session's
	// context ends. It is only for the preload and the final reads.
	DialAny(ctx context.Context, node string, session uint64) (bench.Client, error)
}

// steering overrides the load's choice of node. It sends the workload to nodes that serve, and implements
// [chaos.Steerer].
type steering struct {
	finder  serverFinder // nil if all nodes serve
	sharded bool
	extra   *extraRequests // nil unless a fault adds requests

	mu           sync.Mutex
	nodes        []steeredNode
	acknowledged uint64 // writes
	writtenKey   uint64 // the key of the last probe write that was acknowledged; 0 if there is none
}

type steeredNode struct {
	readsOnly int    // the number of active reads-only faults
	reads     uint64 // reads sent so far
	lastWrite uint64 // the ID of the last write that was sent, or 0 if it has been acknowledged
	failing   bool   // the write before it was not acknowledged in time either
}

// newSteering returns nil if the trial needs none.
func (t *trial) newSteering() *steering {
	f := &t.result.Facts
	s := &steering{sharded: f.Guarantees.Partitioned, nodes: make([]steeredNode, len(f.Nodes))}
	s.extra = t.newExtraRequests()
	if f.Serving != nil {
		s.finder = t.cluster.(serverFinder)
	} else if !chaos.NeedsSteerer(t.Faults) {
		return nil
	}
	return s
}

// steerer returns the load for the fault scheduler, or nil if something else chooses the nodes of writes.
func (t *trial) steerer() chaos.Steerer {
	if f := &t.result.Facts; t.steering == nil || t.crew != nil || !results.KindOf(f).LoadChoosesNodes() || strings.Contains(f.Policy, "retry") {
		return nil
	}
	if t.steering.extra != nil {
		return requestingSteerer{t.steering, t.steering.extra}
	}
	return t.steering
}

// A requestingSteerer also carries out the faults that add requests.
type requestingSteerer struct {
	*steering
	*extraRequests
}

// ReadsOnly implements [chaos.Steerer].
func (s *steering) ReadsOnly(nodes []int) (end func() uint64) {
	change := func(by int) (reads uint64) {
		s.mu.Lock()
		defer s.mu.Unlock()
		for _, i := range nodes {
			s.nodes[i].readsOnly += by
			reads += s.nodes[i].reads
		}
		return reads
	}
	before := change(1)
	return func() uint64 { return change(-1) - before }
}

// WriteInFlight implements [chaos.Steerer].
func (s *steering) WriteInFlight() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.ContainsFunc(s.nodes, func(n steeredNode) bool { return n.lastWrite != 0 && !n.failing })
}

// Acknowledged returns the number of writes that have succeeded.
func (s *steering) Acknowledged() uint64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.acknowledged
}

// apply makes the streams of a load follow the steering. The last streams are the probes of the nodes.
func (s *steering) apply(load *bench.Config, probed int) {
	for i := range load.Open {
		o := &load.Open[i]
		if node := i - (len(load.Open) - probed); node >= 0 {
			o.Source = steeredSource{s, o.Source, node}
		} else {
			o.Source, o.Picker = steeredSource{s, o.Source, -1}, s.picker(o.Picker)
		}
	}
	for i := range load.Closed {
		c := &load.Closed[i]
		source, picker := c.Source, c.Picker
		c.Source = func(i int) bench.Source { return steeredSource{s, source(i), -1} }
		c.Picker = func(i int) bench.Picker { return s.picker(picker(i)) }
	}
}

// sent records an operation. The caller holds s.mu.
func (s *steering) sent(op *bench.Op, node int) {
	if n := &s.nodes[node]; bench.OpWrites(op) {
		n.failing, n.lastWrite = n.lastWrite != 0, op.Arg
	} else {
		n.reads++
	}
}

// A steeredSource reports acknowledged writes. If it is the probes of a node that gets only reads, it
// replaces each of them with a read of the key that a probe wrote last.
type steeredSource struct {
	steering *steering
	source   bench.Source
	probed   int // the node, or -1 for the workload
}

// Next implements [bench.Source].
func (p steeredSource) Next(op *bench.Op) bool {
	if ok := p.source.Next(op); !ok || p.probed < 0 {
		return ok
	}
	s := p.steering
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.nodes[p.probed].readsOnly > 0 {
		*op = bench.Op{Kind: bench.Read, Key: op.Key, User: op.User}
		if s.writtenKey != 0 && !s.sharded { // a probe must stay on its shard
			op.Key = s.writtenKey
		}
	}
	s.sent(op, p.probed)
	return true
}

// Observe implements [bench.Observer].
func (p steeredSource) Observe(op *bench.Op, reply bench.Reply) {
	if o, ok := p.source.(bench.Observer); ok {
		o.Observe(op, reply)
	}
	if !bench.OpWrites(op) {
		return
	}
	s := p.steering
	s.mu.Lock()
	defer s.mu.Unlock()
	s.acknowledged++
	if p.probed >= 0 {
		s.writtenKey = op.Key
	}
	for i := range s.nodes {
		if n := &s.nodes[i]; n.lastWrite == op.Arg {
			n.lastWrite = 0
		}
	}
}

func (s *steering) picker(p bench.Picker) bench.Picker {
	steered := steeredPicker{s, p}
	if t, ok := p.(bench.Tracker); ok {
		return steeredTracker{t, steered}
	}
	return steered
}

type steeredPicker struct {
	steering *steering
	picker   bench.Picker
}

// Pick implements [bench.Picker].
func (p steeredPicker) Pick(op *bench.Op) int {
	s, node, write := p.steering, p.picker.Pick(op), bench.OpWrites(op)
	if s.finder != nil {
		node = s.finder.Server(write, node)
	}
	return s.send(op, node)
}

// An addressedPicker keeps its choice even if another node is more likely to serve.
type addressedPicker steeredPicker

// Pick implements [bench.Picker].
func (p addressedPicker) Pick(op *bench.Op) int { return p.steering.send(op, p.picker.Pick(op)) }

// send records an operation and returns its node. A write for a node that gets only reads goes to the next.
func (s *steering) send(op *bench.Op, node int) int {
	if s.extra != nil {
		s.extra.note(op)
	}
	write := bench.OpWrites(op)
	s.mu.Lock()
	defer s.mu.Unlock()
	for tries := len(s.nodes); write && tries > 0 && s.nodes[node].readsOnly > 0; tries-- {
		node = (node + 1) % len(s.nodes)
	}
	s.sent(op, node)
	return node
}

type steeredTracker struct {
	bench.Tracker
	steered steeredPicker
}

// Pick implements [bench.Picker].
func (p steeredTracker) Pick(op *bench.Op) int { return p.steered.Pick(op) }
