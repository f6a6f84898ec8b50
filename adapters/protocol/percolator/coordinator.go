package percolator

import (
	"fmt"
	"slices"

	"nines/adapters/commit"
	"nines/adapters/replica"
	"nines/bench"
)

// A coordinator runs the transactions of clients, and retries them after conflicts.
type coordinator struct {
	*leader
	active  map[*attempt]bool
	toRetry []*transaction
	newest  timestamp // the highest that the oracle is known to have issued
	// wantTimestamp holds the callbacks that will share the next request to the oracle.
	wantTimestamp []func(outcome)
}

// A transaction is the call of a client. An operation on one key is a transaction too.
type transaction struct {
	call    replica.Call
	micros  []bench.Micro
	arrived int // tick

	retryUntil int // tick; 0 before the first start timestamp
	retryAt    int // tick
	backoff    int // the longest pause before the next retry, in ticks
}

func (c *coordinator) begin(call replica.Call) {
	micros, err := commit.MicrosOf(&call.Op)
	if err != nil {
		call.Complete(bench.Reply{}, fmt.Errorf("%w: %w", bench.ErrRejected, err))
		return
	}
	c.startAttempt(&transaction{call: call, micros: micros, arrived: c.node.Now(), backoff: 1})
}

func (t *transaction) isPointRead() bool {
	return len(t.micros) == 1 && (t.micros[0].Kind == bench.Read || t.micros[0].Kind == bench.List)
}

func (t *transaction) succeed(found []bench.Found) {
	if t.call.Op.Kind == bench.Transact {
		t.call.Complete(bench.Reply{Txn: &bench.TxnReply{Found: found}}, nil)
		return
	}
	t.call.Complete(bench.Reply{Value: found[0].Value}, nil)
}

func (t *transaction) fail(err error) { t.call.Complete(bench.Reply{}, err) }

// retry schedules another attempt, or reports the abort. The pause is random, so that conflicting retries spread out.
func (c *coordinator) retry(t *transaction, cause error) {
	if c.node.Now() >= t.retryUntil {
		t.fail(cause)
		return
	}
	t.retryAt = c.node.Now() + 1 + c.node.Env().Rand.IntN(t.backoff)
	t.backoff = min(2*t.backoff, c.heartbeatTicks())
	c.toRetry = append(c.toRetry, t)
}

func (c *coordinator) startRetries() {
	c.toRetry = slices.DeleteFunc(c.toRetry, func(t *transaction) bool {
		due := c.node.Now() >= t.retryAt
		if due {
			c.startAttempt(t)
		}
		return due
	})
}

func (c *coordinator) getTimestamp(done func(outcome)) {
	c.wantTimestamp = append(c.wantTimestamp, done)
}

func (c *coordinator) requestTimestamps() {
	batch := c.wantTimestamp
	if len(batch) == 0 {
		return
	}
	c.wantTimestamp = nil
	c.client.call(oracleShard, &getTimestamps{len(batch)}, c.electionTicks(), func(r result) {
		for _, done := range batch {
			if r.status == succeeded {
				c.observe(r.at)
			}
			done(r.outcome)
			r.at++
		}
	})
}

func (c *coordinator) observe(issued timestamp) { c.newest = max(c.newest, issued) }

// oldest returns a lower bound of the start timestamps of all active and future attempts.
func (c *coordinator) oldest() timestamp {
	oldest := c.newest + 1
	for a := range c.active {
		oldest = min(oldest, a.start)
	}
	return oldest
}
