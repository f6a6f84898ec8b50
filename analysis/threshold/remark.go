package threshold

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"nines/analysis"
	"nines/analysis/internal/flaws"
	"nines/analysis/internal/metric"
	"nines/analysis/internal/record"
	"nines/analysis/internal/validity"
	"nines/analysis/internal/view"
	"nines/bench"
	"nines/internal/humanize"
	"nines/results"
)

// remark returns text for the end of a result: what a pass leaves out, or why the metric cannot decide.
// It does not change the result's status.
func (c *Threshold) remark(status Status, g *group) string {
	switch {
	case status == Pass && (c.Op.upper() || c.Op == Equal):
		return c.uncounted(g) + c.partialBeyondBound(g) + c.labelsBeyondBound(g) + c.omittedRequests(g)
	case status == Inconclusive && c.Left.Metric.ID == metric.WriteDowntime && g.hasNoWrites():
		return "; without writes, " + adviceWithoutWrites
	case status == Inconclusive && slices.ContainsFunc(g.trials, c.includesLag):
		return "; the value includes the send lag of nines itself"
	case status == Inconclusive:
		return c.labelsBeyondBound(g)
	}
	return ""
}

// unequalMachines says that a speed is pooled or compared over several kinds of machine.
func (c *Threshold) unequalMachines(from []*group) string {
	if !slices.Contains(flaws.SpeedGroups(), c.Left.Metric.Group) {
		return ""
	}
	var trials []*results.Facts
	for _, g := range from {
		trials = append(trials, view.FactsOf(g.trials)...)
	}
	if kinds := results.UnequalMachines(trials); kinds != "" {
		return "; measured on unequal machines (" + kinds + ")"
	}
	return ""
}

// omission warns that a pass may rest on a load that waited for the service.
func (c *Threshold) omission(g *group) string {
	switch {
	case !c.Left.Metric.SuffersFromOmission():
	case slices.ContainsFunc(g.trials, func(t *analysis.Summary) bool { return validity.FoundOmission(t.Gates) }):
		return "; " + omittedLoad
	case slices.ContainsFunc(g.trials, func(t *analysis.Summary) bool { return t.Facts.Arrivals == record.ClosedLoop }):
		return "; a closed loop understates stalls (coordinated omission)"
	}
	return ""
}

// omittedRequests states the error rate if a percentile leaves out more failed requests than it has above it.
func (c *Threshold) omittedRequests(g *group) string {
	m := &c.Left.Metric
	// In a comparison of equal periods, hiddenByMedian has looked at the failed requests of both sides.
	if m.Omits == "" || c.compares() && !c.comparesPeriods() {
		return ""
	}
	failed := g.value(m.Omits.Metric()).Estimate
	if c.Left.PerInjection {
		selected := func(e *analysis.Episode) bool {
			return labelsOf(&g.trials[0].Facts).withFault(e.Fault).match(c.Left.Selectors)
		}
		failed = view.NewSystem("", g.trials).Select(selected).Value(m.Omits.Metric()).Estimate
	}
	if failed > m.Tail {
		return fmt.Sprintf("; %s does not count the %s of the requests that failed (use %s)", m.ID.Short(), show(failed, metric.Ratio, math.NaN()), m.Omits)
	}
	return ""
}

// labelsBeyondBound names the labels of a request log that breach a bound which the whole log does not.
func (c *Threshold) labelsBeyondBound(g *group) string {
	const listed = 3
	if !c.constant() || c.Left.Metric.Better != results.Less || !c.Op.upper() && c.Op != Equal {
		return ""
	}
	var parts []string
	for _, t := range g.trials {
		for i := range t.ByLabel {
			s := metric.OfLabel(c.Left.Metric.ID, t, &t.ByLabel[i])
			if len(t.ByLabel) > 1 && s.Estimate >= c.Amount && !c.holds(s.Estimate) {
				parts = append(parts, fmt.Sprintf("%q with %s", t.ByLabel[i].Label, c.showValue(s.Value)))
			}
		}
	}
	if parts == nil {
		return ""
	}
	return fmt.Sprintf("; not met by %s: %s (to test a label, pass --label)", humanize.Count(len(parts), "label"), humanize.Some(parts, listed))
}

func (c *Threshold) includesLag(t *analysis.Summary) bool {
	reasons := view.NewSystem("", []*analysis.Summary{t}).Value(c.Left.Metric).Validity.Reasons
	return slices.ContainsFunc(reasons, func(r view.Reason) bool { return r.Check.Name == validity.GateLagInLatency })
}

// hasNoWrites reports whether the trials are known to have only read. A guess about a log may be wrong.
func (g *group) hasNoWrites() bool {
	guessed := func(t *analysis.Summary) bool { return guessIn(t) != "" }
	return len(g.trials) > 0 && !slices.ContainsFunc(g.trials, mayHaveWritten) && !slices.ContainsFunc(g.trials, guessed)
}

func mayHaveWritten(t *analysis.Summary) bool {
	return !t.Gaps.Measured || slices.ContainsFunc(t.ByKind, func(k analysis.KindOut) bool { return k.Kind != bench.Read.String() })
}

// uncounted describes the outages of only writes, only reads or only new connections, which a metric of
// full outages leaves out.
func (c *Threshold) uncounted(g *group) string {
	if c.Left.Metric.Stream.HasOneKind() {
		return ""
	}
	var parts []string
	for _, part := range []struct {
		what    string
		metric  metric.ID
		outages func(*analysis.Summary) analysis.Outages
	}{
		{"writes", metric.WriteDowntime, outagesOfKind(bench.Write)},
		{"reads", metric.ReadDowntime, outagesOfKind(bench.Read)},
		{"new connections", metric.ConnectDowntime, metric.OutagesOfConnections},
	} {
		var worst metric.Sample
		var where string
		for _, t := range g.trials {
			if counted := c.Left.Metric.Stream.In(t); counted.Measured {
				if x := timeOutside(c.underFault(g, t, part.outages(t)), counted.List); x.Estimate > worst.Estimate {
					worst, where = x, t.Facts.Trial
				}
			}
		}
		if worst.Estimate == 0 {
			continue
		}
		text := show(worst.Estimate, metric.Milliseconds, math.NaN())
		if worst.Censored {
			text = "at least " + text
		}
		if len(g.trials) > 1 {
			text += " in trial " + where
		}
		parts = append(parts, fmt.Sprintf("only %s were down for %s (use %s)", part.what, text, part.metric.Short()))
	}
	if parts == nil {
		return ""
	}
	return fmt.Sprintf("; %s does not count that %s", c.Left.Metric.ID.Short(), strings.Join(parts, ", or that "))
}

func outagesOfKind(kind bench.Kind) func(*analysis.Summary) analysis.Outages {
	return func(t *analysis.Summary) analysis.Outages { return *metric.OutagesOfKind(t, kind) }
}

// underFault keeps the outages that overlap an injection of the fault that the result is about. It keeps
// all of them if the result is about no particular fault.
func (c *Threshold) underFault(g *group, t *analysis.Summary, all analysis.Outages) analysis.Outages {
	selectors := slices.Clone(c.Left.Selectors)
	for _, l := range g.labels {
		selectors = append(selectors, Selector{l.Name, l.Value})
	}
	if !c.Left.PerInjection || !slices.ContainsFunc(selectors, func(s Selector) bool { return s.Name == faultName }) {
		return all
	}
	own := labelsOf(&t.Facts)
	all.List = slices.DeleteFunc(slices.Clone(all.List), func(o analysis.Outage) bool {
		return !slices.ContainsFunc(t.Episodes, func(e analysis.Episode) bool {
			return overlap(o, analysis.Outage{Start: e.Start, Length: e.Until - e.Start}) > all.Resolution && own.withFault(e.Fault).match(selectors)
		})
	})
	return all
}

// timeOutside returns how long some outages lasted outside the counted ones. The probes of one kind see a
// full outage too, and their ends differ from its ends by up to their resolution, which is ignored.
func timeOutside(some analysis.Outages, counted []analysis.Outage) (x metric.Sample) {
	for _, o := range some.List {
		rest := o.Length
		for _, full := range counted {
			rest -= overlap(o, full)
		}
		if rest == o.Length || rest > max(some.Threshold, 2*some.Resolution) {
			x = metric.Observed(x.Estimate+float64(rest), x.Censored || o.Censored)
		}
	}
	return x
}

func overlap(a, b analysis.Outage) analysis.MS {
	return max(0, min(a.Start+a.Length, b.Start+b.Length)-max(a.Start, b.Start))
}
