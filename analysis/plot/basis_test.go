package plot_test

import (
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"nines/analysis/plot"
	"nines/analysis/plot/plottest"
	"nines/analysis/project"
	"nines/analysis/saturation"
	"nines/results"
	"nines/testbed/support/golden"
)

// Every chart states its sample size, its confidence level or that it has no interval, and its time
// resolution. The standalone file includes that statement.
func TestEveryChartStatesItsBasis(t *testing.T) {
	messages := golden.Open(t)
	// These two charts are not made from trial summaries.
	beside := []plot.Chart{plot.Saturation(saturation.Report{
		Search:  results.Search{SLO: 100 * time.Millisecond},
		Systems: []saturation.System{{Name: "etcdraft", Open: []saturation.Open{openTrial(500, 500, 1, 2, saturation.Held)}}},
	})}
	for _, resolution := range []project.Figure{0.01, 0} {
		beside = append(beside, plot.Downtime([]*project.Projection{{System: "etcdraft", Episodes: 12, Resolution: resolution}}))
	}
	charts := map[string][]plot.Chart{
		"beside": beside, "repeats": allCharts(threeRepeats()), "campaign": allCharts(manyEpisodes()), "blocking": allCharts(plottest.Blocking()),
		"tolerance": allCharts(plottest.Tolerance()), "empty": allCharts(plottest.Empty()), "censored": allCharts(censored()),
	}
	// The three statements are separate sentences, of which the first has the sample size.
	form := regexp.MustCompile(`^n = \d+ .*\. .*\. .*\.$`)
	for name, all := range charts {
		var distinct []string
		for _, c := range all {
			if !form.MatchString(c.Basis) || strings.Contains(c.Basis, "..") || strings.Contains(c.Basis, "  ") || strings.Contains(c.Basis, "NaN") {
				t.Errorf("%s of %s: %q", c.Name, name, c.Basis)
			}
			if slices.Contains(distinct, c.Basis) {
				continue
			}
			distinct = append(distinct, c.Basis)
			if !strings.Contains(strings.Join(labels(svg(t, c, plot.Page)), " "), c.Basis) {
				t.Errorf("%s of %s: the file does not state its basis", c.Name, name)
			}
		}
		messages.Check(t, name, strings.Join(distinct, "\n"))
	}
}

func TestBasisCounts(t *testing.T) {
	for name, values := range map[string][]string{
		"gaps":                  {"n = 3 ", "10 ms"},
		"episode-a-kill-leader": {"n = 3 ", "single", "3", "etcdraft", "3", "hashiraft", "10 ms"},
	} {
		wantValues(t, chartNamed(t, threeRepeats(), name).Basis, values...)
	}
}
