package validity

import (
	"fmt"
	"math"
	"slices"

	"nines/analysis/internal/flaws"
	"nines/analysis/internal/number"
	"nines/analysis/internal/record"
	"nines/analysis/internal/speed"
	"nines/internal/humanize"
)

// GateLagInLatency names the check that the send lag is no material part of a latency.
const GateLagInLatency = "lag in latency"

// The least send lag that makes a latency unreliable. An ordinary machine delays 1% of the requests by
// a few milliseconds, and single requests by more. The first is also the threshold of "generator lag" at
// the default deadline.
const (
	materialLag     = number.MS(10)
	materialTailLag = number.MS(100)
)

// lagInLatency warns if the send lag is a material part of a latency percentile, over the whole trial or
// before the first fault. The check "generator lag" misses that if the deadline is long, as in a watch,
// or if few requests were late. ok is false if no percentile is affected.
func (t *trial) lagInLatency(c *checklist) (g Gate, affects scope, ok bool) {
	if t.Facts.Virtual || t.Facts.Arrivals == record.ClosedLoop || t.Facts.Shared != nil { // no latency that includes lag is reported
		return Gate{}, nil, false
	}
	impacts, saw := map[periodKind][]flaws.Impact{}, ""
	for i := range c.periods {
		p := &c.periods[i]
		latency, when := speed.OfSuccessful(&c.measured.Response), ""
		switch p.kind {
		case duringEpisode:
			continue
		case beforeFaults:
			latency, when = speed.OfSuccessful(&c.measured.Steady.Response), " in the baseline"
		}
		lag := speed.QuantilesOf(speed.Lags(p.load))
		tailLeast := materialTailLag
		if math.IsNaN(float64(latency.P99)) { // the summary then shows the maximum instead
			tailLeast = materialLag
		}
		for _, q := range []struct {
			name                string
			group               flaws.MetricGroup
			lag, latency, least number.MS
		}{
			{"p99", flaws.P99, lag.P99, latency.P99, materialLag},
			{"p50", flaws.P50, lag.P50, latency.P50, materialLag},
			{"p90", flaws.P90, lag.P90, latency.P90, materialLag},
			{"maximum", flaws.Tail, lag.Max, latency.Max, tailLeast},
		} {
			if !(q.lag > q.least && q.lag > flaws.Tolerance*q.latency) { // the negated form also catches a missing percentile
				continue
			}
			impacts[p.kind] = slices.Concat(impacts[p.kind], flaws.ByTime(q.lag, q.group))
			if saw == "" {
				saw = fmt.Sprintf("The %s latency%s is %s, but it includes the delay with which nines itself sent the requests, whose %[1]s is %[4]s.",
					q.name, when, humanize.Millis(q.latency), humanize.Millis(q.lag))
			}
		}
	}
	return warning(GateLagInLatency, false, saw, t.relieveMachine()), func(p *metricPeriod) []flaws.Impact { return impacts[p.kind] }, saw != ""
}

// checkLagInLatency adds the checks that compare the send lag with the latency that includes it. If the
// requests were not punctual, a failed check already covers every latency that lag can affect.
func (t *trial) checkLagInLatency(c *checklist, punctual bool, late *lateness) {
	share, affects := lagging(c.measured, late)
	if punctual {
		if g, affects, ok := t.lagInLatency(c); ok {
			if c.add(g, affects); share.Warn {
				share.Do = g.Do // the summary merges checks with the same remedy
			}
		}
	}
	c.add(share, affects)
}

// probeLag is the scope of the check "probe lag". In a watch, and wherever the probes are the load, their
// lag is part of the latency too.
func (l *lateness) probeLag(p *metricPeriod) []flaws.Impact {
	if !l.Facts.Probing && !l.Kind().IsWatch() {
		return l.outages(p)
	}
	return slices.Concat(l.outages(p), latencyImpacts(l.lag(p), pacerPrecision))
}
