package prober

import (
	"cmp"
	"slices"
	"time"

	"nines/bench"
	"nines/results"
	"nines/results/measure/outage"
	"nines/results/measure/unfinished"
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

	peers        *unfinished.Peers // of all processed probes; one that is late counts as failed
	lastCanceled time.Duration     // when the latest canceled probe outside an outage was sent
	suspects     []suspect         // oldest first, and all after period.To; empty without a period
}

// A suspect is a canceled probe that would have been bad, unless a later peer turns out to be good.
type suspect struct {
	sent     time.Duration
	evidence *unfinished.Evidence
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
		if d.period != nil && p.Sent-max(d.period.To, d.lastCanceled) > max(degradedPause, 10*t.cluster.Period) {
			changed = append(changed, d.end(false)...)
		}
		if p.Done == bench.Never || p.Outcome == outage.Unsent {
			continue
		}
		s := p.sample()
		lane := unfinished.LaneOf(&s, slices.Index(t.shards, p.shard))
		if p.Outcome == outage.Canceled {
			if evidence := d.peers.AddUnfinished(lane, &s); !down {
				d.skip(p, evidence)
			}
			continue
		}
		late := p.Done-p.Sent > t.deadline
		d.peers.AddFinished(lane, &s, p.Outcome == outage.Failed || late)
		if !down {
			changed = append(changed, d.add(p, late, t.cluster.Period)...)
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

// skip keeps a degraded period open over a probe that was canceled. The good probes before it are left out too, because
// to count only the quick ones would understate the failures.
func (d *degradation) skip(p *probe, evidence *unfinished.Evidence) {
	d.lastCanceled = p.Sent
	d.good = 0
	if d.period != nil && evidence.WouldHaveFailed() {
		d.suspects = append(d.suspects, suspect{p.Sent, evidence})
	}
}

// add counts a probe toward the degraded period. It returns a notice when the period becomes long enough
// to report.
func (d *degradation) add(p *probe, late bool, resolution time.Duration) []Notice {
	if p.reason == "" && !late {
		d.good++
		return nil
	}
	d.suspects = nil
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
	for _, s := range d.suspects {
		if s.sent < d.period.To {
			panic("prober: a canceled probe would shorten its degraded period")
		}
		if s.evidence.WouldHaveFailed() {
			d.period.To = s.sent
		}
	}
	d.suspects = nil
	if d.period.Ongoing = ongoing; d.announced {
		ended = append(ended, Notice{Incident: *d.period})
	}
	d.period, d.announced = nil, false
	return ended
}
