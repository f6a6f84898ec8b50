package plot_test

import (
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"nines/analysis"
	"nines/analysis/plot"
	"nines/analysis/plot/plottest"
	"nines/analysis/project"
	"nines/analysis/saturation"
	"nines/internal/test/golden"
	"nines/results"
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
		"beside": beside, "repeats": plot.All(threeRepeats()), "campaign": plot.All(manyEpisodes()), "blocking": plot.All(plottest.Blocking()),
		"tolerance": plot.All(plottest.Tolerance()), "empty": plot.All(plottest.Empty()), "censored": plot.All(censored()),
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
		"panels-a-kill-leader":  {"n = 3 ", "single", "3", "etcdraft", "3", "hashiraft", "100 ms"},
	} {
		wantValues(t, chartNamed(t, threeRepeats(), name).Basis, values...)
	}
}

// If there are too many episodes to draw, the panels show a sample that ranges from the shortest outage
// to the longest.
func TestPanelsOfManyEpisodes(t *testing.T) {
	run := manyEpisodes()
	step := plot.Steps(run)[0]
	c, ok := plot.EpisodePanels(run, step)
	if !ok {
		t.Fatal("there is no chart")
	}
	wantValues(t, c.Caption, "8")
	golden.Open(t).Check(t, "caption", c.Caption)
	s := svg(t, c, plot.Page)
	for _, y := range plot.Systems(run) {
		gaps := plot.GapSpread(y.Occurrences(step), plot.OnInject).Values
		for _, ms := range []float64{gaps[0], gaps[len(gaps)-1]} {
			if ms > 0 && !strings.Contains(s, " "+plot.Time(analysis.MS(ms))) {
				t.Errorf("%s: no panel of the gap of %v ms", y.Name, ms)
			}
		}
	}
	if _, ok := plot.EpisodePanels(quickstart(), plot.Steps(quickstart())[0]); ok {
		t.Error("panels of a single episode each")
	}
}
