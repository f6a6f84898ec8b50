package trial

import (
	"cmp"
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"nines/bench"
	"nines/bench/internal/earlyend"
	"nines/internal/sleep"
	"nines/results"
)

// floodPoll is prime, so that a poll does not coincide with the events of a schedule.
const floodPoll = 250_000_013 * time.Nanosecond

var errFlood = errors.New("the nodes flooded each other with messages, so the trial was stopped")

// stopAtFlood cancels the returned context if the nodes on an event loop send far more messages than their work needs. Nodes whose
// state a bug has corrupted can do so forever, and virtual time then hardly advances. end returns the reason why the trial failed.
func (t *trial) stopAtFlood(ctx context.Context) (_ context.Context, end func(failure error) error) {
	f := &t.result.Facts
	if t.EarlyEnd.AtFlood == nil || f.Engine != results.EventLoop {
		return ctx, func(failure error) error { return failure }
	}
	requests := new(sampleCounter)
	t.Recorder = bench.Tee(t.Recorder, requests)
	ctx, stop := context.WithCancelCause(ctx)
	var polling sync.WaitGroup
	polling.Go(func() {
		for sleep.For(ctx, floodPoll) {
			heartbeats := uint64(time.Since(t.started) / cmp.Or(f.Heartbeat, time.Second))
			flooded := t.cost().Messages > floodLimit(len(f.Nodes), requests.Load(), heartbeats)
			if flooded && t.EarlyEnd.AtFlood() {
				stop(errFlood)
			}
		}
	})
	return ctx, func(failure error) error {
		stop(nil)
		polling.Wait()
		if !errors.Is(context.Cause(ctx), errFlood) {
			return failure
		}
		f.Statuses = nil                                                     // the nodes have had no time to converge
		if in, ok := t.cluster.(bench.Inspector); ok && f.Guarantees.Led() { // but equal positions in one log must have equal states
			f.Statuses = t.statuses(in)
		}
		t.note(earlyend.NoteFlood, errFlood.Error())
		return errFlood
	}
}

// floodLimit allows each request and each heartbeat several rounds in which all nodes send to all, and more for catching up.
func floodLimit(nodes int, requests, heartbeats uint64) uint64 {
	const rounds, spareRounds = 4, 2000
	return uint64(nodes*nodes) * (rounds*(requests+heartbeats) + spareRounds)
}

type sampleCounter struct{ atomic.Uint64 }

// Record implements [bench.Recorder].
func (c *sampleCounter) Record(batch []bench.Sample) error {
	c.Add(uint64(len(batch)))
	return nil
}
