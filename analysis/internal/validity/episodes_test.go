package validity

import (
	"testing"

	"nines/analysis/internal/record"
	"nines/analysis/internal/recordtest"
	"nines/bench"
	"nines/results"
	"nines/testbed/support/golden"
)

// A period that is too short for all episodes gives a warning. Episodes that are left to a further part,
// or are unsupported, do not.
func TestEpisodesGate(t *testing.T) {
	messages := golden.Open(t)
	had := func(n int) []bench.Interval { return make([]bench.Interval, n) }
	for name, c := range map[string]struct {
		facts results.Facts
		had   []bench.Interval
		count string // of the episodes so far; empty if no validity check is expected
		warns bool
	}{
		"none":          {results.Facts{}, had(1), "", false},
		"all":           {results.Facts{Episodes: &results.Episodes{Planned: 5}}, had(5), "5", false},
		"short":         {results.Facts{Episodes: &results.Episodes{Planned: 5}}, had(4), "4", true},
		"a part":        {results.Facts{Episodes: &results.Episodes{Planned: 5, Left: 3}}, had(2), "2", false},
		"the last part": {results.Facts{Episodes: &results.Episodes{Planned: 5, First: 2, Part: 2}}, had(3), "5", false},
		"short part":    {results.Facts{Episodes: &results.Episodes{Planned: 5, First: 2, Part: 2}}, had(1), "3", true},
		"failed":        {results.Facts{Episodes: &results.Episodes{Planned: 5, Left: 4}, Failure: "panic"}, nil, "", false},
		"n/a":           {results.Facts{Episodes: &results.Episodes{Planned: 5}}, []bench.Interval{{NA: "no disk"}}, "", false},
	} {
		g, ok := newTrial(record.Input{Facts: c.facts, Faults: c.had}).episodesGate()
		if ok != (c.count != "") || g.Warn != c.warns || ok && (!g.Pass || g.Name != GateEpisodes || (g.Do == "") == c.warns) {
			t.Errorf("%s: %t, %+v", name, ok, g)
		}
		if ok {
			recordtest.WantNumbers(t, g.Saw, c.count)
			messages.Check(t, name, g.Saw)
		}
	}
}
