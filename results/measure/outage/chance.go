package outage

import (
	"math"
	"slices"
	"sort"
	"time"
)

// While some requests fail, a few in a row fail by chance. Such a run is no outage, however far it exceeds the floor
// of the healthy service. It is judged by the failures around it.

const (
	// chanceOfFalseOutage is the highest probability with which independent failures may explain an outage. That
	// takes about 13 failed probes if a third of those around it fail, and 20 if half do.
	chanceOfFalseOutage = 1e-6
	// The failure rate comes from at most this many successes, and this many probes, on each side of a pause.
	nearSuccesses, nearProbes = 100, 1000
)

// A Series identifies the probes that fail together if a node or a shard is down, or serves only one kind.
type Series uint32

// SeriesOf returns the series of a probe.
func SeriesOf(node, shard int, write bool) Series {
	s := Series(shard)<<17 | Series(node)<<1
	if write {
		s++
	}
	return s
}

// A History has the probes of a stream that are near a failure, in the order of their send times.
type History struct {
	probes  []Probe
	healthy int // the successes since the last failure
}

// Add adds the next probe.
func (h *History) Add(p Probe) {
	switch p.Outcome {
	case Failed:
		h.healthy = 0
	case Succeeded:
		h.healthy++
	default:
		return
	}
	if h.healthy <= 2*nearSuccesses { // further ones look the same from both sides
		h.probes = append(h.probes, p)
	}
}

// forgetOld bounds the memory of a watch.
func (h *History) forgetOld() {
	if len(h.probes) > 4*nearProbes {
		h.probes = slices.Delete(h.probes, 0, 2*nearProbes)
	}
}

func (h *History) sentBefore(at time.Duration) int {
	return sort.Search(len(h.probes), func(i int) bool { return h.probes[i].Sent >= at })
}

// ByChance reports whether all probes that were sent in a period failed, and the failures around it explain that.
func (h *History) ByChance(o Outage) bool {
	inside := h.probes[h.sentBefore(o.From):h.sentBefore(o.To)]
	if len(inside) == 0 || slices.ContainsFunc(inside, func(p Probe) bool { return p.Outcome == Succeeded }) {
		return false
	}
	return explains(h.failureRateAround(o, len(inside)), len(inside))
}

func explains(failureRate float64, failures int) bool {
	return math.Pow(failureRate, float64(failures)) > chanceOfFalseOutage
}

// failureRateAround returns the failure rate on the worse side of a run of failures, because a partial outage may
// begin or end with it.
func (h *History) failureRateAround(o Outage, run int) float64 {
	return max(failureRate(h.probes, h.sentBefore(o.From)-1, -1, run), failureRate(h.probes, h.sentBefore(o.To), +1, run))
}

// failureRate estimates how likely a probe is to fail by chance, from those on one side of a run of failures. It
// takes the nearest few or many, whichever gives more, because a partial outage may be short. A probe in flight
// counts as failed: it has waited for longer than the run.
//
// There are two counts of failures per success. Both estimate the rate of independent failures, and the lower is used:
//
//   - lapses are the times at which a series failed between two of its successes. A dead node has none.
//   - pauses are the runs of the whole stream that are under half as long as the given one. Chance makes more short
//     runs than long ones, whereas the outages of a flapping service must not excuse each other.
func failureRate(probes []Probe, first, direction, run int) (highest float64) {
	seen := map[Series]bool{}
	failing := map[Series]bool{} // it has only the series that succeeded
	var successes, lapses, pauses, failures int
	for i, n := first, 0; 0 <= i && i < len(probes) && n < nearProbes && successes < nearSuccesses; i, n = i+direction, n+1 {
		p := &probes[i]
		if p.Outcome == Unsent || p.Outcome == Canceled {
			continue
		}
		seen[p.Series] = true
		lapsed, alive := failing[p.Series]
		if p.Outcome != Succeeded {
			if alive {
				failing[p.Series] = true
				failures++
			}
			continue
		}
		failing[p.Series] = false
		successes++
		if lapsed {
			lapses++
		}
		if failures > 0 && 2*failures <= run {
			pauses++
		}
		failures = 0
		if count := min(lapses, pauses) - 1; count > 0 { // a single failure is no evidence of more
			// The probes of a dead series fail for certain.
			shareAlive := float64(len(failing)) / float64(len(seen))
			highest = max(highest, math.Pow(float64(count)/float64(successes), shareAlive))
		}
	}
	return highest
}

// pastFailureRate returns the failure rate before a pause that has just ended, which is all that a watch can know
// when it reports the pause.
func (m *Meter) pastFailureRate(p pause) float64 {
	if !m.Watch || !m.mayBeOutage(p) {
		return 0
	}
	past := m.history.probes[:m.history.sentBefore(p.sentFrom()+1)]
	if !p.bySendTime {
		past = slices.Concat(past, m.queue[:max(0, m.latestID+1-m.base)])
	}
	return failureRate(past, len(past)-1, -1, p.sent)
}

// byChance reports whether independent failures explain a pause. They do not explain that the success which ended it
// had to wait for as long as an outage.
func (m *Meter) byChance(p pause) bool {
	if p.sent == 0 || p.To-p.resumed-p.expected > m.Rule.floor(p.ordinary) {
		return false
	}
	// A closed loop sends nothing while it waits, but would have sent a request in each period.
	return explains(p.failureRate, max(p.sent, int(p.Length()/m.Period)))
}
