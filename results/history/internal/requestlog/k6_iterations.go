package requestlog

import (
	"slices"
	"time"

	"nines/bench"
)

// k6 logs a request that got no connection with a duration of 0, however long it waited. The row of its
// iteration shows how long it took.

const (
	// shortestTimeout is the least time by which an iteration must be late to have waited for a connection.
	shortestTimeout = 100 * time.Millisecond
	// sameInstant is how far apart the timestamps of the rows of one event can be.
	sameInstant = 10 * time.Millisecond
	// maxUntimed limits the failures that wait for the row of their iteration.
	maxUntimed = 10_000
	// maxScenarios limits the scenarios that are told apart.
	maxScenarios = 1000
)

// A k6Scenario is the recent past of one scenario.
type k6Scenario struct {
	durations, pauses        recent // of its iterations, and between its responses
	requestEnd, iterationEnd time.Duration
	redirectedAt             time.Duration // the first of the redirects to follow since its last other response, or 0
	last                     request       // its latest request
	mixed                    bool          // its requests have had several labels
	untimed                  []k6Request   // failures with a duration of 0, in the order of the file
	checks                   k6Checks

	ending           k6Ending         // of its latest iteration
	received, ends   recent           // of its completed iterations
	work             [2]time.Duration // the total length of those that completed in the previous second, and in the latest one
	droppedAt        time.Duration    // when it last dropped an iteration
	activeAtResponse int              // the iterations of all scenarios that were running at its latest response
	unanswered       []k6Request      // the last requests of interrupted iterations, with a latency of 0 if that is unknown
}

// recent holds the latest values of a series.
type recent struct {
	values [32]time.Duration
	n      int
}

func (r *recent) add(d time.Duration) {
	r.values[r.n%len(r.values)] = d
	r.n++
}

func (r *recent) len() int { return min(r.n, len(r.values)) }

// mean returns the mean, or 0 if there are no values.
func (r *recent) mean() (mean time.Duration) {
	for _, v := range r.values[:r.len()] {
		mean += v / time.Duration(r.len())
	}
	return mean
}

// high returns the 90th percentile, or 0 if there are no values.
func (r *recent) high() time.Duration {
	values, n := r.values, r.len()
	slices.Sort(values[:n])
	return values[n*9/10]
}

// lowest returns the minimum, or 0 if there are no values.
func (r *recent) lowest() time.Duration {
	return slices.Min(r.values[:max(1, r.len())])
}

func (k *k6Requests) scenario(name string) *k6Scenario {
	if len(k.scenarios) == maxScenarios && k.byName[name] == nil {
		return k.scenarios[0]
	}
	if k.byName[name] == nil {
		k.byName[name] = &k6Scenario{last: request{method: "GET"}, checks: k6Checks{byName: map[string]*k6Check{}}}
		k.scenarios = append(k.scenarios, k.byName[name])
	}
	return k.byName[name]
}

// unlogged returns the request that stands for one of a scenario that has no row.
func (k *k6Requests) unlogged(s *k6Scenario, stamp time.Duration, outcome bench.Outcome) request {
	r := request{stamp: stamp, outcome: outcome, method: s.last.method, label: s.last.label}
	if s.mixed || r.label == nil {
		r.label = k.labels.of(nil, []byte(unknownLabel))
	}
	return r
}

// addRequest adds a request, or holds it back if its length is unknown.
func (k *k6Requests) addRequest(r k6Request) error {
	s := r.scenario
	if s.checks.requests++; r.outcome != bench.OK {
		s.checks.addFailure(r.stamp)
	}
	if s.activeAtResponse = k.active; s.requestEnd > 0 {
		s.pauses.add(r.stamp - s.requestEnd)
	}
	if s.requestEnd = max(s.requestEnd, r.stamp); !r.redirect || !r.label.followsRedirects() {
		s.redirectedAt = 0
	} else if s.redirectedAt == 0 {
		s.redirectedAt = r.stamp
	}
	if !r.unconnected || r.connecting+r.latency > 0 {
		return k.addTimed(r)
	}
	s.untimed = append(s.untimed, r)
	return k.release(s, len(s.untimed)-maxUntimed)
}

func (k *k6Requests) addTimed(r k6Request) error {
	s := r.scenario
	added, err := k.addResponse(r)
	s.mixed, s.last = s.mixed || s.last.label != nil && s.last.label != added.label, added
	return err
}

// release adds the first n failures that were held back.
func (k *k6Requests) release(s *k6Scenario, n int) error {
	for ; n > 0; n-- {
		r := s.untimed[0]
		if s.untimed = s.untimed[1:]; r.connecting > 0 {
			k.timeouts++
		}
		if err := k.addTimed(r); err != nil {
			return err
		}
	}
	return nil
}

// completed records the end of an iteration. If it is late, and a request without a duration failed during
// its usual length before the end, that request accounts for the delay.
func (k *k6Requests) completed(s *k6Scenario, end, took time.Duration) error {
	if end/time.Second > s.iterationEnd/time.Second {
		s.work = [2]time.Duration{s.work[1], 0}
	}
	s.work[1] += took
	s.iterationEnd, k.iterationEnd = max(s.iterationEnd, end), max(k.iterationEnd, end)
	if n := len(s.unanswered); n > 0 && s.unanswered[n-1].line == s.ending.line {
		s.unanswered = s.unanswered[:n-1]
	}
	if s.ending.received > 0 {
		s.received.add(s.ending.received)
	}
	s.ending = k6Ending{}
	s.ends.add(end)
	if len(s.untimed) > 0 {
		usual, older := s.durations.high(), 0
		for older < len(s.untimed) && s.untimed[older].stamp < end-usual-sameInstant-k.rounding(end) {
			older++
		}
		if err := k.release(s, older); err != nil {
			return err
		}
		if len(s.untimed) > 0 && took-usual >= shortestTimeout {
			s.untimed[0].connecting = took - usual
			return k.release(s, 1)
		}
	}
	if took > 0 {
		s.durations.add(took)
	}
	return nil
}
