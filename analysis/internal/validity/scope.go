package validity

import (
	"slices"
	"time"

	"nines/analysis/internal/flaws"
	"nines/analysis/internal/number"
	"nines/analysis/internal/record"
)

// A metricPeriod is the part of a trial that a metric is measured over.
type metricPeriod struct {
	kind     periodKind
	from, to time.Duration
	episode  int             // index in the faults of the trial, for duringEpisode
	load     record.Ops      // the workload requests that were due in the period
	impacts  *[]flaws.Impact // points into the result
}

type periodKind int

const (
	wholeTrial periodKind = iota
	beforeFaults
	duringEpisode
)

func (p *metricPeriod) length() number.MS { return number.Millis(p.to - p.from) }

// A scope says what a validity check that failed or warned can affect in a period. A nil scope
// affects every metric of every period.
type scope func(*metricPeriod) []flaws.Impact

// A checklist collects the validity checks of a trial.
type checklist struct {
	Result
	measured *Measured
	periods  []metricPeriod
}

func (t *trial) checklist(s *Measured) *checklist {
	c := &checklist{measured: s}
	c.ByFault = make([][]flaws.Impact, len(t.Faults))
	add := func(p metricPeriod) {
		p.load = t.DueIn(p.from, p.to)
		if p.kind == wholeTrial {
			p.load = t.Counted
		}
		c.periods = append(c.periods, p)
	}
	add(metricPeriod{kind: wholeTrial, to: t.End, impacts: &c.WholeTrial})
	add(metricPeriod{
		kind:    beforeFaults,
		from:    number.Duration(s.Steady.From),
		to:      t.UnaffectedUntil(t.HealthyUntil()),
		impacts: &c.Baseline,
	})
	for _, f := range t.Spans {
		// Some metrics cover the time until the next fault, and others the time until healing.
		to := min(t.End, max(f.Limit, f.End))
		add(metricPeriod{kind: duringEpisode, from: f.Start, to: to, episode: f.Index, impacts: &c.ByFault[f.Index]})
	}
	return c
}

// add records a check and, if it failed or warned, what it can affect.
func (c *checklist) add(g Gate, affects scope) {
	if g.Scoped = affects != nil && failedOrWarned(&g); g.Scoped {
		for i := range c.periods {
			p := &c.periods[i]
			for _, found := range affects(p) {
				p.record(g.Name, found)
			}
		}
	}
	c.Gates = append(c.Gates, g)
}

// record adds an impact, and merges it with an equal one of another check.
func (p *metricPeriod) record(check string, found flaws.Impact) {
	at := slices.IndexFunc(*p.impacts, func(o flaws.Impact) bool {
		return o.Metrics == found.Metrics && o.Error == found.Error && o.Fraction == found.Fraction && o.Hides == found.Hides &&
			o.Omitted == found.Omitted
	})
	if at < 0 {
		at, *p.impacts = len(*p.impacts), append(*p.impacts, found)
	}
	if merged := &(*p.impacts)[at]; !slices.Contains(merged.Checks, check) {
		merged.Checks = append(merged.Checks, check)
	}
}

// always returns a scope that affects the groups in every period, by an unknown amount.
func always(groups ...flaws.MetricGroup) scope {
	return func(*metricPeriod) []flaws.Impact { return flaws.Unbounded(groups...) }
}

// outcomes counts requests by outcome.
func (t *trial) outcomes(ops record.Ops) (c record.Counts, failed, notGood float64) {
	c = record.CountsOf(ops, t.Facts.Deadline)
	return c, float64(c.Due - c.OK), float64(c.Due - c.Good)
}
