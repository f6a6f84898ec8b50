package section

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"nines/analysis"
	"nines/analysis/internal/metric"
	"nines/analysis/internal/validity"
	"nines/analysis/internal/view"
	"nines/analysis/saturation"
	"nines/analysis/stats"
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
// invalid trials cause no warning, but values that depend on them are marked. Only the rounds rank the
// systems, because one search per system cannot show significance.
func SearchSummary(r saturation.Report, run *view.Run) Summary {
	t := shortKneeTable(r)
	t.Title = ""
	s := Summary{Tables: nonEmpty(t, searchRounds(r.Comparison, r.Systems)), Conditions: Conditions(run)}
	found := 0
	var remedies []string
	for _, y := range r.Systems {
		if y.Knee.Found() {
			found++
		}
		warning, remedy := kneeWarning(y, r.Search, run)
		if warning.Text != "" {
			s.Warnings = append(s.Warnings, warning)
		}
		if remedy != "" {
			remedies = appendNew(remedies, remedy)
		}
	}
	if noise := medianNoise(r); noise > validity.MaxOthersCPU {
		remedies = append(remedies, fmt.Sprintf("Other processes and the hypervisor took %.0f%% of the CPU time, which widens the ranges. "+
			"An idle machine can have higher knees.", 100*noise))
	}
	s.Warnings = append(s.Warnings, noOpNotes(run, byBase(run))...)
	if run.Any(func(f *results.Facts) bool { return f.CPUModel != nil }) {
		remedies = append(remedies, modeledNote)
	}
	for _, remedy := range remedies {
		s.Warnings = append(s.Warnings, Message{Severity: view.Info, Label: "Note", Text: remedy})
	}
	headline := Message{
		Label: "Maximum sustainable throughput (knee)",
		Text:  fmt.Sprintf("found for %d of %s.", found, humanize.Count(len(r.Systems), "system")),
	}
	s.Headline = append([]Message{headline}, consistency(run)...)
	return s
}

// medianNoise returns the fraction of the CPU time that the machine withheld in a typical trial, or NaN.
func medianNoise(r saturation.Report) float64 {
	var all []float64
	for _, y := range r.Systems {
		for _, o := range y.Open {
			all = append(all, o.Noise)
		}
	}
	return stats.Median(all)
}

// kneeWarning says why a system has no knee, or only a lower bound, and what the user can do.
func kneeWarning(y saturation.System, p results.Search, run *view.Run) (warning Message, remedy string) {
	k := y.Knee
	warning = Message{Severity: view.Warning, Label: "Knee of " + y.Name}
	last := lastMissAt(y, k.Above)
	switch {
	case k.State == saturation.Void:
		return Message{Severity: view.Failure, Label: "No knee", Text: y.Name + " had a consistency violation."}, ""
	case k.State == saturation.None && last.Why != "":
		warning.Text = withFullStop(fmt.Sprintf("no rate was sustained. At %.0f ops/s, the lowest that was tried, %s", k.Above, last.Why))
		return warning, remedyForNoKnee(k, last, p, run)
	case k.Limit == saturation.ByGenerator && k.State != saturation.Unfinished:
		warning.Text = fmt.Sprintf("%s, as trials at %.0f ops/s were invalid.", kneeDoubt(k), k.Above)
		warning.Detail = humanize.Sentence(last.Why)
		return warning, remedyForUnfit(last, run)
	case k.State == saturation.Unfinished && k.Found():
		remedy = "A longer search can find the upper end. If it was not interrupted, raise --time-limit."
	case k.State == saturation.Confirmed && k.Limit == saturation.BySystem && !k.Unverified:
		return Message{}, ""
	}
	warning.Text = withFullStop(k.String())
	return warning, remedy
}

// kneeDoubt says what is known about a knee if the load generator limited the search.
func kneeDoubt(k saturation.Knee) string {
	doubt := "unknown"
	if k.Found() {
		doubt = "may be much higher"
	}
	if k.Unverified {
		return "unverified, and " + doubt
	}
	return doubt
}

// lastMissAt returns the last trial at a rate that did not sustain it.
func lastMissAt(y saturation.System, rate float64) (last saturation.Open) {
	for _, o := range y.Open {
		if o.Outcome != saturation.Held && o.Rate == rate {
			last = o
		}
	}
	return last
}

func remedyForNoKnee(k saturation.Knee, last saturation.Open, p results.Search, run *view.Run) string {
	switch {
	case k.Limit == saturation.ByGenerator:
		return remedyForUnfit(last, run)
	case k.Above > p.MinRate:
		return "The search ended before it reached its lowest rate. Raise --time-limit."
	case !math.IsInf(float64(last.P99), 1) && float64(last.P99) > 1000*p.SLO.Seconds():
		return "To allow a higher latency, raise --slo-p99."
	}
	return ""
}

func remedyForUnfit(o saturation.Open, run *view.Run) string {
	switch {
	case slices.Contains(o.Gates, analysis.GateAccounting):
		return "A record is incomplete. Repeat the search, and report a bug if that recurs."
	case !slices.ContainsFunc(o.Gates, func(g string) bool { return g != analysis.GateSteady && g != analysis.GateEnough }):
		return "The trials were too short. Raise --duration."
	case run.Any(func(f *results.Facts) bool { return f.Host == "inproc" }):
		return "This machine was the limit. Stop other work. If the disks are files, try --set disk.kind=memory."
	}
	return "This machine was the limit. Stop other work, or use a larger machine."
}

// kneeCell returns the knee of a system with its range.
func kneeCell(y saturation.System) Cell {
	return Cell{Value: new(view.KneeValue(y.Knee)), Bounds: true}
}

func knees(r *Report) Table {
	if r.Search == nil {
		return Table{}
	}
	return kneeTable(*r.Search)
}

// kneeSummaryColumns is how many columns of the knee table the summary shows.
const kneeSummaryColumns = 4

func shortKneeTable(r saturation.Report) Table {
	t := kneeTable(r)
	for len(t.Columns) > kneeSummaryColumns {
		t.drop(kneeSummaryColumns)
	}
	t.Inline, t.Notes = true, t.Notes[:2] // the others are about the dropped columns
	return t
}

// kneeParts opens a page with the knees alone, and leaves their other columns to the details.
func kneeParts(r *Report) []Part {
	if r.Search == nil {
		return nil
	}
	return []Part{{Tables: []Table{shortKneeTable(*r.Search)}}, {Place: Details, Tables: []Table{knees(r)}}}
}

func kneeTable(r saturation.Report) Table {
	knee := numberColumn("").defined(Knee.Term())
	t := newTable("Maximum sustainable throughput", 1, nameColumn("system"), knee.headed("knee"),
		metricColumn(metric.ResponseP50.Metric()), metricColumn(metric.ResponseP99.Metric()),
		knee.headed("failed at"), knee.headed("trials at the knee that held"),
		knee.headed("closed-loop peak"), knee.headed("at sessions"), knee.headed("USL σ"), knee.headed("USL κ"), knee.headed("USL peak"), knee.headed("USL sessions"))
	t.note(fmt.Sprintf("The knee is the highest request rate at which the p99 response time stayed within %s and the backlog did not grow.", duration(r.Search.SLO)))
	t.define("The range of the knee allows for noise. Response times are medians of the trials at the knee.")
	for _, y := range r.Systems {
		k, u := y.Knee, y.USL
		var latency, peak, fit view.Status
		for _, o := range y.AtKnee() {
			latency = max(latency, view.StatusOfPoint(o.Standing))
		}
		for _, c := range y.Closed {
			if c.Failure == "" {
				fit = max(fit, view.StatusOfPoint(c.Standing))
			}
			if c.Sessions == y.PeakAt {
				peak = view.StatusOfPoint(c.Standing)
			}
		}
		found := func(unit metric.Unit, x float64, ok bool, status view.Status) Cell {
			if !ok || math.IsNaN(x) {
				return absent(metric.NotObserved)
			}
			return exact(unit, x).with(status)
		}
		confirming := count(k.Held)
		confirming.Value.Base, confirming.OfBase = float64(k.Tried), true
		peaks := u.PeakN > 0 && !math.IsInf(u.PeakN, 0)
		t.add(text(y.Name), kneeCell(y),
			found(metric.Milliseconds, float64(y.P50), k.Rate > 0, latency), found(metric.Milliseconds, float64(y.P99), k.Rate > 0, latency),
			found(metric.PerSecond, k.Above, k.Above > 0 && k.Limit != saturation.ByGenerator, view.Valid), confirming,
			found(metric.PerSecond, y.Peak, y.Peak > 0, peak), found(metric.Count, float64(y.PeakAt), y.Peak > 0, view.Valid),
			found(metric.Plain, u.Sigma, u.Lambda != 0, fit), found(metric.Plain, u.Kappa, u.Lambda != 0, fit),
			found(metric.PerSecond, u.PeakX, peaks, fit), found(metric.Count, math.Round(u.PeakN), peaks, fit))
		if u.Doubt != "" {
			t.note(fmt.Sprintf("The fit for %s is unreliable: %s.", y.Name, u.Doubt))
		}
	}
	t.define("USL is the universal scalability law (Gunther 2007) fitted to the closed loop, with contention σ and coherency κ. It is for information only.")
	return t
}

func searchPoints(r *Report) Table {
	if r.Search == nil {
		return Table{}
	}
	t := newTable("Points of the search", 2, nameColumn("system"), nameColumn("point"))
	t.addColumns(EstimateOnly, metrics(metric.Throughput, metric.ResponseP50, metric.ResponseP99))
	t.Columns = append(t.Columns, numberColumn("backlog growth").defined(Knee.Term()), numberColumn("CPU time of others"), proseColumn("outcome"))
	add := func(system, point string, standing saturation.Standing, throughput float64, p50, p99 analysis.MS, growth, noise Cell, outcome string) {
		status := view.StatusOfPoint(standing)
		t.add(text(system), text(point), exact(metric.PerSecond, throughput).with(status), exact(metric.Milliseconds, p50).with(status), exact(metric.Milliseconds, p99).with(status), growth.with(status), noise, text(outcome))
	}
	for _, y := range r.Search.Systems {
		for _, c := range y.Closed {
			outcome := c.Failure
			if outcome == "" && len(c.Gates) > 0 {
				outcome = "invalid: " + results.CheckFlaws(c.Gates)
			}
			add(y.Name, fmt.Sprintf("sessions=%d", c.Sessions), c.Standing, c.Throughput, c.P50, c.P99, absent(metric.NotApplicable), absent(metric.NotApplicable), outcome)
		}
		for _, o := range y.Open {
			outcome := string(o.Outcome)
			if o.Why != "" {
				outcome += ": " + o.Why
			}
			growth := exact(metric.PerSecond, math.Round(o.Growth))
			growth.Signed = true
			add(y.Name, fmt.Sprintf("rate=%.0f #%d", o.Rate, o.Repeat), o.Standing, o.Throughput, o.P50, o.P99, growth, exact(metric.Ratio, o.Noise), outcome)
		}
	}
	t.define("Backlog growth covers the second half of the trial. An unfit trial failed to measure its rate, and says nothing about the system.")
	return t
}

// SearchTables are the tables that a search prints on the terminal.
func SearchTables(r saturation.Report, run *view.Run) []Table {
	return nonEmpty(kneeTable(r), searchRounds(r.Comparison, r.Systems), failedConsistency(&Report{All: run}))
}
