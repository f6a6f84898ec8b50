package contact

import (
	"context"
	"time"
)

// A Pacer spaces requests evenly. A nil Pacer delays nothing.
type Pacer struct {
	interval time.Duration
	next     chan time.Time // the earliest time of the next request; the caller that is first in line holds it
}

// NewPacer returns a pacer for a number of requests per second.
func NewPacer(rate float64) *Pacer {
	p := &Pacer{interval: time.Duration(float64(time.Second) / rate), next: make(chan time.Time, 1)}
	p.next <- time.Time{}
	return p
}

// Wait returns when one more request may be sent, or with an error when ctx has ended.
func (p *Pacer) Wait(ctx context.Context) error {
	if p == nil || ctx.Err() != nil {
		return ctx.Err()
	}
	var next time.Time
	select {
	case next = <-p.next:
	case <-ctx.Done():
		return ctx.Err()
	}
	select {
	case <-time.After(time.Until(next)):
		p.next <- time.Now().Add(p.interval)
		return nil
	case <-ctx.Done():
		p.next <- next
		return ctx.Err()
	}
}

// spacing returns the time between two requests.
func (p *Pacer) spacing() time.Duration {
	if p == nil {
		return 0
	}
	return p.interval
}
