package chaos

import (
	"context"
	"errors"
	"slices"
	"time"
)

// The events that can end a stage.
const (
	newLeaderWord = "new-leader"
	ackWord       = "ack"
)

const untilUsage = "F until new-leader, G or F until 100ms after new-leader, G"

// An ackCounter is a [Steerer] that counts the acknowledged writes of the workload and the probes.
type ackCounter interface {
	Acknowledged() uint64
}

var errNoAckCounter = errors.New("until ack needs no load agents, no retry policy, and the route nodes")

func waitsForAck(f Fault) bool {
	stages, _ := f.(sequence)
	return slices.ContainsFunc(stages, func(s stage) bool { return s.until == ackWord })
}

// awaitEvent polls until an event has happened in the current stage, for at most the timeout. It returns how long it
// has waited.
func (r *runner) awaitEvent(ctx context.Context, q *activeSequence, event string, timeout time.Duration) time.Duration {
	happened := func() bool { return hasNewLeader(r.Cluster, q.leaders) }
	if event == ackWord {
		before := r.acknowledged()
		happened = func() bool { return r.acknowledged() > before }
	}
	const polls = 200 // limits the cost of a long wait in virtual time
	for began := time.Now(); ; {
		left := timeout - time.Since(began)
		if left <= 0 || !sleep(ctx, min(left, max(leaderPoll, timeout/polls))) {
			return timeout
		}
		if happened() {
			return min(timeout, time.Since(began))
		}
	}
}

func (r *runner) acknowledged() uint64 {
	catchUpLoad(r.Cluster)
	return r.Load.(ackCounter).Acknowledged()
}
