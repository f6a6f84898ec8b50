package election

import (
	"sync"
	"sync/atomic"
	"time"

	"nines/bench"
)

// A history keeps the contenders' samples until the load's recorder takes them. The first election comes before
// the base instant is known.
type history struct {
	sessions *atomic.Uint64

	mu      sync.Mutex
	pending []pendingSample
}

type pendingSample struct {
	bench.Sample
	sent, done time.Time
}

func (h *history) add(s bench.Sample, sent, done time.Time) {
	s.Class = bench.Contender
	s.Session = h.sessions.Add(1)
	s.Tries = 1
	h.mu.Lock()
	defer h.mu.Unlock()
	h.pending = append(h.pending, pendingSample{s, sent, done})
}

func (h *history) take(base time.Time) (batch []bench.Sample) {
	h.mu.Lock()
	defer h.mu.Unlock()
	for _, p := range h.pending {
		p.Due = p.sent.Sub(base)
		p.Sent = p.Due
		p.Done = p.done.Sub(base)
		batch = append(batch, p.Sample)
	}
	h.pending = nil
	return batch
}

// A recorder adds the contenders' samples to those of the load.
type recorder struct {
	history *history
	base    time.Time
	to      bench.Recorder
}

// Record implements [bench.Recorder].
func (r *recorder) Record(batch []bench.Sample) error {
	if err := r.flush(); err != nil {
		return err
	}
	return r.to.Record(batch)
}

func (r *recorder) flush() error {
	if own := r.history.take(r.base); len(own) > 0 {
		return r.to.Record(own)
	}
	return nil
}
