package calvin

import (
	"nines/adapters/replica"
	"nines/adapters/replica/step"
)

// feeds exchanges batches, verdicts and results with the other shards. Senders push them once, and receivers request
// what they miss.
type feeds struct {
	node        *node
	pushed      uint64 // the last epoch whose batches were sent
	subscribeAt []int  // by shard: the earliest tick for the next subscription

	head   head
	headAt int // when it last changed
}

// A head is the earliest point in the global order at which a node waits.
type head struct {
	settled  uint64
	finished int // transactions of the next epoch
}

func (fs *feeds) onFeed(from int, m *feed) {
	n := fs.node
	shard := n.shardOf(from)
	n.peers.onProgress(from, m.Progress)
	for i := range m.Results {
		if r := &m.Results[i]; n.leader != nil && r.Ticket.Term == n.leader.term {
			n.leader.calls.onResult(shard, r)
		}
	}
	if fs.needsCheckpoint() {
		return
	}
	for _, v := range m.Verdicts {
		n.scheduler.onVerdict(shard, v)
	}
	accepted := n.scheduler.onBatches(shard, m.Batches)
	senderHasMore := m.Batches.Through < m.Progress.Sealed
	gap := m.Batches.After > n.scheduler.inputs[shard].through
	switch {
	case accepted && senderHasMore:
		fs.subscribe(from)
	case gap && n.clock.now >= fs.subscribeAt[shard]:
		fs.subscribeToAll(shard)
	}
}

// needsCheckpoint reports whether the input that the node needs next has been released. Later input would only pile up.
func (fs *feeds) needsCheckpoint() bool {
	n := fs.node
	return n.scheduler.executed < n.peers.released(n.shard)
}

// feedLocally passes the batches of the node's own sequencer to its scheduler.
func (fs *feeds) feedLocally() {
	n := fs.node
	through := n.scheduler.inputs[n.shard].through
	continues := n.sequencer.streams[n.shard].released <= through && through < n.sequencer.sealed
	if continues && !fs.needsCheckpoint() {
		n.scheduler.onBatches(n.shard, n.sequencer.batchesFor(n.shard, through, replica.Batch{}))
	}
}

// push sends what is new to the counterparts and the subscribers.
func (fs *feeds) push() {
	n := fs.node
	hasBatches := n.sequencer.sealed > fs.pushed
	for shard := range n.shards {
		f := &n.scheduler.unsent[shard]
		if !hasBatches && len(f.Verdicts) == 0 && len(f.Results) == 0 {
			continue
		}
		f.Batches = n.sequencer.batchesFor(shard, fs.pushed, replica.Batch{})
		for i, p := range n.peers.of(shard) {
			to := n.member(shard, i)
			if to != n.counterpart(shard) && n.clock.now >= p.subscribedUntil {
				continue
			}
			m := fs.addressed(*f, to)
			needsBatches := hasBatches && to != n.env.Self
			if needsBatches || len(m.Verdicts) > 0 || len(m.Results) > 0 {
				fs.send(to, m)
			}
		}
		*f = feed{Results: f.Results[:0]}
	}
	fs.pushed = n.sequencer.sealed
}

// addressed returns a feed with a copy of only those results that a node waits for.
func (fs *feeds) addressed(f feed, to int) feed {
	all := f.Results
	f.Results = nil
	for _, r := range all {
		if r.Ticket.Node == to {
			f.Results = append(f.Results, r)
		}
	}
	f.Progress = fs.node.peers.self().progress
	return f
}

func (fs *feeds) send(to int, f feed) { fs.node.send(to, &f, f.size()) }

func (fs *feeds) onSubscribe(from int, m *subscribe) {
	n := fs.node
	shard := n.shardOf(from)
	n.peers.all[from].subscribedUntil = n.clock.now + max(n.env.ElectionTicks, 2*n.roundTicks)
	f := n.scheduler.sentSince(shard, m)
	if m.Batches >= n.sequencer.streams[shard].released { // otherwise the subscriber could not use them
		f.Batches = n.sequencer.batchesFor(shard, m.Batches, replica.Batch{MaxBytes: n.env.Batch.MaxBytes})
	}
	fs.send(from, fs.addressed(f, from))
}

// repair turns to the other replicas if the node has waited for a round, or if a counterpart is a round behind them.
func (fs *feeds) repair() {
	n := fs.node
	stalled := fs.waited() >= n.roundTicks
	round := n.clock.epochsIn(n.roundTicks)
	for shard := range n.shards {
		best := n.peers.best(shard)
		counterpart := &n.peers.all[n.counterpart(shard)]
		lags := counterpart.Sealed+round < best.Sealed || counterpart.Executed+round < best.Executed
		if (stalled || lags) && n.clock.now >= fs.subscribeAt[shard] {
			fs.subscribeToAll(shard)
		}
	}
}

// waited returns for how many ticks the head has not moved.
func (fs *feeds) waited() int {
	n := fs.node
	current := head{settled: n.settled()}
	if current.settled == n.scheduler.executed { // a chain of conflicts can make one epoch last for many rounds
		current.finished = n.scheduler.finished
	}
	if current != fs.head {
		fs.head = current
		fs.headAt = n.clock.now
	}
	return n.clock.now - fs.headAt
}

func (fs *feeds) subscribeToAll(shard int) {
	n := fs.node
	fs.subscribeAt[shard] = n.clock.now + n.roundTicks
	for i := range n.replicas {
		if to := n.member(shard, i); to != n.env.Self {
			fs.subscribe(to)
		}
	}
}

func (fs *feeds) subscribe(to int) {
	n := fs.node
	m := &subscribe{Batches: n.scheduler.inputs[n.shardOf(to)].through, Verdicts: n.scheduler.executed, Results: n.settled()}
	n.send(to, m, step.Numbers(3))
}
