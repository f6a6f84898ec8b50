package commit

import (
	"fmt"
	"slices"

	"nines/adapters/disk"
	"nines/adapters/replica"
	"nines/adapters/replica/step"
	"nines/bench"
)

// A Node is the protocol-independent part of one node of an atomic commit system. It implements
// [step.Machine].
type Node struct {
	cfg      step.Config
	protocol Rules
	out      *step.Output // output of the current Step
	now      int          // ticks since the start
	durable  []any        // messages to self, delivered after the next fsync
	fresh    bool         // the current epoch number has not been written to the log yet
	ready    bool         // the epoch is durable, so IDs may be assigned
	// replicated means that the node leads a replicated shard; see [Replica.Lead].
	replicated bool

	// The node's state as a coordinator.
	epoch   uint64 // incremented at every start
	counter uint64 // number of the last transaction in this epoch
	clock   uint64 // Lamport clock
	open    map[uint64]*Open
	opened  []*Open // coordinated transactions, in order; may include closed ones
	toRetry []*Open // transactions that lost a lock conflict and are retried at the next tick
	lows    []uint64

	// The node's state as a participant.
	values   map[uint64][]byte
	locks    locks
	locals   map[ID]*Local
	prepared []*Local // prepared parts, in order; may include finished ones
	waiting  []*Local // parts that wait for locks, in order; may include some that no longer wait
	retry    []*Local // waiters whose lock has been released
	seen     []seen   // finished transactions, indexed by coordinator
	inDoubt  int
	applied  uint64
	digest   uint64

	// The state of the log.
	index         uint64 // index of the last record
	snapshotIndex uint64 // index of the last snapshot
	snapshotting  bool
}

// New returns the machine of a node. It calls protocol to create the node's protocol rules.
func New(cfg step.Config, protocol func(*Node) Rules) *Node {
	n := &Node{
		cfg: cfg, fresh: true,
		open:   make(map[uint64]*Open),
		values: make(map[uint64][]byte),
		locks:  locks{keys: make(map[uint64]*lock)},
		locals: make(map[ID]*Local),
		seen:   make([]seen, len(cfg.Members)),
	}
	n.protocol = protocol(n)
	return n
}

// Config returns the configuration that the node was created with.
func (n *Node) Config() *step.Config { return &n.cfg }

// Epoch returns the node's epoch number, which increases at every start, or 0 until it is durable. Until
// then, the node must send no message that relies on the epoch being unique.
func (n *Node) Epoch() uint64 {
	if !n.ready {
		return 0
	}
	return n.epoch
}

// Now returns the number of ticks since the node started.
func (n *Node) Now() int { return n.now }

// Step implements [step.Machine].
func (n *Node) Step(in step.Input, out *step.Output) {
	n.out = out
	n.announce()
	for i := range in.Messages {
		n.receive(in.Messages[i].Peer, in.Messages[i].Body)
		n.retryAll()
	}
	for i := range in.Calls {
		n.call(in.Calls[i])
	}
	if in.Ticks > 0 {
		n.now += in.Ticks
		n.tick()
		n.retryAll()
	}
	if in.Saved > 0 {
		n.snapshotting = false
		out.Compact = &step.Compact{Index: in.Saved}
	}
	if len(n.durable) > 0 {
		out.After = append(out.After, step.Message{Peer: n.cfg.Self, Body: n.durable})
		n.durable = nil
	}
	n.snapshot()
	n.out = nil
}

// announce logs the new epoch on the first Step, so that it is durable before it is used.
func (n *Node) announce() {
	if n.fresh {
		n.fresh = false
		slices.Sort(n.lows)
		n.protocol.Recovered()
		n.epoch++
		n.Append(recordEpoch, appendUint64(nil, n.epoch))
		n.WhenDurable(announced{})
	}
}

type announced struct{}

func (n *Node) receive(from int, body any) {
	switch m := body.(type) {
	case []any: // messages to self, after an fsync
		for _, b := range m {
			n.receive(from, b)
		}
	case announced:
		n.ready = true
	case onceDurable:
		n.free(m.l, true)
		n.answer(m.l, nil)
	case readConfirmed:
		n.answer(m.l, m.err)
	case *Prepare:
		if len(m.Txn.Participants) == 1 {
			n.Prepare(m)
		} else {
			n.protocol.Message(from, body)
		}
	case done:
		n.done(m)
	default:
		n.protocol.Message(from, body)
	}
}

// retryAll retries the parts whose locks have been released.
func (n *Node) retryAll() {
	for len(n.retry) > 0 {
		ls := n.retry
		n.retry = nil
		for _, l := range ls {
			if l.state == waiting {
				n.admit(l)
			}
		}
	}
}

// Append adds a record to the log. Kinds below [FirstKind] are reserved for the node.
func (n *Node) Append(kind byte, data []byte) {
	n.cfg.Meter.Commands(1)
	n.index++
	n.out.Records = append(n.out.Records, disk.Record{Kind: kind, Index: n.index, Data: data})
}

// WhenDurable requests an fsync, and passes body to [Protocol.Message] once all records appended so far
// are durable.
func (n *Node) WhenDurable(body any) { n.durable = append(n.durable, body) }

// Send sends a message to another node.
func (n *Node) Send(to int, body any, size int) {
	n.out.Post(to, body, size)
}

// SendWhenDurable requests an fsync, and sends a message to another node once all records appended so
// far are durable.
func (n *Node) SendWhenDurable(to int, body any, size int) {
	n.out.PostAfter(to, body, size)
}

// Reached reports that a transaction has reached a protocol point.
func (n *Node) Reached(name string, t *Txn) {
	p := replica.Point{Name: name, Txn: t.Label, Coordinator: n.cfg.Members[t.ID.Node]}
	for _, i := range t.Participants {
		p.Participants = append(p.Participants, n.cfg.Members[i])
	}
	n.out.Points = append(n.out.Points, p)
}

// InDoubt yields the parts that are prepared on this node, in the order of their preparation.
func (n *Node) InDoubt(yield func(*Local) bool) {
	for _, l := range n.prepared {
		if l.state == prepared && !yield(l) {
			return
		}
	}
}

// tick handles timeouts and retries.
func (n *Node) tick() {
	n.waiting = slices.DeleteFunc(n.waiting, func(l *Local) bool {
		if l.state != waiting {
			return true
		}
		if n.now-l.since < n.lockTicks() {
			return false
		}
		n.unlist(l)
		n.refuse(l, errLockTimeout)
		return true
	})
	n.prepared = slices.DeleteFunc(n.prepared, func(l *Local) bool { return l.state != prepared })
	n.opened = slices.DeleteFunc(n.opened, func(o *Open) bool {
		if n.open[o.Txn.ID.Seq] != o {
			return true
		}
		if len(o.Txn.Participants) == 1 && n.now-o.Began >= ownerTimeout*n.cfg.ElectionTicks {
			n.Answer(o, n.ownerTimeoutError(o))
			n.Close(o)
		}
		return false
	})
	n.startRetries()
	n.protocol.Tick()
}

// ownerTimeout is how long a coordinator waits for the result of a single-participant transaction, in
// election timeouts. The wait blocks nothing, so it only has to clean up after lost messages. It is long
// because links may be slower than the election timeout, and clients have timeouts of their own.
const ownerTimeout = 10

// lockTicks returns the lock wait timeout, which is shorter than the coordinator's timeout.
func (n *Node) lockTicks() int { return max(1, n.cfg.ElectionTicks/2) }

func (n *Node) ownerTimeoutError(o *Open) error {
	owner := n.cfg.Members[o.Txn.Participants[0]]
	if o.call.Op.Kind == bench.Read {
		return fmt.Errorf("node %s, which owns the key, did not respond: %w", owner, bench.ErrRejected)
	}
	return fmt.Errorf("node %s, which owns the key, did not respond: the outcome is unknown", owner)
}
