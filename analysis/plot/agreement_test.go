package plot_test

import (
	"slices"
	"strings"
	"testing"

	"nines/analysis"
	"nines/analysis/internal/flaws"
	"nines/analysis/internal/metric"
	"nines/analysis/internal/view"
	"nines/analysis/plot"
	"nines/analysis/plot/plottest"
)

func TestEveryChartSaysIfItsTimeWasVirtual(t *testing.T) {
	for _, run := range [][]analysis.Summary{threeRepeats(), manyEpisodes(), plottest.Blocking(), plottest.Tolerance()} {
		for _, virtual := range []bool{false, true} {
			run = slices.Clone(run)
			for i := range run {
				run[i].Facts.Virtual = virtual
			}
			for _, c := range allCharts(run) {
				if strings.Contains(c.Caption, "virtual time") != virtual {
					t.Errorf("%s, virtual: %t: %q", c.Name, virtual, c.Caption)
				}
			}
		}
	}
}

func TestFailedRequestsHaveNoTime(t *testing.T) {
	for _, c := range allCharts(censored()) {
		if text := svg(t, c, plot.Page); strings.Contains(text, "&gt; ") || strings.Contains(c.Alt, "> ") {
			t.Errorf("%s labels a failure with the client timeout", c.Name)
		}
	}
}

// A check that can affect only the latency leaves a trial's outages in the tables, and so in the charts.
func TestChartsLeaveOutWhatTheTablesDo(t *testing.T) {
	run := slices.DeleteFunc(slices.Clone(threeRepeats()), func(s analysis.Summary) bool { return s.Facts.System != "etcdraft" })
	late := &run[0]
	late.Valid = false
	late.Gates = []analysis.Gate{{Name: "late", Scoped: true}}
	for _, group := range flaws.LatencyGroups() {
		late.Impacts = append(late.Impacts, analysis.Impact{Checks: []string{"late"}, Metrics: group})
	}
	model := view.Of(run)
	want := model.Systems[0].Under(model.Faults[0]).Value(metric.OutageBeforeHealing.Metric())
	if alt := plot.Gaps(run).Alt; !strings.Contains(alt, "etcdraft "+plot.Time(analysis.MS(want.Estimate))+" (n = 3") {
		t.Errorf("want the median of all three outages, %v ms: %s", want.Estimate, alt)
	}
	wantValues(t, chartNamed(t, run, "episode-a-kill-leader").Basis, "n = 3 ")
	wantValues(t, chartNamed(t, run, "latency-percentiles").Basis, "2 trials")
	wantValues(t, chartNamed(t, run, "latency-histogram").Basis, "2 trials")
}
