package bench

import (
	"errors"
	"fmt"
	"math"
	"time"
)

// Never is the time of something that did not happen, such as the send time of a dropped operation.
const Never time.Duration = math.MaxInt64

// Outcome is the result of an operation.
type Outcome uint8

// The outcomes. The zero value is invalid.
const (
	OK       Outcome = iota + 1 // succeeded
	Rejected                    // definitely had no effect
	Unknown                     // may have taken effect, or may still do so
	Dropped                     // never sent, because too many operations were in flight
)

var outcomeNames = [...]string{"none", "ok", "rejected", "unknown", "dropped"}

// String returns the name used in result files.
func (o Outcome) String() string {
	if int(o) < len(outcomeNames) {
		return outcomeNames[o]
	}
	return fmt.Sprintf("outcome(%d)", uint8(o))
}

// OutcomeOf classifies an error from [Client.Do]. The outcome is Unknown unless err is nil or wraps
// [ErrRejected].
func OutcomeOf(err error) Outcome {
	switch {
	case err == nil:
		return OK
	case errors.Is(err, ErrRejected):
		return Rejected
	default:
		return Unknown
	}
}

// Class is the purpose of an operation.
type Class uint8

// The classes. The zero value is invalid. Only Main operations count as load, and Probe operations
// measure outages. All classes are part of the checked history.
const (
	Main      Class = iota + 1 // the scenario's workload
	Probe                      // measures outages: fixed-rate, pinned to one node, on separate keys
	Preload                    // fills the keys before the trial
	Final                      // reads everything back after the last heal
	Delivery                   // what a consumer or a watcher received, or a write that only probes delivery
	Attempt                    // an attempt at a Main operation that failed and was repeated; see [Repeater]
	Contender                  // what a contender of an [Election] did on its own, outside the main load
)

var classNames = [...]string{"none", "main", "probe", "preload", "final", "delivery", "attempt", "contender"}

// String returns the name used in result files.
func (c Class) String() string {
	if int(c) < len(classNames) {
		return classNames[c]
	}
	return fmt.Sprintf("class(%d)", uint8(c))
}

// A Sample is the record of one operation. It contains no pointers, so the garbage collector does not
// scan the millions that a trial produces. Some workloads keep other things than keys and values in its fields. Each of
// those has an accessor, such as [Sample.TxnID], [Sample.Revision] and [Sample.Token].
type Sample struct {
	Due  time.Duration // scheduled send time
	Sent time.Duration // when a session took the operation; Never if dropped
	Done time.Duration // when the response arrived or the client timed out; Never if dropped

	Session uint64 // ID of the session that performed the operation; 0 if dropped
	Key     uint64
	Arg     uint64 // Op.Arg: the ID of the value to write
	Expect  uint64 // Op.Expect: the ID of the value that a CAS replaces
	Result  uint64 // Reply.Value; meaningful only if Outcome is OK, and otherwise holds the code of [Sample.Reason]

	User    uint32
	Size    uint32
	Node    uint16 // index of the dialed node; with a Router, of the node that served the operation, or NoNode
	Kind    Kind
	Outcome Outcome
	Class   Class
	Tries   uint8 // number of requests, including hedges; 1 without a Router, 0 if dropped
	Hedges  uint8 // number of requests sent while another was still in flight
	Agent   uint8 // the load agent that sent and timed the operation, from 1; 0 is the trial's own process

	// Queued is the part of the time before Sent in which the operation waited for its node to complete
	// earlier ones; see [Open.Backpressure].
	Queued time.Duration
}

// MostAgents is the maximum number of load agents that Sample.Agent can identify.
const MostAgents = math.MaxUint8

// Response returns the response time: from when the operation was due until it succeeded. It returns
// [Never] if the operation did not succeed.
func (s *Sample) Response() time.Duration {
	if s.Outcome != OK {
		return Never
	}
	return s.Done - s.Due
}

// Service returns the service time: from when the operation was sent or queued until it succeeded. It
// returns [Never] if the operation did not succeed.
func (s *Sample) Service() time.Duration {
	if s.Outcome != OK {
		return Never
	}
	return s.Done - s.Sent + s.Queued
}

// Lag returns how late the load generator was with an operation that was sent. It excludes Queued.
func (s *Sample) Lag() time.Duration { return s.Sent - s.Queued - s.Due }

// Good reports whether the operation succeeded within deadline of its due time.
func (s *Sample) Good(deadline time.Duration) bool {
	return s.Outcome == OK && s.Done-s.Due <= deadline
}

// A Recorder receives the samples of a trial in batches, from one goroutine. It must not retain the
// slice.
type Recorder interface {
	Record([]Sample) error
}
