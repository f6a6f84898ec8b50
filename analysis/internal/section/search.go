package section

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"nines/analysis"
	"nines/analysis/internal/metric"
	"nines/analysis/internal/view"
	"nines/analysis/plot"
	"nines/analysis/saturation"
	"nines/internal/humanize"
	"nines/results"
)

// atKnees selects the trials of a search that ran at their system's knee.
func atKnees(r saturation.Report, all []analysis.Summary) []analysis.Summary {
	return slices.DeleteFunc(slices.Clone(all), func(s analysis.Summary) bool {
		return !slices.ContainsFunc(r.Systems, func(y saturation.System) bool {
			return y.Knee.Rate > 0 && s.Facts.Rate == y.Knee.Rate && strings.HasPrefix(s.Facts.System, y.Name+",")
		})
	})
}

// SearchSummary is the summary of a saturation search. A search deliberately overloads the system, so
// invalid trials cause no warning, but values that depend on them are marked. No system is marked as the
// best, because one search per system cannot show significance.
func SearchSummary(r saturation.Report, run *view.Run) Summary {
	t := kneeTable(r)
	for len(t.Columns) > kneeSummaryColumns {
		t.drop(kneeSummaryColumns)
	}
	t.Title, t.Inline, t.Notes = "", true, t.Notes[:1]
	s, confirmed := Summary{Tables: nonEmpty(t)}, 0
	var remedies []string
	for _, y := range r.Systems {
		k := y.Knee
		if k.State == saturation.Confirmed {
			confirmed++
		}
		switch {
		case k.State == saturation.Void:
			s.Warnings = append(s.Warnings, Message{Severity: view.Failure, Label: "No knee", Text: y.Name + " had a consistency violation."})
		case k.Limit == saturation.ByGenerator && k.State != saturation.Unfinished:
			warning, remedy := unmeasuredKnee(y, run)
			s.Warnings, remedies = append(s.Warnings, warning), appendNew(remedies, remedy)
		case k.State != saturation.Confirmed || k.Limit != saturation.BySystem || k.Unverified:
			s.Warnings = append(s.Warnings, Message{Severity: view.Warning, Label: "Knee of " + y.Name, Text: withFullStop(k.String())})
		}
	}
	for _, remedy := range remedies {
		s.Warnings = append(s.Warnings, Message{Severity: view.Info, Label: "Note", Text: remedy})
	}
	s.Headline = append([]Message{{Label: "Maximum sustainable throughput (knee)", Text: fmt.Sprintf("confirmed for %d of %s.", confirmed, humanize.Count(len(r.Systems), "system"))}}, consistency(run)...)
	return s
}

// unmeasuredKnee describes a search that invalid trials ended before the system reached its limit.
func unmeasuredKnee(y saturation.System, run *view.Run) (warning Message, remedy string) {
	var last saturation.Open
	for _, o := range y.Open {
		if o.Outcome == saturation.Unfit && o.Rate == y.Knee.Above {
			last = o
		}
	}
	result := "unknown"
	if y.Knee.State == saturation.Confirmed {
		result = "may be much higher"
	}
	if y.Knee.Unverified {
		result = "unverified, and " + result
	}
	warning = Message{Severity: view.Warning, Label: "Knee of " + y.Name, Detail: sentence(last.Why),
		Text: fmt.Sprintf("%s, as trials at %.0f ops/s were invalid.", result, y.Knee.Above)}
	switch {
	case slices.Contains(last.Gates, analysis.GateAccounting):
		return warning, "A record is incomplete. Repeat the search, and report a bug if that recurs."
	case !slices.ContainsFunc(last.Gates, func(g string) bool { return g != analysis.GateSteady && g != analysis.GateEnough }):
		return warning, "The trials were too short. Raise --duration."
	case run.Any(func(f *results.Facts) bool { return f.Host == "inproc" }):
		return warning, "This machine was the limit. Stop other work. If the disks are files, try --set disk.kind=memory."
	}
	return warning, "This machine was the limit. Stop other work, or use a larger machine."
}

func knees(r *Report) Table {
	if r.Search == nil {
		return Table{}
	}
	return kneeTable(*r.Search)
}

// kneeSummaryColumns is how many columns of the knee table the summary shows.
const kneeSummaryColumns = 5

func kneeTable(r saturation.Report) Table {
	knee := numberColumn("").defined(Knee.Term())
	t := newTable("Maximum sustainable throughput", 1, nameColumn("system"), knee.headed("knee"), knee.headed("failed at"),
		metricColumn(metric.ResponseP50.Metric()), metricColumn(metric.ResponseP99.Metric()), knee.headed("confirming trials that held"),
		knee.headed("closed-loop peak"), knee.headed("at sessions"), knee.headed("USL σ"), knee.headed("USL κ"), knee.headed("USL peak"), knee.headed("USL sessions"))
	t.note(fmt.Sprintf("The knee is the highest request rate at which the p99 response time stayed within %s and the backlog did not grow. Response times are medians of the trials at the knee.", duration(r.Search.SLO)))
	for _, y := range r.Systems {
		k, u := y.Knee, y.USL
		var held, latency, peak, fit plot.Mark
		for _, o := range y.AtKnee() {
			if latency = plot.Worse(latency, plot.PointMark(o.Standing)); o.Outcome == saturation.Held {
				held = plot.Worse(held, plot.PointMark(o.Standing))
			}
		}
		for _, c := range y.Closed {
			if c.Failure == "" {
				fit = plot.Worse(fit, plot.PointMark(c.Standing))
			}
			if c.Sessions == y.PeakAt {
				peak = plot.PointMark(c.Standing)
			}
		}
		found := func(unit metric.Unit, x float64, ok bool, mark plot.Mark) Cell {
			if !ok || math.IsNaN(x) {
				return absent(metric.NotObserved)
			}
			return exact(unit, x).with(statusOf(mark))
		}
		rate, confirming := found(metric.PerSecond, k.Rate, k.State == saturation.Confirmed, held), count(k.Held)
		rate.Value.Censored = k.Limit != saturation.BySystem
		confirming.Value.Base, confirming.OfBase = float64(k.Tried), true
		peaks := u.PeakN > 0 && !math.IsInf(u.PeakN, 0)
		t.add(text(y.Name), rate, found(metric.PerSecond, k.Above, k.Above > 0 && k.Limit != saturation.ByGenerator, ""),
			found(metric.Milliseconds, float64(y.P50), k.Rate > 0, latency), found(metric.Milliseconds, float64(y.P99), k.Rate > 0, latency), confirming,
			found(metric.PerSecond, y.Peak, y.Peak > 0, peak), found(metric.Count, float64(y.PeakAt), y.Peak > 0, ""),
			found(metric.Plain, u.Sigma, u.Lambda != 0, fit), found(metric.Plain, u.Kappa, u.Lambda != 0, fit),
			found(metric.PerSecond, u.PeakX, peaks, fit), found(metric.Count, math.Round(u.PeakN), peaks, fit))
		if u.Doubt != "" {
			t.note(fmt.Sprintf("The fit for %s is unreliable: %s.", y.Name, u.Doubt))
		}
	}
	if p := r.Search; p.Hold > 0 {
		t.note(fmt.Sprintf("The search narrows the knee to %.3g%%. To confirm it, %d of %d trials must hold.", 100*p.Step, p.Hold, p.Confirm))
	}
	t.note("USL is the universal scalability law (Gunther 2007) fitted to the closed loop, with contention σ and coherency κ. It only guides the search.")
	return t
}

func searchPoints(r *Report) Table {
	if r.Search == nil {
		return Table{}
	}
	t := newTable("Points of the search", 2, nameColumn("system"), nameColumn("point"))
	t.addColumns(EstimateOnly, metrics(metric.Throughput, metric.ResponseP50, metric.ResponseP99))
	t.Columns = append(t.Columns, numberColumn("backlog growth").defined(Knee.Term()), proseColumn("outcome"))
	add := func(system, point string, standing saturation.Standing, throughput float64, p50, p99 analysis.MS, growth Cell, outcome string) {
		status := statusOf(plot.PointMark(standing))
		t.add(text(system), text(point), exact(metric.PerSecond, throughput).with(status), exact(metric.Milliseconds, p50).with(status), exact(metric.Milliseconds, p99).with(status), growth.with(status), text(outcome))
	}
	for _, y := range r.Search.Systems {
		for _, c := range y.Closed {
			outcome := c.Failure
			if outcome == "" && len(c.Gates) > 0 {
				outcome = "invalid: " + strings.Join(c.Gates, ", ")
			}
			add(y.Name, fmt.Sprintf("sessions=%d", c.Sessions), c.Standing, c.Throughput, c.P50, c.P99, absent(metric.NotApplicable), outcome)
		}
		for _, o := range y.Open {
			outcome := string(o.Outcome)
			if o.Why != "" {
				outcome += ": " + o.Why
			}
			add(y.Name, fmt.Sprintf("rate=%.0f #%d", o.Rate, o.Repeat), o.Standing, o.Throughput, o.P50, o.P99, Cell{Value: exact(metric.PerSecond, math.Round(o.Growth)).Value, Signed: true}, outcome)
		}
	}
	t.note("Backlog growth covers the second half of the trial. A rate has failed once two of its trials have. An unfit trial did not measure its rate, says nothing about the system, and was repeated.")
	return t
}

// SearchTables are the tables that a search prints on the terminal.
func SearchTables(r saturation.Report, run *view.Run) []Table {
	return nonEmpty(kneeTable(r), failedConsistency(&Report{All: run}))
}
