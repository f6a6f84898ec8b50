// Package step is the framework in which the protocols of nines are written and run.
//
// A [Machine] is one node of a protocol, written as a pure step machine. Its input is messages, calls
// and ticks, and its output is messages, log records and replies. It does no I/O, reads no clock, starts
// no goroutines, and draws random numbers only from the source that it is given. The same input
// therefore gives the same output, and any order of events can be tested.
//
// A driver executes the output. [Open] runs a Machine as a cluster node, in real time or on an event
// loop. Package sim runs a whole cluster in one goroutine, event by event.
//
// This package is an implementation detail of nines.
package step

import (
	"fmt"
	"math/rand/v2"
	"time"

	"nines/adapters/disk"
	"nines/adapters/replica"
	"nines/bench"
)

// A Machine is one node of a protocol. It is used by only one goroutine.
type Machine interface {
	// Recover restores the machine from its node's stable storage. It is called once, before any other
	// method. An error means that the data is corrupt.
	Recover(s Stable) error
	// Step handles all input since the last Step, so that it can batch, and appends the resulting actions to out. The first
	// Step may have no input. The machine must not keep references to out or to the slices of in, but it
	// may keep their elements.
	Step(in Input, out *Output)
	// Status returns the node's status, and is called after every Step. Calls are submitted to a node
	// that names itself as Leader. Calls already queued may arrive after it has stepped down, and the
	// machine must reject them with a [bench.NotLeaderError]. The driver reports changes of Leader, so a
	// machine emits no events for them. A node of a sharded system always names itself as Leader, since
	// it coordinates the calls it receives.
	Status() bench.Status
}

// Config holds the settings that every machine is created with.
type Config struct {
	Self    int      // index into Members
	Members []string // names of all nodes
	Rand    *rand.Rand
	// HeartbeatTicks is the interval between a leader's heartbeats. ElectionTicks is the minimum
	// election timeout.
	HeartbeatTicks, ElectionTicks int
	ElectionMaxTicks              int           // maximum election timeout; 0 means just under twice the minimum
	Tick                          time.Duration // duration of a tick; only for reporting times in events
	Batch                         replica.Batch
	Meter                         replica.Meter
}

// Patience returns a random election timeout, in ticks.
func (c *Config) Patience() int {
	choices := c.ElectionTicks
	if c.ElectionMaxTicks > 0 {
		choices = c.ElectionMaxTicks - c.ElectionTicks + 1
	}
	return c.ElectionTicks + c.Rand.IntN(choices)
}

// New creates a machine. A system's own settings are captured by the closure.
type New func(Config) (Machine, error)

// Stable is a node's persistent state: the latest snapshot, and the log records that were not compacted,
// oldest first.
type Stable struct {
	Index    uint64 // index of the snapshot, or 0 if there is none
	Snapshot []byte
	Records  []disk.Record
}

// Input is what has happened since the last Step. The machine handles messages before calls, and the
// other fields in any order.
type Input struct {
	Ticks    int            // elapsed ticks
	Messages []Message      // in order of arrival
	Calls    []replica.Call // from clients
	Saved    uint64         // index of a snapshot that has become durable, or 0
}

// A Message is sent between nodes, or by a node to itself.
type Message struct {
	Peer int // member index of the receiver in an Output, and of the sender in an Input
	Body any // immutable once sent
	Size int // size on the wire, in bytes
}

// Output is the actions that a machine requests. The driver performs all of them in the order of the
// fields, but may run further Steps during an fsync. Messages that must wait until the records are
// durable belong in After.
//
// When the node stops, the driver completes the calls that the machine has not answered; see [Open]. A
// call with the same session and a higher Attempt replaces the earlier one.
type Output struct {
	// Failed, if not nil, means that the machine cannot continue, for example because its log is
	// inconsistent. The node stops, and the rest of the Output is ignored.
	Failed error
	// Points are the protocol points reached. A fault that waits for one of them is injected before any
	// other part of this Output is performed.
	Points []replica.Point
	// Events are reported to the trial and do not affect the protocol.
	Events []bench.Event
	// Send holds the messages that are sent without waiting for an fsync.
	Send []Message
	// Replies answer calls.
	Replies []Reply
	// Records are appended to the log. Their Data must not be modified afterwards.
	Records []disk.Record
	// Force requests an fsync although no message waits for it. An fsync is expensive, so a protocol
	// should request it only where necessary.
	Force bool
	// After holds the messages that are sent once all records so far are durable. A machine learns that
	// they are durable by sending such a message to itself. A non-empty After causes an fsync, unless
	// the log is already durable.
	After []Message
	// Snapshot, if not nil, is saved in the background. Only one may be in progress at a time.
	// Input.Saved reports its completion.
	Snapshot *Snapshot
	// Compact, if not nil, compacts the log.
	Compact *Compact
	// Alarm, if not 0, is the number of ticks until the machine's next timer expires. The machine is
	// stepped then, and possibly earlier.
	Alarm int
}

// A Reply answers a call.
type Reply struct {
	Call  replica.Call
	Reply bench.Reply
	Err   error // as specified by [replica.Replica]
}

// A Snapshot is the state up to a log index, to be saved.
type Snapshot struct {
	Index uint64
	State []byte
}

// Compact drops the log records with an index from 1 to Index. Head holds the other records that must
// survive; see [disk.Store.Compact].
type Compact struct {
	Index uint64
	Head  []disk.Record
}

// Reset empties the output but keeps its buffers.
func (o *Output) Reset() {
	clear(o.Send)
	clear(o.Replies)
	clear(o.Records)
	clear(o.After)
	clear(o.Events)
	clear(o.Points)
	o.Points, o.Events, o.Send, o.Replies = o.Points[:0], o.Events[:0], o.Send[:0], o.Replies[:0]
	o.Records, o.After = o.Records[:0], o.After[:0]
	o.Failed, o.Force, o.Snapshot, o.Compact, o.Alarm = nil, false, nil, nil, 0
}

// Post adds a message to Send.
func (o *Output) Post(to int, body any, size int) { o.Send = append(o.Send, Message{to, body, size}) }

// PostAfter adds a message to After.
func (o *Output) PostAfter(to int, body any, size int) {
	o.After = append(o.After, Message{to, body, size})
}

// Answer replies to a call.
func (o *Output) Answer(c replica.Call, r bench.Reply, err error) {
	o.Replies = append(o.Replies, Reply{c, r, err})
}

// Refuse replies to calls with an error.
func (o *Output) Refuse(err error, calls ...replica.Call) {
	for _, c := range calls {
		o.Answer(c, bench.Reply{}, err)
	}
}

// ReportSnapshot adds an event about the snapshot at a log index.
func (o *Output) ReportSnapshot(kind bench.EventKind, index uint64) {
	o.Events = append(o.Events, bench.Event{Kind: kind, Detail: fmt.Sprint(index)})
}
