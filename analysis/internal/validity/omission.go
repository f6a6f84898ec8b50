package validity

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"time"

	"nines/analysis/internal/downtime"
	"nines/analysis/internal/flaws"
	"nines/analysis/internal/number"
	"nines/analysis/internal/record"
	"nines/analysis/stats"
	"nines/bench"
	"nines/internal/humanize"
)

const (
	gateOmission = "coordinated omission"
	// stallFactor is how many times longer than the median a request must take to count as stalled.
	stallFactor = 10
	// omissionDeviations is by how many standard deviations of random arrivals the load must have dropped.
	omissionDeviations = 3
)

// FoundOmission reports whether the checks of a trial found that its load dropped while the service stalled.
func FoundOmission(gates []Gate) bool {
	return slices.ContainsFunc(gates, func(g Gate) bool { return g.Name == gateOmission })
}

// A stall is a period in which the service was down, or held requests for unusually long.
type stall struct {
	record.Period
	wait    time.Duration // the longest for which it held a request
	down    bool          // it is a full outage
	failed  bool          // a request failed in it
	omitted float64       // the further requests that the load around it would have sent
}

// checkOmission warns if the load dropped while the service stalled. It goes by the requests alone, because few logs
// say whether their tool ran a closed loop, and an open loop turns into one when it runs out of workers.
func (t *trial) checkOmission(c *checklist) {
	stalls := t.withOmissions(t.stalls(c.measured))
	if len(stalls) == 0 {
		return
	}
	var omitted float64
	var length time.Duration
	for _, s := range stalls {
		omitted += s.omitted
		length += s.To - s.From
	}
	saw := fmt.Sprintf("While the service stalled for %s, the load sent about %.0f fewer requests than at its usual rate. Percentiles and ratios of requests understate that time.",
		humanize.Millis(number.Millis(length)), t.unthinned(omitted))
	c.add(warning(gateOmission, false, saw, "Use an open loop, which keeps sending during a stall."), func(p *metricPeriod) []flaws.Impact {
		return t.omissionImpacts(stalls, p)
	})
}

// stalls returns the stalls in the measured period, in order and without overlaps.
func (t *trial) stalls(s *Measured) (merged []stall) {
	all := t.stalledRequests()
	for i, stream := range append([]downtime.Outages{s.Gaps, s.SLO}, s.OtherOutages...) {
		for _, o := range stream.List {
			down := stall{From: number.Duration(o.Start), To: number.Duration(o.Start + o.Length), down: i == 0}
			if t.Facts.OmitsFailures() { // the requests that waited have no rows
				down.wait = down.To - down.From
			}
			all = append(all, down)
		}
	}
	slices.SortFunc(all, func(a, b stall) int { return cmp.Compare(a.From, b.From) })
	for _, next := range all {
		next.From = max(next.From, 0)
		next.To = min(next.To, t.End)
		// The load may have ended as planned, unless it ended with the start of a full outage.
		if endedLoad := next.down && t.LoadEnd()-next.From < healthyTime; !endedLoad {
			next.To = min(next.To, t.LoadEnd())
		}
		switch last := len(merged) - 1; {
		case next.From >= next.To:
		case last >= 0 && next.From <= merged[last].To:
			merged[last].To = max(merged[last].To, next.To)
			merged[last].wait = max(merged[last].wait, next.wait)
		default:
			merged = append(merged, next)
		}
	}
	return merged
}

// stalledRequests returns the times of the requests that missed the deadline, and took far longer than others of
// their kind and label.
func (t *trial) stalledRequests() (all []stall) {
	type class struct {
		kind  bench.Kind
		label uint64
	}
	classOf := func(s *bench.Sample) class {
		if e := t.Facts.Elsewhere; e != nil && e.Log != nil {
			return class{s.Kind, s.Key}
		}
		return class{kind: s.Kind}
	}
	slow := t.Requests.Where(func(s *bench.Sample) bool { return s.Done != bench.Never && s.Done-s.Due > t.Facts.Deadline })
	if slow.Len() == 0 {
		return nil
	}
	latencies := map[class][]time.Duration{}
	for s := range t.Requests.All {
		if s.Outcome == bench.OK {
			latencies[classOf(s)] = append(latencies[classOf(s)], s.Response())
		}
	}
	for _, own := range latencies {
		slices.Sort(own)
	}
	for s := range slow.All {
		own := latencies[classOf(s)]
		if wait := s.Done - s.Due; own == nil || wait/stallFactor > own[len(own)/2] {
			all = append(all, stall{From: s.Due, To: s.Done, wait: wait})
		}
	}
	return all
}

// withOmissions returns the stalls in which significantly fewer requests were due than both before and after them.
func (t *trial) withOmissions(stalls []stall) (found []stall) {
	if len(stalls) == 0 {
		return nil
	}
	var calm calmTime
	starts := make([]time.Duration, len(stalls)) // in calm time
	var from time.Duration
	for i, s := range stalls {
		calm.add(t.DueIn(from, s.From), from, s.From)
		starts[i] = calm.length
		from = s.To
	}
	calm.add(t.DueIn(from, t.End), from, max(from, t.LoadEnd()))
	for i, s := range stalls {
		length := s.To - s.From
		due := t.DueIn(s.From, s.To)
		expected := calm.rateAround(starts[i], max(length, healthyTime)) * length.Seconds()
		withoutResult := record.CountBetween(t.Forgotten, s.From, s.To) // they were due on time, so the load did not drop
		s.omitted = expected - float64(due.Len()+withoutResult)
		if s.omitted > max(flaws.Tolerance*expected, omissionDeviations*math.Sqrt(expected)) {
			for r := range due.All {
				if r.Outcome != bench.OK {
					s.failed = true
				} else {
					s.wait = max(s.wait, r.Response())
				}
			}
			found = append(found, s)
		}
	}
	return found
}

// calmTime is the measured period with its stalls cut out.
type calmTime struct {
	dues   []time.Duration
	length time.Duration
}

func (c *calmTime) add(requests record.Ops, from, to time.Duration) {
	for s := range requests.All {
		c.dues = append(c.dues, c.length+s.Due-from)
	}
	c.length += to - from
}

// rateAround returns the requests per second before or after a time, whichever is lower, so that a ramp is no
// omission. A side with too little time does not count.
func (c *calmTime) rateAround(at, window time.Duration) float64 {
	before := min(at, window)
	after := min(c.length-at, window)
	switch {
	case min(before, after) >= healthyTime:
		return min(c.rate(at-before, at), c.rate(at, at+after))
	case before+after == 0:
		return 0
	}
	return c.rate(at-before, at+after)
}

func (c *calmTime) rate(from, to time.Duration) float64 {
	first, _ := slices.BinarySearch(c.dues, from)
	end, _ := slices.BinarySearch(c.dues, to)
	return float64(end-first) / (to - from).Seconds()
}

// omissionImpacts assumes that the omitted requests would have fared as badly as any that was sent in their stall.
func (t *trial) omissionImpacts(stalls []stall, p *metricPeriod) (out []flaws.Impact) {
	var omitted, failed float64
	var wait time.Duration
	for _, s := range stalls {
		inside := min(s.To, p.to) - max(s.From, p.from)
		if inside <= 0 || p.kind == beforeFaults && s.To > p.to && len(t.Spans) > 0 { // that stall belongs to the fault
			continue
		}
		n := s.omitted * inside.Seconds() / (s.To - s.From).Seconds()
		omitted += n
		if s.failed {
			failed += n
		}
		wait = max(wait, s.wait)
	}
	add := func(group flaws.MetricGroup, n float64, size number.MS) {
		if n >= 1 {
			out = append(out, flaws.Impact{Metrics: group, Error: size, Hides: true, Omitted: t.unthinned(n)})
		}
	}
	add(flaws.SLO, omitted, 0)
	add(flaws.Errors, failed, 0)
	period := t.periodOfRequests(p)
	var latencies []time.Duration
	for s := range t.DueIn(period.From, period.To).All {
		if s.Outcome == bench.OK {
			latencies = append(latencies, s.Response())
		}
	}
	if len(latencies) == 0 {
		return out
	}
	slices.Sort(latencies)
	for i, q := range []float64{0.5, 0.9, 0.99, 0.999} {
		corrected := wait
		if rank := stats.Rank(q, len(latencies)+int(omitted)); rank <= len(latencies) {
			corrected = min(wait, latencies[rank-1])
		}
		if rise := corrected - latencies[stats.Rank(q, len(latencies))-1]; rise > 0 {
			add(flaws.LatencyGroups()[i], omitted, number.Millis(rise))
		}
	}
	return out
}

// unthinned converts a number of the requests in memory to a number of all requests.
func (t *trial) unthinned(n float64) float64 {
	if t.Thinned != nil {
		n /= t.Thinned.LoadShare
	}
	return math.Round(n)
}
