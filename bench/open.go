package bench

import (
	"sync/atomic"
	"time"

	"nines/bench/internal/sendwindow"
)

type openStream struct {
	run      *run
	cfg      *Open
	count    counter
	inFlight atomic.Int64
	pools    []*pool // indexed by node
	tracker  Tracker // the picker, if it implements Tracker
	op       Op
	dropped  sampleBuffer
	next     time.Duration // when the next operation is due
	ended    bool          // the stream has no more operations
}

func newOpenStream(r *run, cfg *Open) *openStream {
	s := &openStream{run: r, cfg: cfg}
	s.tracker, _ = cfg.Picker.(Tracker)
	_, onTimeline := r.cluster.(Timed)
	for node := range r.nodes {
		p := &pool{stream: s, node: node}
		if cfg.Backpressure && !onTimeline {
			p.window = new(sendwindow.Window)
		}
		s.pools = append(s.pools, p)
	}
	return s
}

func (s *openStream) stats() StreamStats {
	st := s.count.stats(s.cfg.Class)
	for _, p := range s.pools {
		st.Warmup.Dropped += p.expired.warmup.Dropped
		st.Measured.Dropped += p.expired.measured.Dropped
	}
	return st
}

// earliest returns the stream whose next operation is due first, or nil if all have ended. There are few
// streams, so a linear search is enough.
func (r *run) earliest() *openStream {
	var first *openStream
	for _, s := range r.open {
		if !s.ended && (first == nil || s.next < first.next) {
			first = s
		}
	}
	return first
}

func (s *openStream) advance() {
	var ok bool
	s.next, ok = s.cfg.Arrivals()
	s.ended = !ok
}

// assign gives the stream's operation to a worker, which has not started on it yet. It returns nil if it
// drops or queues the operation.
func (s *openStream) assign(due, now time.Duration) *worker {
	node := s.cfg.Picker.Pick(&s.op)
	checkPick(node, len(s.pools))
	count := s.count.due(due)
	count.Due++
	inFlight := int(s.inFlight.Load())
	if inFlight >= s.cfg.MaxInFlight {
		count.Dropped++
		s.drop(due, node)
		return nil
	}
	s.inFlight.Add(1)
	if s.tracker != nil {
		s.tracker.Sent(node)
	}
	s.count.maxInFlight = max(s.count.maxInFlight, inFlight+1)
	return s.pools[node].assign(&s.op, due, now)
}

// finished counts an assigned operation as no longer in flight.
func (s *openStream) finished(node int) {
	s.inFlight.Add(-1)
	if s.tracker != nil {
		s.tracker.Done(node)
	}
}

// drop records the stream's operation as dropped.
func (s *openStream) drop(due time.Duration, node int) {
	sample := s.droppedSample(&s.op, due, node)
	s.run.submit(s.dropped.add(s.run, &sample))
}

func (s *openStream) droppedSample(op *Op, due time.Duration, node int) Sample {
	return Sample{
		Due: due, Sent: Never, Done: Never,
		Key: op.Key, Arg: op.Arg, Expect: op.Expect,
		User: op.User, Size: op.Size, Node: uint16(node),
		Kind: op.Kind, Outcome: Dropped, Class: s.cfg.Class,
	}
}

// close makes every session exit once its current operation is done.
func (s *openStream) close() {
	for _, p := range s.pools {
		p.close()
	}
}

// flush submits the remaining samples after all workers have exited.
func (s *openStream) flush() {
	s.run.submit(s.dropped.take())
	for _, p := range s.pools {
		s.run.submit(p.samples.take())
	}
}
