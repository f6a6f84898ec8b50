package prober

import (
	"cmp"
	"slices"
	"time"

	"nines/bench"
	"nines/internal/measurement/outage"
	"nines/results"
)

// A degraded period starts with a probe that fails or misses the deadline outside any outage, and lasts
// while more of them follow. It is reported if it is more than a single hiccup.
const (
	minDegradedProbes = 3
	minDegradedLength = time.Second
	degradedPause     = 3 * time.Second // a degraded period ends after this time, or ten probe periods, without a bad probe
)

// A degradation finds the degraded periods in the probes, which it processes in the order they were
// sent.
type degradation struct {
	queue     []*probe // probes not processed yet
	period    *results.Incident
	good      int // probes since the last bad one
	announced bool

	// Since the last bad probe:
	abandoned                   time.Duration // when the latest abandoned probe was sent
	longestWait, longestLatency time.Duration // of the abandoned probes, and of the good ones
}

// takeDegraded returns the degraded periods that have begun or ended since the last call. The caller
// holds the lock.
func (t *tracker) takeDegraded(final bool) (changed []Notice) {
	d, now := &t.degradation, t.now()
	for ; len(d.queue) > 0; d.queue = d.queue[1:] {
		p := d.queue[0]
		down, known := t.inOutage(p, now)
		if !final && !known {
			break
		}
		if d.period != nil && p.Sent-max(d.period.To, d.abandoned) > max(degradedPause, 10*t.cluster.Period) {
			changed = append(changed, d.end(false)...)
		}
		switch {
		case p.Done == bench.Never, p.Outcome == outage.Unsent, down:
		case p.Outcome == outage.Abandoned:
			d.skip(p)
		default:
			changed = append(changed, d.add(p, p.Done-p.Sent > t.deadline, t.cluster.Period)...)
		}
	}
	if final && d.period != nil {
		changed = append(changed, d.end(t.length-d.period.To < minDegradedLength)...)
	}
	return changed
}

// inOutage reports whether a probe was in flight during an outage of the service or its node, if that is
// known yet. It forgets the outages that ended before the probe was sent.
func (t *tracker) inOutage(p *probe, now time.Duration) (down, known bool) {
	if p.Done == bench.Never {
		return false, false
	}
	known = now >= p.Done+t.delay
	for _, s := range t.streamsOf(p) {
		s.outages = slices.DeleteFunc(s.outages, func(o outage.Outage) bool { return o.To < p.Sent })
		if len(s.outages) > 0 && s.outages[0].From-s.Step <= p.Done {
			return true, true
		}
		if gap, ok := s.Unjudged(); ok && gap.From <= p.Done {
			known = false
		} else if s.last.Sent < p.Sent { // nothing has succeeded since, which is an outage if it lasts
			if known = false; s.sinceLast.announced && s.sinceLast.cause != "" || t.ended.Load() {
				return true, true
			}
		}
	}
	return false, known
}

// skip keeps a degraded period open over a probe that was abandoned. The good probes before it are left out too, because
// to count only the quick ones would understate the failures.
func (d *degradation) skip(p *probe) {
	d.abandoned = p.Sent
	d.longestWait = max(d.longestWait, p.Done-p.Sent)
	d.good = 0
}

// add counts a probe toward the degraded period. It returns a notice when the period becomes long enough
// to report.
func (d *degradation) add(p *probe, late bool, resolution time.Duration) []Notice {
	if p.reason == "" && !late {
		d.good++
		d.longestLatency = max(d.longestLatency, p.Done-p.Sent)
		return nil
	}
	d.longestWait = 0
	d.longestLatency = 0
	if d.period == nil {
		d.period, d.good = &results.Incident{Kind: results.Degraded, From: p.Sent, Within: resolution, Ongoing: true}, 0
	}
	i := d.period
	i.To, i.Probes, i.Error, d.good = p.Sent, i.Probes+d.good+1, cmp.Or(i.Error, p.reason), 0
	if p.reason != "" {
		i.Failed++
	} else {
		i.Late++
	}
	if d.announced || i.Failed+i.Late < minDegradedProbes || i.Length() < minDegradedLength {
		return nil
	}
	d.announced = true
	return []Notice{{*i, true}}
}

// end closes the degraded period, and returns a notice if the period was long enough to report.
func (d *degradation) end(ongoing bool) (ended []Notice) {
	if d.longestWait > d.longestLatency { // no probe as slow as the abandoned ones has been good
		d.period.To = d.abandoned
	}
	if d.period.Ongoing = ongoing; d.announced {
		ended = append(ended, Notice{Incident: *d.period})
	}
	d.period, d.announced = nil, false
	return ended
}
