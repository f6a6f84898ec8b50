package prober

import (
	"context"
	"time"

	"nines/internal/humanize"
	"nines/results"
	"nines/results/measure/outage"
)

const (
	heartbeatInterval = 100 * time.Millisecond
	minSuspension     = time.Second // a shorter pause of the prober counts as a stall, not a suspension
)

// detectSuspensions notices when this process was paused or the machine was asleep.
func (p *Prober) detectSuspensions(ctx context.Context) {
	tick := time.NewTicker(heartbeatInterval)
	defer tick.Stop()
	asleep := timeAsleep()
	for ctx.Err() == nil {
		select {
		case <-ctx.Done(): // check once more: the run may have ended during a suspension
		case <-tick.C:
		}
		total := timeAsleep()
		p.tracker.heartbeat(total - asleep)
		asleep = total
	}
}

// heartbeat records that the process is running, and how long the machine has slept since the
// last heartbeat.
func (t *tracker) heartbeat(slept time.Duration) {
	t.mu.Lock()
	defer t.mu.Unlock()
	now := t.now()
	if s, ok := suspension(t.lastHeartbeat, now, slept); ok {
		t.unobserved(s)
		t.suspensions = append(t.suspensions, s)
	}
	t.lastHeartbeat = now
}

// suspension returns the suspension between two consecutive heartbeats, if there was one. The
// trial's clock stops while the machine sleeps.
func suspension(last, now, slept time.Duration) (results.Away, bool) {
	switch {
	case slept > minSuspension:
		return results.Away{From: last, To: now, Slept: slept, Why: "this machine was asleep for " + humanize.Took(slept)}, true
	case now-last > minSuspension:
		return results.Away{From: last, To: now, Why: "nines was suspended for " + humanize.Took(now-last)}, true
	}
	return results.Away{}, false
}

// EndUnobserved ends the measured period, of which the part after since says nothing about the service.
func (p *Prober) EndUnobserved(since time.Time, why string) {
	t := p.tracker
	t.mu.Lock()
	defer t.mu.Unlock()
	now := t.now()
	if t.ended.Load() {
		now = t.length
	}
	if from := max(0, since.Sub(t.base)); from < now {
		period := results.Away{From: from, To: now, Why: why}
		t.unobserved(period)
		t.suspensions = append(t.suspensions, period)
	}
	t.endAt(now)
}

// unobserved records a period that says nothing about the service. The caller holds the lock.
func (t *tracker) unobserved(a results.Away) {
	t.away = append(t.away, a)
	t.blind.Unobserved = append(t.blind.Unobserved, outage.Outage{From: a.From, To: a.To})
}

// noteLag records a stall if the probe that is sent now is late enough to contribute to a gap.
// Probes are sent in the order of their due times.
func (t *tracker) noteLag(due time.Duration) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.lastDue = due
	t.stallIfLate(due, t.now())
}

// noteUnscheduledLag is like noteLag for a probe whose due time is not known. It was due at most one step
// after the previous one.
func (t *tracker) noteUnscheduledLag() {
	t.mu.Lock()
	defer t.mu.Unlock()
	now := t.now()
	t.stallIfLate(t.lastDue+t.step, now)
	t.lastDue = max(0, now)
}

// stallIfLate records a stall if a probe is sent too long after it was due. The caller holds the lock.
func (t *tracker) stallIfLate(due, sent time.Duration) {
	if t.lastSent > due { // probes that are all equally late still observe the service
		due = t.lastSent + t.step
	}
	if sent-due > 2*t.cluster.Noticeable()/3 {
		t.blind.AddStall(outage.Outage{From: due, To: sent})
	}
	t.lastSent = sent
}

// noteStall records a period in which the prober could have sent more probes.
func (t *tracker) noteStall(period outage.Outage) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.blind.AddStall(period)
}
