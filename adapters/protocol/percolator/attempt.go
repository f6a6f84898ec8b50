package percolator

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"nines/adapters/commit"
	"nines/adapters/kv"
	"nines/adapters/protocol/twopc"
	"nines/bench"
)

var (
	errConflict          = fmt.Errorf("another transaction wrote the same key: %w", bench.ErrAborted)
	errTooOld            = fmt.Errorf("its snapshot was garbage collected: %w", bench.ErrAborted)
	errPrewriteTimeout   = fmt.Errorf("timed out waiting for prewrites: %w", bench.ErrAborted)
	errNoCommitTimestamp = fmt.Errorf("timed out waiting for a commit timestamp: %w", bench.ErrAborted)
	errRolledBack        = fmt.Errorf("its locks were rolled back as abandoned: %w", bench.ErrAborted)
	errNoOracle          = fmt.Errorf("the timestamp oracle did not respond: %w", bench.ErrRejected)
	errReadTimeout       = fmt.Errorf("timed out waiting for a shard or a lock: %w", bench.ErrRejected)
	errUnknown           = errors.New("the primary did not confirm the commit: the outcome is unknown")
)

// An attempt runs a transaction at one start timestamp. Its methods are in the order of the protocol.
type attempt struct {
	*leader
	txn     *transaction
	start   timestamp // a lower bound until the oracle has responded
	values  map[uint64][]byte
	found   []bench.Found
	primary *prewrite
}

func (c *coordinator) startAttempt(t *transaction) {
	a := &attempt{leader: c.leader, txn: t, start: c.newest + 1, values: make(map[uint64][]byte)}
	c.active[a] = true
	if t.isPointRead() {
		a.start = latest
		a.read()
		return
	}
	c.getTimestamp(a.onStartTimestamp)
}

func (a *attempt) onStartTimestamp(o outcome) {
	switch now := a.node.Now(); {
	case o.status == succeeded:
		a.start = o.at
		a.txn.retryUntil = cmp.Or(a.txn.retryUntil, now+a.electionTicks())
		a.read()
	case now-a.txn.arrived < a.callTicks(): // it holds no lock, so it can wait for the oracle's failover
		a.end()
		a.coordinator.startAttempt(a.txn)
	default:
		a.fail(errNoOracle)
	}
}

// read fetches the keys that the transaction does not overwrite first.
func (a *attempt) read() {
	var shards []int
	keys := make([][]uint64, len(a.node.Shards()))
	for _, m := range a.txn.micros {
		_, seen := a.values[m.Key]
		a.values[m.Key] = nil
		if seen || m.Kind == bench.Write {
			continue
		}
		shard := commit.Owner(m.Key, len(keys))
		if keys[shard] == nil {
			shards = append(shards, shard)
		}
		keys[shard] = append(keys[shard], m.Key)
	}
	body := func(shard int) payload { return &get{a.start, keys[shard]} }
	a.callAll(shards, body, a.callTicks(), succeeded, func(st status) {
		switch st {
		case succeeded:
			a.execute()
		case tooOld:
			a.retry(errTooOld)
		default:
			a.fail(errReadTimeout)
		}
	})
}

func (a *attempt) execute() {
	op := &a.txn.call.Op
	effect, err := kv.Execute(func(key uint64) []byte { return a.values[key] }, a.txn.micros, op.Size)
	a.found = effect.Found
	switch {
	case err != nil && op.Kind != bench.CAS: // outside a transaction, a failed CAS returns the value that it found
		a.fail(err)
	case len(effect.Writes) == 0:
		a.txn.succeed(a.found)
		a.end()
	default:
		a.prewrite(a.split(effect.Writes))
	}
}

// split returns a prewrite for each shard, and chooses the primary: the coordinator's own shard, if that is written.
func (a *attempt) split(writes []kv.Write) []prewrite {
	var shards []int
	parts := make([]prewrite, len(a.node.Shards()))
	for _, w := range writes {
		shard := commit.Owner(w.Key, len(parts))
		if parts[shard].writes == nil {
			shards = append(shards, shard)
		}
		parts[shard].writes = append(parts[shard].writes, w)
	}
	if own := slices.Index(shards, a.node.Shard()); own > 0 {
		shards[0], shards[own] = shards[own], shards[0]
	}
	for i := range parts {
		parts[i] = prewrite{a.start, a.txn.call.Op.Arg, a.node.Shard(), a.term, shards, parts[i].writes}
	}
	a.primary = &parts[shards[0]]
	return parts
}

func (a *attempt) prewrite(parts []prewrite) {
	// If the coordinator's own shard refuses, no other need be contacted, and there is nothing to roll back.
	if !a.server.latch(&parts[a.node.Shard()]) {
		a.retry(errConflict)
		return
	}
	timeout := a.electionTicks()
	if len(a.primary.shards) == 1 { // no other shard's keys are locked meanwhile
		timeout = a.callTicks()
	}
	body := func(shard int) payload { return &parts[shard] }
	a.callAll(a.primary.shards, body, timeout, succeeded, func(st status) {
		switch st {
		case succeeded:
			a.reached(twopc.Voted, a.primary)
			a.coordinator.getTimestamp(a.commit)
		case timedOut:
			a.abort(errPrewriteTimeout)
		case tooOld:
			a.withdraw(errTooOld)
		default:
			a.withdraw(errConflict)
		}
	})
}

func (a *attempt) commit(fromOracle outcome) {
	if fromOracle.status != succeeded {
		a.abort(errNoCommitTimestamp)
		return
	}
	decision := outcome{committed, fromOracle.at}
	a.finish(a.primary.shards[:1], decision, a.callTicks(), func(st status) {
		switch st {
		case committed:
			a.reached(twopc.Decided, a.primary)
			a.txn.succeed(a.found)
			a.release(a.primary.shards[1:], decision)
		case aborted:
			a.abort(errRolledBack)
		default:
			a.fail(errUnknown)
		}
	})
}

// withdraw rolls back for a retry. That includes a shard that has refused, which might accept a duplicate of the prewrite.
func (a *attempt) withdraw(cause error) {
	a.finish(a.primary.shards, outcome{status: withdrawn}, a.electionTicks(), func(st status) {
		if st == withdrawn {
			a.retry(cause)
			return
		}
		a.fail(cause) // a shard may report the transaction as aborted
	})
}

func (a *attempt) abort(cause error) {
	a.txn.fail(cause)
	a.release(a.primary.shards, outcome{status: aborted})
}

// release ends an attempt whose client has its reply. A shard that misses the outcome resolves its lock itself.
func (a *attempt) release(shards []int, o outcome) {
	a.finish(shards, o, a.callTicks(), func(status) { a.end() })
}

func (a *attempt) retry(cause error) {
	a.coordinator.retry(a.txn, cause)
	a.end()
}

func (a *attempt) fail(err error) {
	a.txn.fail(err)
	a.end()
}

func (a *attempt) end() { delete(a.coordinator.active, a) }

func (a *attempt) finish(shards []int, o outcome, timeout int, done func(status)) {
	f := &finish{a.start, o}
	a.callAll(shards, func(int) payload { return f }, timeout, o.status, done)
}

// callAll sends a request to each shard, and keeps the values in the responses. It calls done with the first status
// other than want, or with want once all have responded.
func (a *attempt) callAll(shards []int, body func(shard int) payload, timeout int, want status, done func(status)) {
	missing := len(shards)
	if missing == 0 {
		done(want)
		return
	}
	calls := make([]*pending, len(shards))
	onResult := func(r result) {
		for _, v := range r.values {
			a.values[v.Key] = v.Value
		}
		missing--
		if r.status == want && missing > 0 {
			return
		}
		for _, p := range calls {
			a.client.cancel(p)
		}
		done(r.status)
	}
	for i, shard := range shards {
		calls[i] = a.client.call(shard, body(shard), timeout, onResult)
	}
}
