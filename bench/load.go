package bench

import (
	"context"
	"errors"
	"fmt"
	"math"
	"sync/atomic"
	"time"
)

// A Source generates the operations of a load. It is used by one goroutine.
type Source interface {
	// Next sets every field of op to the next operation. It returns false when
	// there are no more.
	Next(op *Op) bool
}

// An Observer is a [Source] that receives the replies to its operations. The engine calls Observe
// concurrently, once for every successful operation, before the session is reused.
type Observer interface {
	Observe(op *Op, reply Reply)
}

// A Picker chooses the node for each operation, as an index into [Cluster.Nodes]. It is used by one
// goroutine.
type Picker interface {
	Pick(op *Op) int
}

// A Tracker is a [Picker] that counts the operations in flight at each node. The engine calls Sent from
// the goroutine that picks, when it assigns an operation to the node. It calls Done concurrently, when
// an operation completes.
type Tracker interface {
	Picker
	Sent(node int)
	Done(node int)
}

// A Dialer opens sessions. Every [Cluster] is a Dialer. A Dialer that wraps a cluster may send requests
// to nodes other than the dialed one; see [Router].
type Dialer interface {
	Dial(ctx context.Context, node string, session uint64) (Client, error)
}

// A Router is a [Client] that may send several requests for one operation, to one or more nodes. Do
// returns the result of the operation as a whole.
type Router interface {
	Client
	// Route describes the last operation. It is valid after Do has returned.
	Route() Route
}

// A Route describes the requests that were sent for one operation.
type Route struct {
	Node   int   // the node that served the operation, or the last one tried; negative if that was not observed
	Tries  uint8 // number of requests, including hedges
	Hedges uint8 // requests sent while another was still in flight
}

// Pinned is a Picker that always picks the same node.
type Pinned int

// Pick returns the pinned node's index, whatever the operation.
func (p Pinned) Pick(*Op) int { return int(p) }

// Config describes a load: streams of operations that run concurrently against one cluster.
type Config struct {
	Cluster Cluster
	// Base is the time from which all durations are measured. Derive it from time.Now, so that it has a
	// monotonic reading. It is in the future if there is a warm-up.
	Base time.Time
	// Abandon is the client timeout, measured from an operation's due time. Zero means DefaultAbandon.
	Abandon time.Duration
	Open    []Open
	Closed  []Closed
	// Recorder receives the sample of every operation. Its first error stops the load.
	Recorder Recorder
	// Txns receives the record of every transaction, before its sample is recorded. Its first error
	// stops the load. It may be nil if there are no transactions.
	Txns TxnRecorder
	// OnError, if not nil, is called concurrently with the sample and the error of each operation whose
	// Dial or Do failed.
	OnError func(Sample, error)
	// OnSuccess, if not nil, is called concurrently with the sample of each operation that succeeded.
	OnSuccess func(Sample)
	// Pacer waits for the due times of open streams; nil means Precise(Base).
	// In virtual time it must be Sleeping(Base).
	Pacer Pacer
	// Sessions holds the last session ID issued in the trial, and the engine increments it. If it is
	// nil, counting starts at 0, which is correct only if the trial has a single load.
	Sessions *atomic.Uint64
}

// DefaultAbandon is the default client timeout.
const DefaultAbandon = 10 * time.Second

// DefaultBackoff is how long a closed-loop session pauses after a failure by default.
const DefaultBackoff = 10 * time.Millisecond

// Open is an open-loop stream: Arrivals schedules its operations regardless of how the system responds.
// It ends when its arrivals or its source end.
type Open struct {
	Class    Class
	Arrivals Arrivals
	Source   Source
	Picker   Picker
	Dialer   Dialer // opens the sessions; nil means the cluster
	// MaxInFlight limits the operations in flight. An operation that becomes due while the limit is
	// reached is dropped. The function MaxInFlight computes the usual value.
	MaxInFlight int
	// Backpressure makes operations wait in a queue for their node while it has a large backlog
	// and more would not raise its throughput; see [Sample.Queued]. They count towards MaxInFlight, and are
	// dropped once half of their timeout has passed. Set it in real time, where the sessions for a large
	// backlog would take the CPU time that the system needs. It has no effect on a [Timed] cluster.
	Backpressure bool
	// Skip, if not nil, is called when an arrival is due. If it returns true, that arrival has no operation.
	Skip func() bool
}

// MaxInFlight returns the number of operations in flight during a full outage, when they arrive at the
// given rate and each times out after abandon.
func MaxInFlight(rate float64, abandon time.Duration) int {
	return max(1, int(math.Ceil(rate*abandon.Seconds())))
}

// Closed is a closed-loop stream: each session sends its next operation when the previous one is done,
// so an operation is due when it is sent. It measures the system's capacity, not the latency that users
// would see.
type Closed struct {
	Class    Class
	Sessions int
	// Until is when the sessions stop sending. With Never, they run until their sources end.
	Until time.Duration
	// Source and Picker create the source and picker of session i, for 0 <= i < Sessions.
	Source func(i int) Source
	Picker func(i int) Picker
	Dialer Dialer // opens the sessions; nil means the cluster
	// Backoff is how long a session waits after a failed operation, so that it does not spin on a node
	// that rejects requests immediately. Zero means DefaultBackoff.
	Backoff time.Duration
}

// Stats holds the engine's own counters. The recorded samples must agree with them.
type Stats struct {
	Open   []StreamStats `json:"open"`   // in the order of Config.Open
	Closed []StreamStats `json:"closed"` // in the order of Config.Closed
}

// StreamStats holds the counters of one stream.
type StreamStats struct {
	Class       Class  `json:"class"`
	Warmup      Count  `json:"warmup"`   // operations due before the base time
	Measured    Count  `json:"measured"` // operations due at or after the base time
	MaxInFlight int    `json:"max_in_flight"`
	Sessions    uint64 `json:"sessions"`     // dial attempts, including failures
	DialsFailed uint64 `json:"dials_failed"` // dial attempts that failed
	Abandoned   uint64 `json:"abandoned"`    // operations that timed out
}

// Count is the number of operations that were due, and how many of them were dropped. The rest were
// sent.
type Count struct {
	Due     uint64 `json:"due"`
	Dropped uint64 `json:"dropped"`
}

func (c *Config) validate() error {
	var errs []error
	bad := func(format string, args ...any) { errs = append(errs, fmt.Errorf(format, args...)) }
	if c.Cluster == nil {
		bad("no cluster")
	} else if n := len(c.Cluster.Nodes()); n == 0 || n > math.MaxUint16 {
		bad("a cluster of %d nodes: want 1 to %d", n, math.MaxUint16)
	}
	if c.Base.IsZero() {
		bad("no base time")
	}
	if c.Recorder == nil {
		bad("no recorder")
	}
	if c.Abandon < 0 {
		bad("abandon after %v: want more than 0", c.Abandon)
	}
	for i, s := range c.Open {
		switch {
		case s.Class == 0:
			bad("open stream %d: no class", i)
		case s.Arrivals == nil || s.Source == nil || s.Picker == nil:
			bad("open stream %d: want arrivals, a source and a picker", i)
		case s.MaxInFlight < 1:
			bad("open stream %d: at most %d in flight: want at least 1", i, s.MaxInFlight)
		}
	}
	for i, s := range c.Closed {
		switch {
		case s.Class == 0:
			bad("closed stream %d: no class", i)
		case s.Source == nil || s.Picker == nil:
			bad("closed stream %d: want a source and a picker", i)
		case s.Sessions < 1:
			bad("closed stream %d: %d sessions: want at least 1", i, s.Sessions)
		case s.Backoff < 0:
			bad("closed stream %d: a backoff of %v: want 0 or more", i, s.Backoff)
		}
	}
	return errors.Join(errs...)
}
