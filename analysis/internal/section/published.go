package section

import (
	"fmt"
	"math"
	"slices"
	"time"

	"nines/analysis"
	"nines/analysis/internal/metric"
	"nines/analysis/internal/record"
	"nines/analysis/internal/view"
	"nines/analysis/threshold"
	"nines/bench"
	"nines/internal/humanize"
	"nines/results"
)

// A reproduction is one statistic that others have published, and the same statistic of this run.
type reproduction struct {
	name      string
	published time.Duration
	measured  view.Value
}

func reproductions(in view.Injections, r *bench.Reported) (all []reproduction) {
	for _, f := range []struct {
		id        metric.ID
		published bench.Figure
	}{{metric.NewLeader, r.NewLeader}, {metric.OutageBeforeHealing, r.Out}, {metric.OutageAfterHealing, r.OnHealing}} {
		m := f.id.Metric()
		median := in.Value(m)
		all = append(all,
			reproduction{m.Label + " (median)", f.published.Median, median},
			reproduction{m.Label + " (mean)", f.published.Mean, median.Mean()},
			reproduction{m.Label + " (max)", f.published.Max, median.Max()})
	}
	return slices.DeleteFunc(all, func(x reproduction) bool { return x.published <= 0 })
}

func injectionsOf(s *view.System, fault string) view.Injections {
	return s.Select(func(e *analysis.Episode) bool { return fault == "" || e.Fault == fault })
}

// The columns of the published table that follow its keys.
const (
	publishedValue = 2 + iota
	publishedMeasured
	publishedDifference
	publishedSource
)

// published compares the run with results that others have published, if its scenario cites any.
func published(r *Report) Table {
	t := newTable("Published results, and the same metrics here", 2, nameColumn("system"), nameColumn("metric"), numberColumn("published"),
		numberColumn("measured").spread(Interval).defined(Confidence.Term()), numberColumn("difference"), proseColumn("source"))
	t.Inline, t.Grouped = true, true
	for _, s := range r.Run.Cells {
		for _, cited := range s.Facts().Reported {
			in := injectionsOf(s, cited.Fault)
			if cited.Outcome != "" {
				t.add(systemCell(s), text("outcome"), text(cited.Outcome), outcomeCell(in, true), text(""), text(cited.Source))
				// A dead node's keys are unavailable under any protocol, so only the time in doubt shows
				// whether the protocol blocks.
				if doubt := in.Value(metric.InDoubtMax.Metric()); doubt.Present() && record.ReportsDoubt(s.Facts()) {
					t.add(systemCell(s), text("longest time in doubt (median)"), text(""), value(doubt), text(""), text(""))
				}
				t.note("T is the election timeout.")
			}
			for _, x := range reproductions(in, &cited) {
				ms := x.published.Seconds() * 1000
				difference := Cell{Value: exact(metric.Ratio, math.Round(100*(x.measured.Estimate/ms-1))/100).Value, Signed: true}
				t.add(systemCell(s), text(x.name), exact(metric.Milliseconds, ms), value(x.measured), difference, text(cited.Source))
			}
		}
	}
	return t
}

// publishedAnswer is the published table without its sources. Outcomes are too long to stand side by side
// on a terminal, so they form a table of their own, with one above the other.
func publishedAnswer(r *Report) []Table {
	numbers := published(r)
	outcomes := newTable("Published and measured outcomes", 2, nameColumn("system"), nameColumn("result"), proseColumn("outcome"))
	outcomes.Inline, outcomes.Grouped = true, true
	outcomes.Notes, numbers.Notes = numbers.Notes, nil
	rows := numbers.Rows
	numbers.Rows = nil
	for _, row := range rows {
		switch system, name := row[0], row[1]; {
		case row[publishedDifference].Value != nil:
			numbers.add(row...)
		case row[publishedValue].Text == "":
			outcomes.add(system, name, row[publishedMeasured])
		default:
			outcomes.add(system, text("published"), row[publishedValue])
			outcomes.add(system, text("measured"), row[publishedMeasured])
		}
	}
	numbers.drop(publishedSource)
	return nonEmpty(numbers, outcomes)
}

// A NamedRun is one of several runs that were made together.
type NamedRun struct {
	Name      string
	Summaries []analysis.Summary
}

// SeriesSummary has one table for several runs: the outcome of each fault for each system, with
// the published results, or else the most informative metric that was measured.
func SeriesSummary(runs []NamedRun) Summary {
	t := newTable("Outcomes", 2, proseColumn("run and fault"), nameColumn("system"), proseColumn("result"), numberColumn("value").spread(Interval))
	t.Inline, t.Grouped = true, true
	var all []analysis.Summary
	for _, run := range runs {
		all = append(all, run.Summaries...)
		for _, s := range view.Of(run.Summaries).Cells {
			var faults []string
			for _, e := range injectionsOf(s, "").Episodes {
				faults = appendNew(faults, e.Fault)
			}
			for _, fault := range faults {
				t.addSeriesRows(text(run.Name+": "+fault+conditions(s.Facts())), s, fault)
			}
		}
	}
	t.note("T is the election timeout. Measured values are medians over episodes, unless the row says otherwise.")
	whole := view.Of(all)
	notes := slices.Concat(warnings(whole, threshold.FlawsOf(all, nil), []Table{t}), commonErrors(whole), noOpNotes(whole, byBase(whole)))
	return Summary{Headline: append(unfinishedOperations(whole), consistency(whole)...), Tables: nonEmpty(t), Warnings: notes}
}

// conditions lists the matrix settings of a trial, other than its faults, and its election timeout.
func conditions(f *results.Facts) (s string) {
	for _, v := range f.Variant {
		if v.Name != "timing" && (v.Name == "for" || !slices.Contains(analysis.ScheduleAxes(f), v.Name)) {
			s += fmt.Sprintf(", %s = %s", v.Name, v.Value)
		}
	}
	if f.Election > 0 {
		s += ", T = " + humanize.Range(f.Election, f.ElectionMax)
	}
	return s
}

func (t *Table) addSeriesRows(group Cell, s *view.System, fault string) {
	in, system := injectionsOf(s, fault), text(s.Base())
	outcome := outcomeCell(in, false)
	for _, trial := range s.Trials {
		if trial.Verdict == analysis.VerdictIllegal {
			outcome = Cell{Text: "violated " + humanize.All(ChecksWith(trial, trial.Verdict)), Severity: view.Failure}
		}
	}
	var rows [][]Cell
	var citedOutcomes string
	for _, cited := range s.Facts().Reported {
		if cited.Fault != "" && cited.Fault != fault {
			continue
		}
		if cited.Outcome != "" {
			citedOutcomes += " (published: " + cited.Outcome + ")"
		}
		for _, x := range reproductions(in, &cited) {
			rows = append(rows, []Cell{group, system, text(x.name), value(x.measured)},
				[]Cell{group, system, text("the same, as published"), exact(metric.Milliseconds, x.published.Seconds()*1000)})
		}
	}
	for _, m := range metrics(metric.InDoubtMax, metric.WriteDowntime, metric.Downtime, metric.NewLeader) {
		if v := in.Value(m); v.Present() && len(rows) == 0 {
			label := m.Label
			if m.ID == metric.InDoubtMax && record.ReportsDoubt(s.Facts()) { // this, not the outcome, shows whether it blocks
				label, citedOutcomes = label+citedOutcomes, ""
			}
			rows = append(rows, []Cell{group, system, text(label), value(v)})
		}
	}
	if outcome.Text += citedOutcomes; outcome.Text != "" {
		t.add(group, system, outcome, text(""))
	}
	t.Rows = append(t.Rows, rows...)
}
