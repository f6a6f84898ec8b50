package validity

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"nines/analysis/internal/flaws"
	"nines/analysis/internal/number"
	"nines/analysis/internal/record"
	"nines/analysis/stats"
	"nines/bench"
	"nines/internal/humanize"
)

// GateMissing is the check that an imported file has all requests of the measured period. Each of its impacts has the
// number of missing requests as Omitted. Fraction is the part of the period that the file lacks, for the throughput.
const GateMissing = "missing requests"

// checkMissing warns of skipped rows, and of the ends of the measured period that the file lacks.
func (t *trial) checkMissing(c *checklist) {
	var saw, do []string
	skipped := record.Skipped(&t.Facts, c.measured.Counts.Due)
	if skipped > 0 {
		saw = append(saw, fmt.Sprintf("The file has no valid row for up to %s.", humanize.Count(skipped, "request")))
		do = append(do, "The notes on the file say why.")
	}
	lacking := t.Lacking(0, t.End)
	if lacking > 0 {
		saw = append(saw, fmt.Sprintf("The file lacks %s of the measured period.", humanize.Millis(number.Millis(lacking))))
		do = append(do, "Choose a period that the file covers.")
	}
	if saw == nil {
		return
	}
	saw = append(saw, "Thresholds allow for any outcome and latency of the missing requests.")
	rate := number.Ratio(float64(c.measured.Counts.Due), (t.End - lacking).Seconds())
	c.add(warning(GateMissing, false, strings.Join(saw, " "), strings.Join(do, " ")), func(p *metricPeriod) []flaws.Impact {
		period := t.periodOfRequests(p)
		lacking := t.Lacking(period.From, period.To)
		missing := float64(skipped)
		if lacking > 0 {
			missing += math.Ceil(rate * lacking.Seconds())
		}
		if missing == 0 {
			return nil
		}
		length := max(1, period.To-period.From)
		untimed := length - t.Timed(period.From, period.To)
		skippedTime := min((untimed - lacking).Seconds(), float64(skipped)/rate) // a short idle end may be theirs
		impacts := []flaws.Impact{
			{Metrics: flaws.Errors},
			{Metrics: flaws.SLO},
			{Metrics: flaws.Throughput, Fraction: (lacking.Seconds() + skippedTime) / length.Seconds()},
		}
		impacts = append(impacts, t.latencyImpacts(t.DueIn(period.From, period.To), missing)...)
		for i := range impacts {
			impacts[i].Omitted = missing
		}
		return flaws.Hiding(impacts)
	})
}

// periodOfRequests returns when the requests were due that the latency and the errors of a period cover. For an
// episode, that is only the time until healing.
func (t *trial) periodOfRequests(p *metricPeriod) record.Period {
	for _, f := range t.Spans {
		if p.kind == duringEpisode && f.Index == p.episode {
			return t.ActivePeriod(f)
		}
	}
	if p.kind == wholeTrial {
		return record.Period{From: t.LeadIn.End, To: p.to}
	}
	return record.Period{From: p.from, To: p.to}
}

// latencyImpacts returns by how much the percentiles of some requests rise if the missing ones were the slowest. A
// group gets the largest rise of its percentiles among all successes, the reads and the writes.
func (t *trial) latencyImpacts(requests record.Ops, missing float64) []flaws.Impact {
	var all, reads, writes []time.Duration
	for s := range requests.All {
		if s.Outcome != bench.OK {
			continue
		}
		all = append(all, s.Response())
		switch s.Kind {
		case bench.Read:
			reads = append(reads, s.Response())
		case bench.Write, bench.CAS:
			writes = append(writes, s.Response())
		}
	}
	for _, latencies := range [][]time.Duration{all, reads, writes} {
		slices.Sort(latencies)
	}
	sampled := int(math.Ceil(missing / t.Scale()))
	rise := func(sorted []time.Duration, q float64) number.MS {
		rank := stats.Rank(q, len(sorted)+sampled)
		switch {
		case len(sorted) == 0:
			return 0
		case rank > len(sorted):
			return number.Inf()
		}
		return number.Millis(sorted[rank-1] - sorted[stats.Rank(q, len(sorted))-1])
	}
	ofAnyKind := func(q float64) number.MS { return max(rise(all, q), rise(reads, q), rise(writes, q)) }
	return slices.Concat(
		flaws.ByTime(ofAnyKind(0.5), flaws.P50),
		flaws.ByTime(rise(all, 0.9), flaws.P90),
		flaws.ByTime(max(ofAnyKind(0.95), ofAnyKind(0.99)), flaws.P99),
		flaws.ByTime(number.Inf(), flaws.Tail))
}
