// Package single implements one node without replication. It uses the same log, disk and state machine
// as the replicated systems, so it is the baseline against which the cost of replication is measured.
//
// This package is an implementation detail of nines.
package single

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"

	"nines/adapters/disk"
	"nines/adapters/kv"
	"nines/adapters/replica"
	"nines/bench"
	"nines/internal/eventloop"
)

// Kinds of log records.
const recordCommand byte = 1

// node serves reads immediately from durable state. Writes that arrive during an fsync share the next
// one (group commit).
type node struct {
	env   replica.Env
	wake  chan struct{}
	calls *replica.Inbox[replica.Call]

	synced  chan error  // result of an fsync
	saved   chan uint64 // index of a saved snapshot
	stop    context.Context
	stopNow context.CancelFunc
	running sync.WaitGroup
	status  atomic.Pointer[bench.Status]

	// When the node runs on an event loop, these signals replace the fields wake and running.
	woken, exited *eventloop.Signal

	// Owned by the run goroutine.
	kv            *kv.State
	index         uint64        // index of the last command appended
	waiting       []write       // appended, and waiting for the next fsync
	syncing       []write       // covered by the fsync in progress; empty if the disk is idle
	records       []disk.Record // the last append, kept for its capacity
	snapshotIndex uint64        // applied index at the last snapshot
	saving        bool          // a snapshot is being saved
}

// write is a command in the log.
type write struct {
	call  replica.Call
	index uint64
	data  []byte
}

// Open is a [replica.Open]. It returns an error for a cluster of more than one node.
func Open(env replica.Env) (replica.Replica, error) {
	if len(env.Members) != 1 {
		return nil, fmt.Errorf("single: want one node, got %d: %v", len(env.Members), env.Members)
	}
	n := &node{env: env, wake: make(chan struct{}, 1), synced: make(chan error, 1), saved: make(chan uint64, 1), kv: kv.New()}
	n.calls = replica.NewInbox[replica.Call](n.wake)
	if err := n.recover(); err != nil {
		return nil, fmt.Errorf("single: %w", err)
	}
	n.stop, n.stopNow = context.WithCancel(context.Background())
	n.publish()
	n.woken, n.exited = env.Agenda.NewSignal(), env.Agenda.NewSignal()
	n.background(n.run)
	env.Events(bench.Event{Kind: bench.EventLeader, Detail: "the only node"})
	return n, nil
}

// recover restores the latest snapshot and applies the log after it.
func (n *node) recover() error {
	index, state, err := n.env.Disk.Snapshot()
	if err != nil {
		return fmt.Errorf("load the snapshot: %w", err)
	}
	if index > 0 {
		if err := n.kv.Restore(state); err != nil {
			return fmt.Errorf("restore snapshot %d: %w", index, err)
		}
	}
	err = n.env.Disk.Replay(func(r disk.Record) error {
		if r.Kind != recordCommand {
			return fmt.Errorf("record of unknown kind %d", r.Kind)
		}
		if r.Index <= n.kv.Applied() {
			return nil
		}
		if r.Index != n.kv.Applied()+1 {
			return fmt.Errorf("command %d follows command %d: commands are missing", r.Index, n.kv.Applied())
		}
		_, _, err := n.kv.Apply(r.Index, r.Data)
		if errors.Is(err, kv.ErrCommand) {
			return fmt.Errorf("apply command %d: %w", r.Index, err)
		}
		return nil
	})
	if err != nil {
		return fmt.Errorf("replay the log: %w", err)
	}
	n.index, n.snapshotIndex = n.kv.Applied(), index
	return nil
}

// Submit implements [replica.Replica].
func (n *node) Submit(c replica.Call) error {
	if !n.calls.Put(c) {
		return n.downError()
	}
	n.woken.Notify()
	return nil
}

func (n *node) downError() error {
	return fmt.Errorf("node %s has stopped: %w", n.env.ID, bench.ErrRejected)
}

// Status implements [replica.Replica].
func (n *node) Status() bench.Status { return *n.status.Load() }

// Close implements [replica.Replica].
func (n *node) Close() error {
	n.stopNow()
	n.woken.Notify()
	n.exited.Wait()
	n.running.Wait()
	return nil
}

// background runs fn in a goroutine, or in a process of the event loop.
func (n *node) background(fn func()) {
	if n.env.Agenda != nil {
		n.env.Agenda.Go(fn)
		return
	}
	n.running.Go(fn)
}

// notify wakes run.
func (n *node) notify() {
	n.woken.Notify()
	select {
	case n.wake <- struct{}{}:
	default:
	}
}

// wait blocks until there may be work. It returns false once the node has stopped.
func (n *node) wait() bool {
	if n.woken != nil {
		n.woken.Wait()
	} else {
		select {
		case <-n.stop.Done():
		case <-n.wake:
		}
	}
	return n.stop.Err() == nil
}

func (n *node) run() {
	defer n.exited.Notify()
	defer n.drain()
	for n.wait() {
		if err := n.step(); err != nil {
			n.fail(err)
			return
		}
	}
}

// step does all pending work, in a fixed order.
func (n *node) step() error {
	if len(n.synced) > 0 {
		if err := n.apply(<-n.synced); err != nil {
			return err
		}
	}
	if len(n.saved) > 0 {
		n.saving = false
		if err := n.compact(<-n.saved); err != nil {
			return err
		}
	}
	return n.handleCalls(n.calls.Take())
}

// handleCalls serves reads and appends commands to the log.
func (n *node) handleCalls(calls []replica.Call) error {
	recs := n.records[:0]
	buf := replica.Batch{}.Buffer(calls, 0)
	for _, c := range calls {
		if c.Op.Kind == bench.Read {
			c.Complete(n.kv.Read(c.Op.Key), nil)
			continue
		}
		n.index++
		start := len(buf)
		buf = c.Command().AppendTo(buf)
		w := write{c, n.index, buf[start:]}
		n.waiting = append(n.waiting, w)
		recs = append(recs, disk.Record{Kind: recordCommand, Index: w.index, Data: w.data})
	}
	n.records = recs
	if len(recs) == 0 {
		return nil
	}
	if err := n.env.Disk.Append(recs...); err != nil {
		return fmt.Errorf("write %d commands: %w", len(recs), err)
	}
	return n.sync()
}

// sync starts an fsync for the waiting writes, unless one is in progress.
func (n *node) sync() error {
	if len(n.syncing) > 0 || len(n.waiting) == 0 {
		return nil
	}
	n.syncing, n.waiting = n.waiting, n.syncing
	if n.env.Disk.Instant() {
		return n.apply(n.env.Disk.Sync())
	}
	n.background(func() {
		n.synced <- n.env.Disk.Sync()
		n.notify()
	})
	return nil
}

// apply applies and acknowledges the writes that the completed fsync covered. If the fsync failed, it
// returns the error instead.
func (n *node) apply(err error) error {
	if err != nil {
		return fmt.Errorf("write %d commands: %w", len(n.syncing), err)
	}
	n.env.Meter.Commands(len(n.syncing))
	for _, w := range n.syncing {
		_, reply, err := n.kv.Apply(w.index, w.data)
		w.call.Complete(reply, err)
	}
	clear(n.syncing)
	n.syncing = n.syncing[:0]
	n.publish()
	n.maybeSnapshot()
	return n.sync()
}

// maybeSnapshot copies the state machine and saves the copy in the background, one snapshot at a time.
func (n *node) maybeSnapshot() {
	every := n.env.Batch.SnapshotEvery
	if n.saving || every == 0 || n.kv.Applied()-n.snapshotIndex < every {
		return
	}
	n.snapshotIndex, n.saving = n.kv.Applied(), true
	index, state := n.snapshotIndex, n.kv.Snapshot()
	n.background(func() {
		if err := n.env.Disk.SaveSnapshot(index, state); err != nil {
			n.fail(fmt.Errorf("save snapshot %d: %w", index, err))
			return
		}
		n.saved <- index
		n.notify()
	})
}

func (n *node) compact(index uint64) error {
	if err := n.env.Disk.Compact(index); err != nil {
		return fmt.Errorf("compact the log to %d: %w", index, err)
	}
	n.env.Events(bench.Event{Kind: bench.EventSnapshot, Detail: fmt.Sprint(index)})
	return nil
}

func (n *node) publish() {
	n.status.Store(&bench.Status{
		Up: true, Leader: n.env.ID,
		Committed: n.kv.Applied(), Applied: n.kv.Applied(), Digest: n.kv.Digest(),
	})
}

func (n *node) fail(err error) {
	if n.stop.Err() == nil {
		n.env.Events(bench.Event{Kind: bench.EventFailed, Detail: err.Error()})
		n.env.Log.Error("node failed", "node", n.env.ID, "err", err)
	}
	n.stopNow()
	n.woken.Notify()
}

func (n *node) drain() {
	n.stopNow()
	for _, w := range append(n.syncing, n.waiting...) { // these writes may or may not be durable
		w.call.Complete(bench.Reply{}, replica.ErrLost)
	}
	for _, c := range n.calls.Close() {
		c.Complete(bench.Reply{}, n.downError())
	}
	n.status.Store(&bench.Status{})
}

// Reentrant tells package replica that the node only queues what it receives.
func (*node) Reentrant() {}
