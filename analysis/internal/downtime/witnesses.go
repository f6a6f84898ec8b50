package downtime

import (
	"math"
	"time"

	"nines/results/measure/outage"
)

// A pause in the workload's successes may only be a pause in its requests, or a few unlucky ones. It is an outage only if
// enough witnesses failed or waited in it.

// firstOf returns the index of the first request whose response was expected in a period without a success. The
// service has passed over those before its last success. In an open loop, a request that has long been waiting says
// nothing either, because new ones take its place.
func (st *requestStream) firstOf(o outage.Outage) int {
	first := st.sentBefore(o.From)
	for ; first > 0; first-- {
		r := &st.requests[first-1]
		served := r.Outcome == outage.Succeeded && (r.Done <= o.From || r.latency() <= st.maxLatency)
		if served || !st.closed && r.Sent < o.From-st.maxLatency {
			break
		}
	}
	return first
}

// witnesses returns the requests that show a period without a success to be an outage.
func (st *requestStream) witnesses(o outage.Outage) (all []request) {
	first := st.firstOf(o)
	for _, r := range st.requests[first:max(first, st.sentBefore(o.To))] {
		waited := r.Done > o.From && min(r.Done, o.To)-r.Sent > st.maxLatency
		failed := r.Outcome != outage.Succeeded && r.Done <= o.To && r.Done >= o.From-st.maxLatency
		if r.unserved(st.maxLatency) && (waited || failed) {
			all = append(all, r)
		}
	}
	return all
}

// chanceOfFalseOutage is the highest probability with which independent failures may explain an outage of the workload.
// A trial has thousands of pauses, and the failure rate is only an estimate.
const chanceOfFalseOutage = 1e-9

// excludesChance reports whether a period has more witnesses than the failures around it explain. It counts requests
// and not time, so it holds for any arrivals. That takes 7 witnesses in a healthy service, 30 if every other request
// fails anyway, and about 450 if nearly all do.
func (st *requestStream) excludesChance(o outage.Outage, witnesses []request) bool {
	waiting := func(r request) bool { return r.latency() > st.maxLatency }
	// A closed loop sends nothing while it waits, so two waiting sessions are enough. One says nothing about the service.
	if st.closed && count(witnesses, waiting) > 1 {
		return true
	}
	// If most requests around the period are slow too, only the longest waits in it stand out.
	for _, maxLatency := range []time.Duration{st.maxLatency, max(st.maxLatency, o.Length()/2)} {
		n := count(witnesses, func(r request) bool { return r.unserved(maxLatency) })
		if math.Pow(st.failureRateAround(o, maxLatency), float64(n)) <= chanceOfFalseOutage {
			return true
		}
	}
	return false
}

func count(all []request, has func(request) bool) (n int) {
	for _, r := range all {
		if has(r) {
			n++
		}
	}
	return n
}

// failureRateAround estimates the probability that a request near a period is not served, by Laplace's rule of
// succession. The worse side counts, if it has enough requests to be judged alone.
func (st *requestStream) failureRateAround(o outage.Outage, maxLatency time.Duration) float64 {
	estimate := func(n neighbors) float64 { return float64(n.followed+1) / float64(n.served+2) }
	before := st.neighbors(st.sentBefore(o.From), -1, maxLatency)
	after := st.neighbors(st.sentBefore(o.To), +1, maxLatency)
	if before.served < minResponses || after.served < minResponses {
		return estimate(neighbors{before.served + after.served, before.followed + after.followed})
	}
	return max(estimate(before), estimate(after))
}

// neighbors are the nearest served requests in one direction. Counting those that an unserved request follows, and not
// the unserved ones, keeps a neighboring outage from raising the failure rate.
type neighbors struct{ served, followed int }

func (st *requestStream) neighbors(from, direction int, maxLatency time.Duration) (n neighbors) {
	const farthest = 10_000 // a slow period can have thousands of pauses and no served request
	first, end := max(0, from-farthest), min(len(st.requests), from+farthest)
	afterServed := false
	for i := min(from, end-1); first <= i && i < end && n.served < minResponses; i += direction {
		r := &st.requests[i]
		unserved := r.unserved(maxLatency) || r.aborted // contention goes on after a fault, where aborts are witnesses
		if !unserved && (r.excused || !r.committed()) {
			continue
		}
		if afterServed {
			n.served++
		}
		if afterServed && unserved {
			n.followed++
		}
		afterServed = !unserved
	}
	return n
}

// longestWithoutCommit returns the longest time before another in which requests were aborted and none succeeded.
// Contention alone can starve transactions for that long.
func (st *requestStream) longestWithoutCommit(until time.Duration) (longest time.Duration) {
	const none = time.Duration(math.MinInt64)
	since := none
	for _, r := range st.requests[:st.sentBefore(until)] {
		if since == none && r.aborted {
			since = r.Sent
		}
		if since != none {
			longest = max(longest, r.Sent-since)
		}
		if r.committed() {
			since = none
		}
	}
	return longest
}
