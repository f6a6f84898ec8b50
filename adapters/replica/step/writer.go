package step

import (
	"fmt"
	"sync"

	"nines/adapters/disk"
	"nines/internal/eventloop"
)

// batch is log work that can share one fsync. Its compaction runs last.
type batch struct {
	records []disk.Record
	force   bool
	after   []Message
	compact *Compact
}

func (b *batch) empty() bool {
	return len(b.records) == 0 && !b.force && len(b.after) == 0 && b.compact == nil
}

// writer queues and performs a node's log writes.
type writer struct {
	store *disk.Store
	send  func([]Message)
	wake  chan struct{}

	// These fields are used only on an event loop.
	begin   func()           // starts the queued work
	synced  *eventloop.Timer // fires when an fsync completes
	syncing *batch           // batch of the fsync in progress

	mu     sync.Mutex
	queue  []batch // queued log work; a compaction ends a batch, so only the last batch may lack one
	spare  []batch // the previous queue, for reuse
	active bool    // batches have been taken and are being written
}

func newWriter(store *disk.Store, send func([]Message)) *writer {
	return &writer{store: store, send: send, wake: make(chan struct{}, 1)}
}

// idle reports whether all work is done. The caller, as the only producer, may then use the store
// directly.
func (w *writer) idle() bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return !w.active && len(w.queue) == 0
}

// put queues b. It keeps no reference to b's slices.
func (w *writer) put(b *batch) {
	w.mu.Lock()
	if n := len(w.queue); n == 0 || w.queue[n-1].compact != nil {
		if n < cap(w.queue) {
			w.queue = w.queue[:n+1]
		} else {
			w.queue = append(w.queue, batch{})
		}
	}
	last := &w.queue[len(w.queue)-1]
	last.records = append(last.records, b.records...)
	last.force = last.force || b.force
	last.after = append(last.after, b.after...)
	last.compact = b.compact
	if w.begin != nil {
		if !w.active {
			w.active = true
			w.begin()
		}
		w.mu.Unlock()
		return
	}
	w.mu.Unlock()
	select {
	case w.wake <- struct{}{}:
	default:
	}
}

// take removes and returns all queued batches. The result is valid until the next take.
func (w *writer) take() []batch {
	w.mu.Lock()
	defer w.mu.Unlock()
	for i := range w.spare { // let finished work be garbage collected
		b := &w.spare[i]
		clear(b.records)
		clear(b.after)
		*b = batch{records: b.records[:0], after: b.after[:0]}
	}
	taken := w.queue
	w.queue, w.spare = w.spare[:0], taken
	w.active = len(taken) > 0
	return taken
}

// write is the goroutine that writes and fsyncs the log.
func (n *node) write() {
	for {
		select {
		case <-n.stop.Done():
			return
		case <-n.log.wake:
			n.flush(n.log.take())
		}
	}
}

// flush writes the given batches, and those queued meanwhile.
func (n *node) flush(more []batch) {
	for ; len(more) > 0 && n.stop.Err() == nil; more = n.log.take() {
		for i := range more {
			if err := n.log.do(&more[i]); err != nil {
				n.fail(err)
				return
			}
		}
	}
}

// do performs all of b, blocking on the disk as necessary.
func (w *writer) do(b *batch) error {
	if err := w.append(b.records); err != nil {
		return err
	}
	if b.force || len(b.after) > 0 {
		if err := w.sync(); err != nil {
			return err
		}
	}
	w.send(b.after)
	return w.compact(b.compact)
}

// appendNow performs the part of b that does not block. If done is true, only b's messages remain to be
// sent; otherwise it has only appended the records.
func (w *writer) appendNow(b *batch) (done bool, err error) {
	if err := w.append(b.records); err != nil {
		return false, err
	}
	if b.force || len(b.after) > 0 {
		if !w.store.Instant() {
			return false, nil
		}
		if err := w.sync(); err != nil {
			return false, err
		}
	}
	return true, w.compact(b.compact)
}

func (w *writer) append(rs []disk.Record) error {
	if len(rs) == 0 {
		return nil
	}
	if err := w.store.Append(rs...); err != nil {
		return fmt.Errorf("append to the log: %w", err)
	}
	return nil
}

func (w *writer) sync() error {
	if err := w.store.Sync(); err != nil {
		return fmt.Errorf("fsync the log: %w", err)
	}
	return nil
}

func (w *writer) compact(c *Compact) error {
	if c == nil {
		return nil
	}
	if err := w.store.Compact(c.Index, c.Head...); err != nil {
		return fmt.Errorf("compact the log to %d: %w", c.Index, err)
	}
	return nil
}
