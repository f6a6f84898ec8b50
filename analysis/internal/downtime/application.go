package downtime

import (
	"slices"
	"time"

	"nines/analysis/internal/number"
	"nines/analysis/internal/record"
	"nines/bench"
	"nines/results/measure/faultrecord"
	"nines/results/measure/outage"
)

// An application recovers later than the service that it uses, because of its connection pool, its
// timeouts and any proxy in between. An outage therefore has two lengths. The service's outage lasts
// until the first node answers a direct probe. The application's outage lasts until the workload
// succeeds again through [results.Facts].Route, or through the user's own application.
//
// The workload has no period, so the mean interval between its requests takes that place.

// minResponses is the number of responses before the first fault that is needed to estimate their usual
// interval.
const minResponses = 20

// application returns the periods in which the workload was not served. They are not measured if
// clients connect to the nodes directly.
func (t *trial) application() outages {
	requests, cadence := t.routedRequests()
	if t.Kind().HasApplication() {
		requests, cadence = t.applicationRequests()
	}
	if cadence.Step <= 0 || t.ClientFailed() {
		return outages{gaps: notMeasured, slo: notMeasured}
	}
	st := t.newStream(cadence, requests, func(*bench.Sample) bool { return false })
	st.anyInstance = t.Kind().HasApplication()
	out := t.replay(st, t.ruleOfRun(st.Cadence), t.blind, nil)
	out.slo = notMeasured
	out.gapSlack = max(out.gapSlack, number.Duration(out.gaps.Floor))
	return out
}

// routedRequests returns the requests that show the outages behind a route. Their cadence is zero if none do.
func (t *trial) routedRequests() (record.Ops, outage.Cadence) {
	healthy := t.HealthyUntil()
	n := t.Done.Count(0, healthy)
	if t.Facts.Route == "" || t.Thinned != nil || n < minResponses {
		return record.Ops{}, outage.Cadence{}
	}
	mean := healthy / time.Duration(n)
	return t.Requests, outage.Cadence{Period: mean, Step: mean}
}

// applicationRequests is like [trial.routedRequests] for the user's application. Its writes count if it has any,
// because a cache or a replica can serve reads while every order fails. As with nodes, one instance is enough to serve,
// and it gets only its part of the requests.
func (t *trial) applicationRequests() (record.Ops, outage.Cadence) {
	requests := t.Requests.Where(func(s *bench.Sample) bool { return bench.KindWrites(s.Kind) })
	if requests.Len() == 0 {
		requests = t.Requests
	}
	until := t.End
	if t.Facts.Arrivals == record.ClosedLoop { // its rate changes in an outage
		until = t.HealthyUntil()
	}
	n := requests.DueIn(0, until).Len()
	if n == 0 {
		return requests, outage.Cadence{}
	}
	mean := until / time.Duration(n)
	return requests, outage.Cadence{Period: mean * time.Duration(max(1, len(t.Facts.Application.Instances))), Step: mean}
}

// addApplication adds the application's outages to an episode, if they were measured.
func (t *trial) addApplication(e *Episode, f record.Span, p Probes) {
	for _, part := range faultrecord.Own(&f.Interval) {
		e.Instances = append(e.Instances, part.Instances...)
	}
	e.Instances = slices.Compact(slices.Sorted(slices.Values(e.Instances)))
	own, _, measured := worstParts(f, []outages{p.application})
	if !measured {
		return
	}
	ofService, _, _ := worstParts(f, p.cluster, p.writes)
	if _, _, wasDown := downtimeOf([]outages{p.application}, f); wasDown && t.Kind().HasApplication() {
		e.Unready = true
	}
	e.OutApplication = new(Sum(own))
	e.OutBoth = Overlap(own, ofService)
}

// Overlap returns the time that is in both lists, each of which has disjoint outages.
func Overlap(a, b []Outage) (total number.MS) {
	for _, x := range a {
		for _, y := range b {
			total += max(0, min(x.end(), y.end())-max(x.Start, y.Start))
		}
	}
	return total
}
