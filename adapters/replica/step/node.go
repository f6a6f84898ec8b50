package step

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"nines/adapters/disk"
	"nines/adapters/replica"
	"nines/bench"
	"nines/internal/eventloop"
)

// An Option adapts [Open] to a system.
type Option func(*options)

type options struct {
	serves   func(*replica.Call) bool
	lost     error
	tick     time.Duration
	transfer func(to int) any
}

// Serves selects the calls that followers also accept, such as reads served from local state.
func Serves(which func(*replica.Call) bool) Option {
	return func(o *options) { o.serves = which }
}

// errStopped completes the calls of a sharded system whose node has stopped.
var errStopped = errors.New("the node has stopped: the outcome is unknown")

// Partitioned disables the retry of calls that are pending when their node stops. In a sharded system, a
// retry would be a second transaction.
func Partitioned() Option {
	return func(o *options) { o.lost = errStopped }
}

// Tick sets the duration of a machine's tick, and thus the resolution of its timeouts. It may be very
// short, because a machine is not stepped at every tick, but ten times per heartbeat interval and at
// [Output.Alarm].
func Tick(d time.Duration) Option {
	return func(o *options) { o.tick = d }
}

// Transfers makes nodes implement [replica.Transferrer]. The request function returns the message that
// asks the leader's machine to transfer leadership to the member with index to.
func Transfers(request func(to int) any) Option {
	return func(o *options) { o.transfer = request }
}

// Open returns a function that opens nodes which run machines in real time, or in the virtual time of a
// testing/synctest bubble.
//
// One goroutine owns the machine, and input that arrives during a step is batched into the next. A
// second goroutine writes the log, and records that arrive during an fsync share the next one. If an
// fsync takes no time, the first goroutine writes the log itself. Calls go to a machine that names
// itself as leader; other nodes reject them with a hint. Leader changes are reported as they appear in
// the machine's Status. A disk error stops the node.
//
// When the node stops, unanswered reads are rejected. Other unanswered calls are completed with
// [replica.ErrLost], or as described at [Partitioned].
func Open(machine New, opts ...Option) replica.Open {
	o := options{lost: replica.ErrLost, serves: func(*replica.Call) bool { return false }}
	for _, opt := range opts {
		opt(&o)
	}
	return func(env replica.Env) (replica.Replica, error) {
		n, err := open(env, machine, o)
		switch {
		case err != nil:
			return nil, err
		case o.transfer != nil:
			return transferrer{n}, nil
		}
		return n, nil
	}
}

// pollsPerHeartbeat is how often an idle machine is stepped per heartbeat interval, at most once per
// millisecond. Unless [Tick] is used, a tick is one poll interval.
const pollsPerHeartbeat = 10

// pollIntervalForRange returns a poll interval of a tenth of the range of election timeouts.
func pollIntervalForRange(t replica.Timing) time.Duration {
	const minInterval = 100 * time.Microsecond
	return max((t.ElectionMax-t.Election)/pollsPerHeartbeat, minInterval)
}

// node is the driver that runs one machine: it supplies the input and executes the output.
type node struct {
	env          replica.Env
	opts         options
	self         int
	peer         map[string]int
	tick         time.Duration // duration of the machine's tick
	pollInterval time.Duration // maximum interval between steps

	wake        chan struct{}    // wakes the loop goroutine
	stepTimer   *eventloop.Timer // on an event loop: triggers the next step instead of wake
	stopPolling func()           // on an event loop: stops the periodic steps
	paused      *eventloop.Timer // on an event loop: set while the node waits at a protocol point, and resumes it
	msgs        *replica.Inbox[Message]
	calls       *replica.Inbox[replica.Call]
	saved       atomic.Uint64 // index of a saved snapshot, until the loop takes it
	log         *writer

	leader  atomic.Pointer[string] // from the machine's latest status
	stop    context.Context
	stopNow context.CancelFunc
	running sync.WaitGroup

	statusMu sync.Mutex
	status   bench.Status

	// The remaining fields are owned by the loop goroutine.
	machine Machine
	toSelf  []Message              // messages to self, for the next step
	spare   []Message              // the previous step's buffer, for reuse
	pending map[uint64]pendingCall // by session: calls that the machine has not answered
	saving  bool                   // a snapshot is being saved
	elapsed func() time.Duration   // time since the node was opened, by its clock
	ticks   int                    // ticks already reported to the machine
	alarm   alarm
	out     Output
}

// pendingCall has what is needed to complete a call.
type pendingCall struct {
	attempt uint64
	read    bool
	done    replica.Completer
}

func open(env replica.Env, machine New, o options) (*node, error) {
	n := &node{
		env: env, opts: o,
		self: slices.Index(env.Members, env.ID),
		peer: make(map[string]int),
		tick: o.tick, pollInterval: max(env.Timing.Heartbeat/pollsPerHeartbeat, time.Millisecond),
		wake:    make(chan struct{}, 1),
		pending: make(map[uint64]pendingCall),
	}
	if n.env.Clock == nil {
		n.env.Clock = replica.SystemClock{}
	}
	if n.tick == 0 {
		if env.Timing.ElectionMax > env.Timing.Election {
			n.pollInterval = min(n.pollInterval, pollIntervalForRange(env.Timing))
		}
		n.tick = n.pollInterval
	}
	if n.self < 0 {
		return nil, fmt.Errorf("node %q is not one of the members %v", env.ID, env.Members)
	}
	for i, name := range env.Members {
		n.peer[name] = i
	}
	n.msgs, n.calls = replica.NewInbox[Message](n.wake), replica.NewInbox[replica.Call](n.wake)
	var err error
	if n.machine, err = n.recoverMachine(machine); err != nil {
		return nil, err
	}
	n.stop, n.stopNow = context.WithCancel(context.Background())
	n.log = newWriter(env.Disk, n.deliver)
	n.leader.Store(new(string))
	n.publish()
	env.Link.Handle(n.receive)
	if env.Agenda != nil {
		n.startOnLoop(env.Agenda)
		return n, nil
	}
	clock, began := n.env.Clock, n.env.Clock.Now()
	n.elapsed, n.alarm.newTicker = func() time.Duration { return clock.Now().Sub(began) }, clock.NewTicker
	n.running.Go(n.run)
	n.running.Go(n.write)
	return n, nil
}

// recoverMachine creates the machine and recovers it from the disk.
func (n *node) recoverMachine(machine New) (Machine, error) {
	m, err := machine(Config{
		Self: n.self, Members: n.env.Members, Rand: n.env.Rand,
		HeartbeatTicks:   max(1, int(n.env.Timing.Heartbeat/n.tick)),
		ElectionTicks:    max(2, int(n.env.Timing.Election/n.tick)),
		ElectionMaxTicks: int(n.env.Timing.ElectionMax / n.tick),
		Tick:             n.tick,
		Batch:            n.env.Batch,
		Meter:            n.env.Meter,
	})
	if err != nil {
		return nil, err
	}
	var s Stable
	if s.Index, s.Snapshot, err = n.env.Disk.Snapshot(); err != nil {
		return nil, fmt.Errorf("load the snapshot: %w", err)
	}
	err = n.env.Disk.Replay(func(r disk.Record) error {
		s.Records = append(s.Records, r)
		return nil
	})
	if err != nil {
		return nil, fmt.Errorf("replay the log: %w", err)
	}
	if err := m.Recover(s); err != nil {
		return nil, fmt.Errorf("recover from snapshot %d and %d records: %w", s.Index, len(s.Records), err)
	}
	return m, nil
}

// Submit implements [replica.Replica].
func (n *node) Submit(c replica.Call) error {
	if n.stop.Err() != nil {
		return n.downError()
	}
	if leader := *n.leader.Load(); leader != n.env.ID {
		if copied := c; !n.opts.serves(&copied) { // pass a copy, or c would escape to the heap on the leader too
			return &bench.NotLeaderError{Leader: leader}
		}
	}
	if !n.calls.Put(c) {
		return n.downError()
	}
	n.stepTimer.Trigger()
	return nil
}

func (n *node) downError() error {
	return fmt.Errorf("node %s has stopped: %w", n.env.ID, bench.ErrRejected)
}

// Status implements [replica.Replica].
func (n *node) Status() bench.Status {
	if n.stepTimer != nil {
		return n.machine.Status()
	}
	n.statusMu.Lock()
	defer n.statusMu.Unlock()
	return n.status
}

// Close implements [replica.Replica].
func (n *node) Close() error {
	n.stopNow()
	n.running.Wait()
	n.stopOnLoop()
	return nil
}

// fail stops the node because of err. Close must still be called.
func (n *node) fail(err error) {
	if n.stop.Err() == nil {
		n.env.Events(bench.Event{Kind: bench.EventFailed, Detail: err.Error()})
		n.env.Log.Error("node failed", "node", n.env.ID, "err", err)
	}
	n.stopNow()
	n.stepTimer.Trigger()
}

// receive queues a message from the network.
func (n *node) receive(from string, payload any) {
	if i, ok := n.peer[from]; ok {
		n.msgs.Put(Message{Peer: i, Body: payload})
		n.stepTimer.Trigger()
	}
}

// deliver sends messages from any goroutine.
func (n *node) deliver(ms []Message) {
	for _, m := range ms {
		if m.Peer == n.self {
			n.msgs.Put(m)
			n.stepTimer.Trigger()
			continue
		}
		n.env.Link.Send(n.env.Members[m.Peer], m.Body, m.Size)
	}
}
