package trial

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"nines/bench"
	"nines/internal/eventloop"
	"nines/internal/sleep"
)

// A period is the measured period. It can be shortened while it runs, when the last episode is over or
// the trial is interrupted.
type period struct {
	until atomic.Int64  // nanoseconds since the base instant
	known chan struct{} // closed when until is final
	once  sync.Once
}

func newPeriod(atMost time.Duration) *period {
	p := &period{known: make(chan struct{})}
	p.until.Store(int64(atMost))
	return p
}

// end fixes the end of the period at a future time, or at its planned end if that is earlier. Only the
// first call has an effect, and it returns true.
func (p *period) end(at time.Duration) (first bool) {
	p.once.Do(func() {
		p.until.Store(min(p.until.Load(), int64(at)))
		close(p.known)
		first = true
	})
	return first
}

func (p *period) length() time.Duration { return time.Duration(p.until.Load()) }

func (t *trial) sleepUntil(ctx context.Context, at time.Duration) bool {
	return sleep.For(ctx, time.Until(t.base.Add(at)))
}

// endWithPeriod makes all streams of a load end with the period.
func (t *trial) endWithPeriod(load *bench.Config) {
	for i := range load.Open {
		t.period.stop(&load.Open[i])
	}
	loop := eventloop.Of(t.loadTarget) // an event loop's clock may lag behind time.Now
	for i := range load.Closed {
		t.period.stopClosed(&load.Closed[i], func() time.Duration { return loop.Since(t.base) })
	}
}

// stop makes an open-loop stream end with the period. The generator reads one arrival ahead, so the
// source ends the stream when that arrival is due.
func (p *period) stop(s *bench.Open) {
	var last time.Duration // the last arrival returned
	arrivals := s.Arrivals
	s.Arrivals = func() (due time.Duration, ok bool) {
		last, ok = arrivals()
		return last, ok
	}
	s.Source = p.bound(s.Source, func() time.Duration { return last })
	if skip := s.Skip; skip != nil {
		s.Skip = func() bool { return last < p.length() && skip() }
	}
}

// stopClosed makes a closed-loop stream end with the period. Its operations are due when they are
// requested.
func (p *period) stopClosed(s *bench.Closed, now func() time.Duration) {
	of := s.Source
	s.Source = func(i int) bench.Source { return p.bound(of(i), now) }
}

// bound wraps a source so that it ends with the period.
func (p *period) bound(s bench.Source, due func() time.Duration) bench.Source {
	c := boundedSource{p, s, due}
	if o, ok := s.(bench.Observer); ok {
		return boundedObserver{c, o}
	}
	return c
}

type boundedSource struct {
	*period
	source bench.Source
	due    func() time.Duration // due time of the next operation
}

// Next implements [bench.Source].
func (c boundedSource) Next(op *bench.Op) bool { return c.due() < c.length() && c.source.Next(op) }

type boundedObserver struct {
	boundedSource
	bench.Observer
}
