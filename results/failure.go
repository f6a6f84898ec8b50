package results

import (
	"errors"

	"nines/bench"
)

// A Failure is the kind of error that ended a trial. It is empty for any other, such as a crash or a hang.
type Failure string

// The kinds of failure.
const (
	Unavailable  Failure = "unavailable" // this machine cannot run the system
	Unsupported  Failure = "unsupported" // a driver or a Maelstrom node lacks a request that the workload sends
	ClientFailed Failure = "client"      // see [bench.ErrFatal]; failed requests then say nothing about the system
	NotHealed    Failure = "not-healed"  // a fault could not be ended
	NodeFailed   Failure = "node"        // a Maelstrom node broke the protocol, which stops the load as a failed client does
	Deadlocked   Failure = "deadlock"    // a node of a Go service waits for a mutex for ever
	Stuck        Failure = "stuck"       // virtual time stopped
	LoadFailed   Failure = "load"        // any other error of the load, the read-back or the shutdown
)

// Error lets a kind be the target of [errors.Is].
func (f Failure) Error() string { return string(f) }

// Mark returns an error that has the text of err, and matches both err and the kind. It returns nil if err is nil.
func (f Failure) Mark(err error) error {
	if err == nil {
		return nil
	}
	return marked{err, f}
}

type marked struct {
	error
	kind Failure
}

func (m marked) Unwrap() error { return m.error }

func (m marked) Is(target error) bool { return target == m.kind }

// FailureOf returns the kind of an error. Of several, it returns the one that may have caused the others.
func FailureOf(err error) Failure {
	if errors.Is(err, bench.ErrFatal) && !errors.Is(err, NodeFailed) {
		err = ClientFailed.Mark(err)
	}
	for _, kind := range []Failure{Unavailable, Unsupported, Deadlocked, ClientFailed, NotHealed, NodeFailed, LoadFailed} {
		if errors.Is(err, kind) {
			return kind
		}
	}
	return ""
}

// OutOfSpace is why the end of a watch is unobserved, from the request that found the cluster out of space.
const OutOfSpace = "the cluster was out of space"
