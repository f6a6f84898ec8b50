package listing

import (
	"slices"

	"nines/analysis/compare"
	"nines/analysis/report"
	"nines/analysis/threshold"
	"nines/results"
)

// Metrics returns the topic for nines list metrics, and for its older name nines list figures.
func Metrics() Topic {
	const both, trial, injection = "Per trial and per fault injection", "Per trial", "Per fault injection"
	const summary = "Compared by default"
	t := Topic{
		Name: "metrics", Groups: []Group{{Title: summary}, {Title: both}, {Title: trial}, {Title: injection}},
		Note: "Use a metric in a threshold, as in `--threshold 'write_downtime < 5s'`. The unit suffix is optional. " +
			"Every numeric metric also works with the `--metric` flag of `nines compare`.",
	}
	metrics := threshold.Metrics()
	usual := compare.Usual()
	for _, m := range metrics {
		item := Item{Name: m.ID, Description: m.Definition}
		if compared, _ := compare.FindMetric(m.ID); compared.Wish != results.Neither {
			item.Description = results.Figure{Doc: m.Definition, Wish: compared.Wish}.Meaning()
		}
		switch {
		case slices.ContainsFunc(usual, func(u compare.Metric) bool { return u.Name == m.ID }):
			t.add(summary, item)
		case m.PerTrial && m.PerInjection:
			t.add(both, item)
		case m.PerTrial:
			t.add(trial, item)
		default:
			t.add(injection, item)
		}
	}
	t.add("Text values", Item{Name: "verdict", Description: "the consistency verdict of a trial: ok, or illegal for a violation"})
	t.add("Text values", Item{Name: "outcome", Description: "how an injection ended: unharmed, degraded, recovered, out on healing, on and off, " +
		"out until healed, out after healing too, or livelock"})
	for _, c := range report.SummaryColumns() {
		if c.Name != "verdict" && !slices.ContainsFunc(metrics, func(m threshold.Metric) bool { return m.ID == c.Name }) {
			t.add("Other columns of summary.csv", Item{Name: c.Name, Description: c.Doc})
		}
	}
	return t
}
