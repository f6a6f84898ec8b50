package bench

import (
	"fmt"
	"sync"
	"sync/atomic"
	"time"
)

type closedStream struct {
	run     *run
	cfg     *Closed
	count   counter
	backoff time.Duration
	workers []*closedWorker
	// instant is the time of the last operation that took zero time, and instantOps counts such
	// operations at that time. They detect a closed loop that keeps virtual time from advancing.
	instant, instantOps atomic.Int64
}

// closedBuffers is the most sample buffers that a closed stream has. With one for each of a thousand
// sessions, writing a sample would always miss the CPU's cache.
const closedBuffers = 64

type sharedBuffer struct {
	sync.Mutex
	sampleBuffer
	_ [48]byte // fills a cache line
}

func newClosedStream(r *run, cfg *Closed) *closedStream {
	s := &closedStream{run: r, cfg: cfg, backoff: cfg.Backoff}
	s.count.maxInFlight = cfg.Sessions
	if s.backoff == 0 {
		s.backoff = DefaultBackoff
	}
	buffers := make([]sharedBuffer, min(cfg.Sessions, closedBuffers))
	for i := range cfg.Sessions {
		w := &closedWorker{stream: s, source: cfg.Source(i), picker: cfg.Picker(i), samples: &buffers[i%len(buffers)]}
		w.tracker, _ = w.picker.(Tracker)
		for node := range r.nodes {
			w.slots = append(w.slots, newSlot(r, &s.count, s.cfg.Class, w.source, cfg.Dialer, node))
		}
		s.workers = append(s.workers, w)
	}
	return s
}

func (s *closedStream) start() {
	for _, w := range s.workers {
		s.run.start(w.run)
	}
}

// stats returns the stream's operation counts. It may be called only after all workers have exited.
func (s *closedStream) stats() StreamStats {
	st := s.count.stats(s.cfg.Class)
	for _, w := range s.workers {
		st.Warmup.Due += w.warmup
		st.Measured.Due += w.measured
	}
	return st
}

// A closedWorker is one sequential user. It keeps a session with each node that its picker chose, and
// uses one session at a time.
type closedWorker struct {
	stream           *closedStream
	source           Source
	picker           Picker
	tracker          Tracker // the picker, if it implements Tracker
	slots            []slot  // indexed by node
	op               Op
	samples          *sharedBuffer
	active           *slot // the slot with an operation in flight, or nil
	due              time.Duration
	warmup, measured uint64
	pause            *time.Timer
}

func (w *closedWorker) run() {
	r := w.stream.run
	defer w.end()
	defer r.recovered("a closed-loop session")
	due, until := r.now(), w.stream.cfg.Until
	for due < until && !r.stopped() && w.source.Next(&w.op) {
		node := w.picker.Pick(&w.op)
		checkPick(node, len(w.slots))
		w.active = &w.slots[node]
		s := new(Sample)
		w.due = due
		w.perform(node, s)
		due = s.Done
		failed := s.Outcome != OK
		if until != Never && w.stream.timeStalled(s) {
			r.fail(errTimeStalled)
		}
		w.record(s)
		if failed {
			due = w.backOff()
		}
	}
}

// maxInstantOps is the number of zero-time operations at one timestamp after which time is considered
// stalled. No real clock is that coarse, and no load sends that many at once.
const maxInstantOps = 1_000_000

// errTimeStalled stops a closed loop that would run forever, because virtual time advances only while
// all goroutines are blocked.
var errTimeStalled = fmt.Errorf("the closed loop cannot advance virtual time: %d operations completed in zero time; add link, fsync or service latency, or use an arrival rate", maxInstantOps)

// timeStalled counts op if it took zero time, and reports whether time has stopped advancing.
func (s *closedStream) timeStalled(op *Sample) bool {
	if op.Done > op.Sent {
		return false
	}
	if now := int64(op.Done); s.instant.Swap(now) != now {
		s.instantOps.Store(0)
	}
	return s.instantOps.Add(1) >= maxInstantOps
}

func (w *closedWorker) perform(node int, s *Sample) {
	if w.tracker != nil {
		w.tracker.Sent(node)
		defer w.tracker.Done(node)
	}
	w.active.perform(&w.op, w.due, w.due, s)
	w.active = nil
}

func (w *closedWorker) record(s *Sample) {
	if s.Due < 0 {
		w.warmup++
	} else {
		w.measured++
	}
	w.samples.Lock()
	full := w.samples.add(w.stream.run, s)
	w.samples.Unlock()
	w.stream.run.submit(full)
}

// backOff sleeps for the stream's backoff and returns the current time.
func (w *closedWorker) backOff() time.Duration {
	if timeline := w.stream.run.timeline; timeline != nil {
		timeline.Sleep(w.stream.backoff)
		return w.stream.run.now()
	}
	if w.pause == nil {
		w.pause = time.NewTimer(w.stream.backoff)
	} else {
		w.pause.Reset(w.stream.backoff)
	}
	select {
	case <-w.pause.C:
	case <-w.stream.run.ctx.Done():
		w.pause.Stop()
	}
	return w.stream.run.now()
}

// end closes the sessions and submits the remaining samples. After a panic it records the operation in
// flight but does not close its client, which may hold locks.
func (w *closedWorker) end() {
	if w.active != nil {
		s := new(Sample)
		w.active.recordPanic(&w.op, w.due, w.due, s)
		w.record(s)
	}
	for i := range w.slots {
		w.slots[i].retire()
	}
	w.samples.Lock()
	rest := w.samples.take()
	w.samples.Unlock()
	w.stream.run.submit(rest)
}
