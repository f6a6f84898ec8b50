package listing

import (
	"slices"

	"nines/analysis/threshold"
	"nines/results"
)

// Metrics returns the topic for nines list metrics, and for its older name nines list figures.
func Metrics() Topic {
	const both, trial, injection = "Per trial and per fault injection", "Per trial", "Per fault injection"
	t := Topic{
		Name: "metrics", Groups: []Group{{Title: both}, {Title: trial}, {Title: injection}},
		Note: "Use a metric in a threshold, as in `--threshold 'write_downtime < 5s'`. The unit suffix is optional. " +
			"Those whose description says whether more or less is better also work with the `--metric` flag of `nines compare`.",
	}
	figures, metrics := results.Figures(), threshold.Metrics()
	for _, m := range metrics {
		item := Item{Name: m.ID, Description: m.Definition}
		if i := slices.IndexFunc(figures, func(f results.Figure) bool { return f.Name == m.ID }); i >= 0 {
			item.Description = figures[i].Meaning()
		}
		switch {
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
	for _, c := range results.Columns() {
		if c.Name != "verdict" && !slices.ContainsFunc(metrics, func(m threshold.Metric) bool { return m.ID == c.Name }) {
			t.add("Other columns of summary.csv", Item{Name: c.Name, Description: c.Doc})
		}
	}
	return t
}
