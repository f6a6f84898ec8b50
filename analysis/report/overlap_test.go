package report

import (
	"slices"
	"strings"
	"testing"
	"time"

	"nines/analysis"
	"nines/analysis/episodes"
	"nines/analysis/internal/downtime"
	"nines/analysis/internal/metric"
	"nines/analysis/internal/record"
	"nines/analysis/internal/recordtest"
	"nines/analysis/internal/render"
	"nines/analysis/internal/section"
	"nines/analysis/plot"
	"nines/analysis/threshold"
	"nines/bench"
)

// overlapping returns a trial with isolate(n1) from 4 s to 8 s, and kill(n2) for 4 s from the given time.
func overlapping(second time.Duration, outages ...record.Period) analysis.Summary {
	const end = 12 * time.Second
	in := recordtest.UncheckedTrial()
	in.Facts.Duration, in.Facts.Offered, in.Facts.Abandon = end, uint64(end/(10*msec)), time.Minute
	in.Samples = slices.Concat(
		recordtest.Writes(bench.Main, 0, 0, 10*msec, -time.Second, end, msec, outages...),
		recordtest.Writes(bench.Probe, 0, 0, 10*msec, -time.Second, end, msec, outages...),
		recordtest.Writes(bench.Probe, 1, 5*msec, 10*msec, -time.Second, end, msec, outages...))
	first := &in.Faults[0]
	first.Fault = "isolate(n1)"
	first.Start, first.Injected = 4*time.Second, 4*time.Second
	first.HealFrom, first.End = 8*time.Second, 8*time.Second
	later := *first
	later.Step, later.Fault = 1, "kill(n2)"
	later.Start, later.Injected = second, second
	later.HealFrom, later.End = second+4*time.Second, second+4*time.Second
	in.Faults = append(in.Faults, later)
	return analysis.Analyze(in, analysis.Options{})
}

func TestOverlappingFaultsShareAnOutage(t *testing.T) {
	sec := recordtest.Sec
	for name, c := range map[string]struct {
		trial                analysis.Summary
		first, second, total float64 // the write downtime, in s
		shared               float64
		cell                 string
	}{
		"it begins with the later fault":  {overlapping(5*time.Second, sec(5, 8.5)), 3, 3.5, 3.5, 3, "(shared)"},
		"it outlasts the first fault":     {overlapping(7300*msec, sec(7.3, 11.5)), 0.7, 4.2, 4.2, 0.7, "(shared)"},
		"the faults begin 1 ms apart":     {overlapping(4001*msec, sec(4.001, 8)), 4, 4, 4, 4, "(shared)"},
		"the first fault has its own":     {overlapping(6*time.Second, sec(4, 5), sec(6, 8)), 1, 2, 3, 2, "s shared)"},
		"the first fault was over":        {overlapping(5*time.Second, sec(8.2, 9)), 0, 0.8, 0.8, 0, ""},
		"the faults follow one another":   {overlapping(7999*msec, sec(7.999, 9)), 0, 1, 1, 0, ""},
		"it lasts into the later episode": {overlapping(5*time.Second, sec(4, 7)), 1, 2, 3, 0, ""},
	} {
		t.Run(name, func(t *testing.T) {
			s, m := &c.trial, metric.WriteDowntime.Metric()
			of := func(i int) metric.Sample { return m.Episode(&metric.Episode{Episode: &s.Episodes[i], Trial: s}) }
			for what, x := range map[string][2]float64{
				"the first fault's": {of(0).Estimate, c.first}, "the second fault's": {of(1).Estimate, c.second},
				"the trial's": {m.Trial(s).Estimate, c.total}, "the shared": {of(0).Shared, c.shared},
			} {
				if got, want := x[0]/1000, x[1]; got < want-0.05 || got > want+0.05 {
					t.Errorf("%s downtime is %g s, want %g s", what, got, want)
				}
			}
			none := c.first == 0
			if got := statusOfThreshold(t, "write_downtime(fault=isolate(n1)) < 500ms", *s); (got == threshold.Pass) != none {
				t.Errorf("a threshold on the first fault has the status %v", got)
			}
			if got := s.Episodes[0].Outcome.Ending; (got == analysis.Unharmed || got == analysis.Degraded) != none {
				t.Errorf("the first fault's outcome is %q", got)
			}
			if got := s.Episodes[0].Outcome.Ending; got == downtime.BeyondHealing {
				t.Error("the first fault is blamed for the outage after its healing")
			}
			summary := shardEnding(t, []analysis.Summary{*s})
			if !strings.Contains(summary, c.cell) || strings.Contains(summary, "A shared outage") != (c.shared > 0) {
				t.Errorf("want a cell with %q, and its note:\n%s", c.cell, summary)
			}
		})
	}
}

// As in the tables, both episodes have the outage. shared_ms says which of them does not have it as its own.
func TestSharedOutageIsMarkedInEpisodes(t *testing.T) {
	s := overlapping(5*time.Second, recordtest.Sec(5, 7.5))
	var own, shared float64
	for _, o := range episodes.Observe([]analysis.Summary{s}) {
		own += o.Value(metric.Downtime).Value - float64(o.Shared)
		shared += float64(o.Shared)
	}
	if total := float64(s.Gaps.Total); own != total || shared != total {
		t.Errorf("the episodes have %g ms, and share %g ms, want %g ms", own, shared, total)
	}
}

func TestOverlappingFaultsHaveTheirOwnLabels(t *testing.T) {
	all := []analysis.Summary{overlapping(4001*msec, recordtest.Sec(4, 8))}
	heat, ok := plot.Heat(plot.Systems(all)[0], plot.Steps(all))
	if !ok {
		t.Fatal("there is no chart")
	}
	for _, f := range []plot.Format{plot.Page, plot.Paper(240)} {
		svg := rendered(heat.SVG(f)).text(t)
		if flaws := textFlaws(svg); flaws != nil || !strings.Contains(svg, ">isolate(n1)<") || !strings.Contains(svg, ">kill(n2)<") {
			t.Errorf("at %v pt, a name is missing or illegible: %q", f.Width, flaws)
		}
	}
	page := rendered(render.RunPage(section.NewReport(manifest(), all), "")).text(t)
	if !strings.Contains(page, "Under kill(n2) for 4 s, the costliest fault") {
		t.Error("the page does not blame the later fault")
	}
	rows := strings.Split(page, `<div class="bands">`)[1:]
	for _, row := range rows {
		if row, _, _ = strings.Cut(row, "</div>"); strings.Count(row, "<span") != 1 {
			t.Errorf("the labels are in one row of the timeline: %s", row)
		}
	}
	if len(rows) == 0 {
		t.Error("the timeline has no labels")
	}
}
