package outage

import (
	"cmp"
	"iter"
	"slices"
	"time"
)

// A drain is the time after the last request was sent. Its responses thin out even if the service is healthy, so a
// silence in it is an outage only if the requests that wait are not the usual stragglers.
type drain struct {
	requests iter.Seq[Probe]
	rule     Rule
	waiting  []Probe // the requests that complete in the drain, in that order

	// The state at the start of the current silence:
	from       time.Duration // that start
	latestSent time.Duration // when the latest request that has succeeded was sent
	latencies  recent        // of the latest successes
}

// drainOf returns the drain that begins at a time.
func drainOf(requests iter.Seq[Probe], rule Rule, start time.Duration) *drain {
	d := &drain{requests: requests, rule: rule, from: start, latestSent: -never}
	for r := range requests {
		if r.Done > start {
			d.waiting = append(d.waiting, r)
		} else {
			d.complete(r)
		}
	}
	slices.SortFunc(d.waiting, func(a, b Probe) int { return cmp.Compare(a.Done, b.Done) })
	return d
}

func (d *drain) complete(r Probe) {
	if r.Outcome == Succeeded {
		d.latencies.add(r.latency())
		d.latestSent = max(d.latestSent, r.Sent)
	}
}

// gaps returns the outages of the drain. floor is that of the time before it.
func (d *drain) gaps(floor time.Duration) (gaps []Gap) {
	ordinary := d.ordinaryPause()
	floor = max(floor, d.rule.floor(ordinary), d.rule.MinLength)
	margin := max(d.rule.Period, ordinary)
	first := 0                // the first request that completes in the current silence
	end := len(d.waiting) - 1 // the wait of one request says nothing about the service
	for i, r := range d.waiting[:max(0, end)] {
		if r.Outcome != Succeeded && i < end-1 {
			continue
		}
		silence := Outage{From: d.from, To: r.Done, Censored: r.Outcome != Succeeded}
		if silence.Length() > floor && d.isOutage(silence, d.waiting[first:], floor) {
			g := Gap{Outage: silence, Lower: max(0, silence.Length()-margin), Upper: silence.Length() + d.rule.Period, span: silence}
			gaps = append(gaps, g)
		}
		for ; first <= i; first++ {
			d.complete(d.waiting[first])
		}
		d.from = r.Done
	}
	return gaps
}

func (d *drain) ordinaryPause() time.Duration {
	var pauses stretches
	previous := d.from
	for _, r := range d.waiting {
		if r.Outcome == Succeeded {
			pauses.add(r.Done - previous)
			previous = r.Done
		}
	}
	return pauses.ordinary(fewStretches)
}

// isOutage reports whether several requests were stuck in a silence. That needs one of two signs:
//   - The service had not got to most of them yet, and paused for longer than their dwindling number explains.
//   - They were not overdue at its start, and fewer requests had ever taken as long as it lasted.
func (d *drain) isOutage(silence Outage, waiting []Probe, floor time.Duration) bool {
	slowest := d.latencies.longest()
	var all, next, punctual int
	for _, r := range waiting {
		if r.Done-silence.From <= floor {
			continue
		}
		all++
		if r.Sent > d.latestSent {
			next++
		}
		if silence.From-r.Sent <= slowest {
			punctual++
		}
	}
	thinnedFloor := floor / time.Duration(max(1, all)) * time.Duration(len(d.waiting))
	if next > 1 && 2*next > all && silence.Length() > thinnedFloor {
		return true
	}
	return punctual > 1 && !d.hasPrecedents(silence, punctual)
}

// hasPrecedents reports whether n requests that completed before a silence took as long as it.
func (d *drain) hasPrecedents(silence Outage, n int) bool {
	for r := range d.requests {
		if r.Done <= silence.From && r.latency() >= silence.Length() {
			n--
		}
		if n == 0 {
			return true
		}
	}
	return false
}
