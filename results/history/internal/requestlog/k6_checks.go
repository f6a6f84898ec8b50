package requestlog

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"nines/bench"
	"nines/internal/humanize"
)

// A failed check of a k6 script fails a request, as a failed assertion does in JMeter and Gatling. k6 logs a
// check after its request, without an ID that connects them, and the rows of other users can come in between. A
// failed check therefore belongs to a recent request that has failed anyway, or else to the latest success.

const (
	// checkPrefix precedes the name of a check in --exclude-label.
	checkPrefix = "check:"
	// maxUnchecked limits the successes and the failures of a scenario that are remembered.
	maxUnchecked = 10_000
)

// k6Checks holds the recent requests of a scenario, to which a check may belong.
type k6Checks struct {
	successes []k6Success
	failures  []time.Duration // when they ended
	forgotten int             // failures before those
	requests  int
	byName    map[string]*k6Check
}

type k6Success struct {
	row
	end time.Duration
}

// A k6Check is the state of one check of a scenario.
type k6Check struct {
	excluded bool
	requests int // how many requests of the scenario its rows can have covered
	failures int // how many failures of the scenario it has used, or passed over
}

func (c *k6Checks) addSuccess(s k6Success) {
	if len(c.successes) == maxUnchecked {
		c.successes = slices.Delete(c.successes, 0, maxUnchecked/2)
	}
	c.successes = append(c.successes, s)
}

func (c *k6Checks) addFailure(end time.Duration) {
	if len(c.failures) == maxUnchecked {
		c.failures = slices.Delete(c.failures, 0, maxUnchecked/2)
		c.forgotten += maxUnchecked / 2
	}
	c.failures = append(c.failures, end)
}

// explain reports whether a request failed since a time, and has not yet explained a failure of this check.
func (c *k6Checks) explain(check *k6Check, since time.Duration) bool {
	for check.failures = max(check.failures, c.forgotten); check.failures < c.forgotten+len(c.failures); {
		check.failures++
		if c.failures[check.failures-1-c.forgotten] >= since {
			return true
		}
	}
	return false
}

// store adds a request, and remembers a success for the checks that may follow.
func (k *k6Requests) store(r k6Request) (row, error) {
	added, err := k.add(r.line, r.request)
	if r.outcome == bench.OK {
		r.scenario.checks.addSuccess(k6Success{added, r.stamp})
	}
	return added, err
}

// addCheck applies the result of a check to the requests of its scenario.
func (k *k6Requests) addCheck(s *k6Scenario, p k6Point) {
	c, name := &s.checks, printable(p.Check)
	if c.byName[name] == nil && len(c.byName) >= maxLabels {
		name = otherLabels
	}
	check := c.byName[name]
	if check == nil {
		check = &k6Check{excluded: matchAny(k.labels.exclude, checkPrefix+name)}
		c.byName[name] = check
	}
	repeated := c.requests > 0 && check.requests == c.requests // for example, once for each item of a response
	check.requests = min(check.requests+1, c.requests)
	if p.value > 0 || check.excluded {
		return
	}
	k.failedChecks[name]++
	// A script can check its responses as late as the end of the iteration.
	since := s.requestEnd - max(time.Second, s.durations.high()) - k.rounding(p.stamp)
	last := len(c.successes) - 1
	switch {
	case c.explain(check, since):
	case repeated && len(c.failures) > 0 && c.failures[len(c.failures)-1] >= since:
	case last >= 0 && c.successes[last].end >= since:
		k.fail(c.successes[last].row)
		c.addFailure(s.requestEnd)
		c.successes = c.successes[:last]
		check.failures++
	default:
		k.FailedChecks++
	}
}

func (k *k6Requests) noteChecks() {
	const listed = 5
	if len(k.failedChecks) == 0 {
		return
	}
	names := slices.Sorted(maps.Keys(k.failedChecks))
	slices.SortStableFunc(names, func(a, b string) int { return k.failedChecks[b] - k.failedChecks[a] })
	for i, name := range names {
		names[i] = fmt.Sprintf("%q %s", name, humanize.Count(k.failedChecks[name], "time"))
	}
	k.note("checks of the k6 script failed (%s): unless a failed request explains it, a failed check fails the latest request of its scenario; "+
		"to ignore a check, pass --exclude-label '%sNAME'", humanize.Some(names, listed), checkPrefix)
	if k.FailedChecks > 0 {
		k.note("no HTTP request was found for %s, so the error rate may be too low, and an outage may be missing", humanize.Count(k.FailedChecks, "failed check"))
	}
}
