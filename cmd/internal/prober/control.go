package prober

import (
	"context"
	"slices"
	"time"

	"nines/results"
	"nines/results/measure/outage"
)

// How often the control (the reference endpoint of --control) is probed, and the timeout of one such
// probe.
const (
	controlInterval = 100 * time.Millisecond
	controlTimeout  = time.Second
)

// controlState records when the control was unreachable.
type controlState struct {
	lastSuccess time.Duration
	down        bool
	past        []outage.Outage // finished outages of the control, each from the preceding success to the next one
}

func (p *Prober) pollControl(ctx context.Context) {
	tick := time.NewTicker(controlInterval)
	defer tick.Stop()
	for {
		probe, cancel := context.WithTimeout(ctx, controlTimeout)
		err := p.Control(probe)
		cancel()
		if ctx.Err() != nil {
			return
		}
		p.tracker.controlProbed(err == nil)
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
	}
}

func (t *tracker) controlProbed(ok bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	c, now := &t.control, t.now()
	if ok && c.down {
		c.past = append(c.past, outage.Outage{From: c.lastSuccess, To: now})
	}
	if c.down = !ok; ok {
		c.lastSuccess = now
	}
}

// during returns the outage of the control that covers more than half of o, if there is one. A control
// that failed long before o, while the service still responded, says nothing about this machine's network.
func (c *controlState) during(o outage.Outage) (outage.Outage, bool) {
	all := c.past
	if c.down {
		all = append(slices.Clip(all), outage.Outage{From: c.lastSuccess, To: o.To})
	}
	for _, down := range all {
		if min(down.To, o.To)-max(down.From, o.From) > o.Length()/2 && down.From > o.From-2*controlTimeout {
			return down, true
		}
	}
	return outage.Outage{}, false
}

// excludeByControl marks an outage of the cluster as unobserved if the control was down too, and reports
// whether it did. Only the cluster's outages qualify: while any probe succeeds, this machine has a network.
func (t *tracker) excludeByControl(o *Outage) bool {
	away, ok := t.withoutControl(o.Outage)
	if ok {
		o.Excluded = away.Why
		t.unobserved(away)
	}
	return ok
}

// withoutControl returns the unobserved period of an outage during which the control was down. It starts at the last
// success, so it overlaps no outage that was already reported.
func (t *tracker) withoutControl(o outage.Outage) (results.Away, bool) {
	down, ok := t.control.during(o)
	return results.Away{From: max(0, o.From-t.cluster.Step), To: max(o.To, down.To), Why: "the control was unreachable too"}, ok
}
