package messaging

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"nines/bench"
	"nines/internal/sleep"
	"nines/results"
)

// A Watchable is a session that can watch keys. It must not hide a failure of its stream, and must not repeat, drop
// or reorder what the server sends.
type Watchable interface {
	// Watch reports the changes of the keys 0 … keys-1 that follow the revision after, until its stream fails. If
	// after is 0, it begins with the current state, as does a server that keeps no history. It is called again after
	// it has returned, and never returns nil.
	Watch(ctx context.Context, keys, after uint64, to Stream) error
}

// A Stream receives what a [Watchable] reports, from one goroutine.
type Stream interface {
	// Started means that the server has accepted the watch. listed is the revision at which the client has just read
	// the state, so that earlier changes are not reported, or 0.
	Started(listed uint64)
	Changed(Change)
}

// A Change is one event.
type Change struct {
	Key, Value uint64
	Revision   uint64 // the position of the write in the server's order
	// Through is a revision up to which the server guarantees that it has no further event, or 0.
	Through uint64
}

// CompactedError means that the server no longer has the changes before a revision.
type CompactedError struct{ Revision uint64 }

func (e *CompactedError) Error() string {
	return fmt.Sprintf("the history before revision %d has been compacted", e.Revision)
}

// Watchers is one watcher for each node. [bench.Watches] describes their samples.
type Watchers struct {
	group
	keys uint64
	all  []*watcher
}

// NewWatchers returns watchers of the keys 0 … keys-1.
func NewWatchers(keys uint64) *Watchers { return &Watchers{keys: keys} }

// Start begins to watch. From then on, all samples must go to the recorder that it returns. The caller must call Stop.
func (w *Watchers) Start(ctx context.Context, cluster bench.Cluster, base time.Time, sessions *atomic.Uint64, to bench.Recorder) bench.Recorder {
	w.start(ctx, cluster, base, sessions, to)
	for node := range cluster.Nodes() {
		one := &watcher{of: w, node: node, id: sessions.Add(1), latest: -bench.Never}
		w.all = append(w.all, one)
		w.running.Go(func() { w.history.Fail(one.run(w.ctx)) })
	}
	return &w.history
}

// Drain waits until every watcher has all changes of the load, at most for wait or [RedeliveryTime], and stops them.
// Only a later event shows that an earlier one is missing, so it sends the writes of a source as markers.
func (w *Watchers) Drain(ctx context.Context, writes bench.Source, wait time.Duration) (results.Messages, error) {
	began := time.Now()
	ctx, cancel := context.WithTimeout(ctx, max(wait, RedeliveryTime))
	defer cancel()
	m := results.Messages{Consumed: true}
	var marker uint64 // the revision of the first one that was acknowledged
	for n := 0; !m.Drained && ctx.Err() == nil && w.history.Err() == nil; n++ {
		var op bench.Op
		for op.Kind != bench.Write {
			writes.Next(&op)
		}
		if r, err := w.perform(ctx, &op, n%len(w.all), bench.Delivery); err == nil && marker == 0 {
			marker = r.Value
		}
		sleep.For(ctx, markerInterval)
		m.Drained = marker != 0 && !slices.ContainsFunc(w.all, func(one *watcher) bool { return one.awaits(marker) })
	}
	m.Drain = time.Since(began)
	return m, w.Stop()
}

// A watcher records the stream of one node. It implements [Stream].
type watcher struct {
	of   *Watchers
	node int
	id   uint64

	after   uint64        // the highest revision that it has, after which it resumes; 0 if it must read the state
	latest  time.Duration // of its last sample
	through atomic.Uint64 // it has all changes up to this revision
	broken  atomic.Bool   // its last sample is a failure
}

// run watches until ctx is done. It returns an error only if the client cannot watch at all.
func (w *watcher) run(ctx context.Context) error {
	session, err := w.of.cluster.Dial(ctx, w.of.cluster.Nodes()[w.node], w.id)
	if err != nil { // a session opens even if its node is down
		return fmt.Errorf("open the session of a watcher: %w", err)
	}
	defer session.Close()
	watchable, ok := innermost(session).(Watchable)
	if !ok {
		return errors.New("the system's client cannot watch keys")
	}
	for ctx.Err() == nil {
		if err := watchable.Watch(ctx, w.of.keys, w.after, w); ctx.Err() == nil {
			w.failed(err)
		}
		sleep.For(ctx, retryInterval)
	}
	return nil
}

// Started implements [Stream].
func (w *watcher) Started(listed uint64) {
	s := w.watch(bench.OK)
	s.SetThrough(bench.Revision(listed))
	w.record(s)
	w.advance(listed, listed)
}

// Changed implements [Stream].
func (w *watcher) Changed(c Change) {
	s := bench.Sample{Kind: bench.Receive, Outcome: bench.OK, Key: c.Key, Result: c.Value}
	s.SetRevision(bench.Revision(c.Revision))
	s.SetThrough(bench.Revision(c.Through))
	w.record(s)
	w.advance(c.Revision, c.Through)
}

// advance never goes back. If it did after an old event, the watcher itself would ask for repetitions.
func (w *watcher) advance(revision, through uint64) {
	w.after = max(w.after, revision)
	w.through.Store(max(w.through.Load(), through))
}

// watch returns the sample of a stream that starts or fails.
func (w *watcher) watch(outcome bench.Outcome) bench.Sample {
	s := bench.Sample{Kind: bench.Watch, Outcome: outcome}
	s.SetWatchedKeys(w.of.keys)
	return s
}

func (w *watcher) failed(err error) {
	s := w.watch(bench.Unknown)
	if compacted, ok := errors.AsType[*CompactedError](err); ok {
		s.Outcome = bench.Rejected
		s.SetRevision(bench.Revision(compacted.Revision))
		w.after = 0
	}
	w.record(s)
}

// record gives each sample a later time than the one before, because the times are all that keeps their order.
func (w *watcher) record(s bench.Sample) {
	w.latest = max(time.Since(w.of.base), w.latest+1)
	s.Due, s.Sent, s.Done = w.latest, w.latest, w.latest
	s.Session, s.Node, s.Class, s.Tries = w.id, uint16(w.node), bench.Delivery, 1
	w.broken.Store(s.Outcome != bench.OK)
	w.of.history.Add(s)
}

// awaits reports whether the watcher lacks a revision, and can still get it.
func (w *watcher) awaits(revision uint64) bool {
	nodes, inspectable := w.of.cluster.(bench.Inspector)
	down := inspectable && !nodes.Status(w.of.cluster.Nodes()[w.node]).Up
	hopeless := down && w.broken.Load() // a node that serves its watcher can miss a status request
	return !hopeless && w.through.Load() < revision
}
