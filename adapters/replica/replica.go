package replica

import (
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"time"

	"nines/adapters/disk"
	"nines/adapters/kv"
	"nines/bench"
)

// Open starts one node. It returns once the node handles messages, which may be before a leader is
// elected. Settings beyond Env are captured by the closure.
type Open func(env Env) (Replica, error)

// Env holds all resources that a node may use. Events, Points, Link.Send and [Call.Complete] never call back into
// the node, so it may hold its lock while it calls them.
type Env struct {
	ID      string
	Members []string // initial members, in a fixed order
	Spares  []string // nodes that may join later, in a fixed order
	// Life is the node's incarnation; see [Member].
	Life uint64
	// Join is true if the node joins, or has joined, a running cluster instead of being an initial
	// member. On its first start it knows only Members, and waits to learn the rest. If Join is false,
	// ID is one of Members.
	Join bool
	Link Port
	Disk *disk.Store
	// Dir is a real directory if the system declares OwnFiles, and otherwise "". It keeps its path and its contents
	// when the node restarts, and is empty in each new Life.
	Dir    string
	Clock  Clock      // nil means package time
	Rand   *rand.Rand // seeded, and private to this node
	Timing Timing
	Batch  Batch
	Events func(bench.Event)           // never blocks; the host sets At and Node
	Points func(Point) <-chan struct{} // nil if no fault waits for a protocol point
	Log    *slog.Logger
	// Trace, if not nil, takes the index of an applied command, and the digest of the state machine before and after it.
	// It never blocks. If all nodes call it, as a [Node] does, a report names the first command in which replicas differ.
	Trace func(index, before, after uint64)
	// Meter takes the work of the node. A [Node] reports the commands that it applies.
	Meter Meter
	// Agenda, if not nil, is the event loop that runs the node, its links and its disk. The node then
	// starts no goroutines and uses the loop's time as its clock. A system must declare that it
	// supports this.
	Agenda *disk.EventLoop
}

// A Point is a failpoint: a moment in a protocol at which a fault can be injected. A node passes it to
// Env.Points before it takes the next action. If the result is nil, the node continues immediately.
// Otherwise it waits until the channel is closed or the node is stopped, possibly by that fault.
type Point struct {
	Name         string // as declared by the system, such as "prepared"
	Txn          uint64 // the transaction's ID, or the term of an election
	Coordinator  string // the coordinator or leader
	Participants []string
}

// A Port is a node's connection to the simulated network. A payload is immutable once sent, because both
// nodes may share a process.
type Port interface {
	// Send never blocks. The message may be lost and, under faults, duplicated or reordered. The size is
	// its length on the wire, in bytes.
	Send(to string, payload any, size int)
	// Handle sets the message handler, which must not block. Messages that arrive before Handle is
	// called are lost.
	Handle(fn func(from string, payload any))
}

// A Clock is a node's view of time, which equals package time unless a clock fault is active. A system
// that uses it for its timers can declare support for clock faults. It may jump backwards, but its
// tickers keep ticking.
type Clock interface {
	Now() time.Time
	// NewTicker is like time.NewTicker: ticks are dropped for a slow receiver.
	NewTicker(d time.Duration) (ticks <-chan time.Time, stop func())
}

// SystemClock is the Clock of package time.
type SystemClock struct{}

// Now implements [Clock].
func (SystemClock) Now() time.Time { return time.Now() }

// NewTicker implements [Clock].
func (SystemClock) NewTicker(d time.Duration) (<-chan time.Time, func()) {
	t := time.NewTicker(d)
	return t.C, t.Stop
}

// ErrLost completes a call whose proposal may or may not take effect, because the node lost its
// leadership or stopped. The session can safely retry the command: it carries the same Seq, and is
// applied at most once.
var ErrLost = errors.New("leadership lost: the outcome is unknown")

// Timing holds the protocol's timeouts, which are the same for every system in a trial.
type Timing struct {
	Heartbeat time.Duration // interval between a leader's heartbeats
	Election  time.Duration // minimum election timeout
	// ElectionMax is the maximum election timeout. Each timeout is drawn from this range. Zero selects
	// the protocol's default, which is up to twice the minimum.
	ElectionMax time.Duration
}

// Validate returns an error if the timing is invalid.
func (t Timing) Validate() error {
	if t.Heartbeat <= 0 || t.Election <= t.Heartbeat {
		return fmt.Errorf("heartbeat %v, election timeout %v: want a heartbeat interval above 0 and a longer election timeout", t.Heartbeat, t.Election)
	}
	if t.ElectionMax != 0 && t.ElectionMax < t.Election {
		return fmt.Errorf("election timeouts from %v to %v: want the minimum first", t.Election, t.ElectionMax)
	}
	return nil
}

// Batch holds the batching and snapshot settings, which are the same for every system in a trial. The
// zero value sets no limits.
type Batch struct {
	MaxBytes      int    // entry bytes per message or log append; 0 for no limit
	MaxEntries    int    // entries per message or log append; 0 for no limit
	SnapshotEvery uint64 // applied entries between snapshots; 0 disables snapshots
	Trailing      uint64 // entries kept before a snapshot, for slow followers
}

// Full reports whether a message that holds count entries has no room for the next, where bytes is its
// size including that entry.
func (b Batch) Full(count, bytes int) bool {
	return count > 0 && (b.MaxEntries > 0 && count >= b.MaxEntries || b.MaxBytes > 0 && bytes > b.MaxBytes)
}

// Fit returns how many of the entries fit in one message. It is at least one, unless entries is empty.
func (b Batch) Fit(entries [][]byte) int {
	bytes := 0
	for k, e := range entries {
		bytes += len(e)
		if b.Full(k, bytes) {
			return k
		}
	}
	return len(entries)
}

// Buffer returns an empty buffer for encoding the commands of the calls, each after a header of the given
// size. It has room for those that fit in one message, and for the first that does not.
func (b Batch) Buffer(calls []Call, header int) []byte {
	bytes := 0
	for k := range calls {
		if c := &calls[k]; c.Op.Kind != bench.Read {
			bytes += header + c.Command().Len()
		}
		if b.Full(k, bytes) {
			break
		}
	}
	return make([]byte, 0, bytes)
}

// A Call is one attempt at one operation. It is a value, so a replica may keep it after its session has
// moved on.
type Call struct {
	Session uint64
	Seq     uint64 // numbers the session's commands from 1; the same for every attempt
	Attempt uint64 // distinguishes the completions of different attempts
	Op      bench.Op
	Done    Completer
}

// Command returns the call as a state machine command. It must not be used for a Read.
func (c *Call) Command() *kv.Command {
	return &kv.Command{
		Session: c.Session, Seq: c.Seq,
		Kind: c.Op.Kind, Key: c.Op.Key, Arg: c.Op.Arg, Expect: c.Op.Expect, Size: c.Op.Size, Txn: c.Op.Txn,
	}
}

// Complete answers the call.
func (c *Call) Complete(r bench.Reply, err error) { c.Done.Complete(c.Attempt, r, err) }

// A Completer receives the result of an attempt. It never blocks, and ignores attempts that are no
// longer awaited.
type Completer interface {
	Complete(attempt uint64, r bench.Reply, err error)
}

// A Replica is one running node of a protocol. Its calls do not block, so that they can be retried while they are in flight.
type Replica interface {
	// Submit starts a call. Its transaction, if any, is valid (see [kv.ValidateTxn]). If Submit returns
	// an error, the call had no effect and is not completed; a node that is not the leader returns a
	// *bench.NotLeaderError. Otherwise the call is completed exactly once, unless the protocol silently
	// drops its proposal. If the node loses its leadership or stops, the error wraps ErrLost.
	Submit(c Call) error
	// Status is called ten times per second during a trial with faults, and must not wait for the disk or the network.
	Status() bench.Status
	// Close stops the node immediately, like a crash, and waits for its goroutines. It does not fsync
	// pending writes.
	Close() error
}
