package stopwatch

import (
	"context"
	"fmt"
	"time"

	"nines/internal/say"
)

// A Pause is a time of which nothing is known, because of who asked.
type Pause struct {
	From, To time.Duration // on the base clock, which may stand still with the machine
	Slept    time.Duration // how long the machine slept in it
	Why      string
}

// beatEvery is how often it is looked whether this machine runs; lost is a pause that is one.
const (
	beatEvery = 100 * time.Millisecond
	lost      = time.Second
)

// beat notices when this process, or the machine, stood still.
func (w *Watch) beat(ctx context.Context) {
	tick := time.NewTicker(beatEvery)
	defer tick.Stop()
	last, asleep := w.now(), sleeping()
	for {
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
		now, slept := w.now(), sleeping()-asleep
		if p, ok := stoodStill(last, now, slept); ok {
			asleep += slept
			w.away(p)
			if w.Stood != nil {
				w.Stood(p)
			}
		}
		last = now
	}
}

// stoodStill says what happened between two looks, which were to be one beat apart.
func stoodStill(last, now, slept time.Duration) (Pause, bool) {
	switch {
	case slept > lost:
		return Pause{From: last, To: now, Slept: slept, Why: fmt.Sprintf("this machine slept for %s", say.Took(slept))}, true
	case now-last > lost:
		return Pause{From: last, To: now, Why: fmt.Sprintf("this program stood still for %s", say.Took(now-last))}, true
	}
	return Pause{}, false
}

func (w *Watch) away(p Pause) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.result.Away = append(w.result.Away, p)
}

// stood says why nothing was learnt in an outage, but for a time that would be none.
func (w *Watch) stood(down *Outage) (why string, ours bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, p := range w.result.Away {
		if down.Length-(min(p.To, down.To())-max(p.From, down.From)) < w.Shortest() {
			return p.Why, true
		}
	}
	return "", false
}
