package compare

import (
	"slices"
	"testing"
	"time"

	"nines/analysis"
	"nines/analysis/internal/view"
	"nines/results"
)

// A location says which node was to lead, which led before a fault, and which led after it.
type location struct{ adapter, wanted, first, later string }

func (l location) trials(system string, latency analysis.MS) (all []analysis.Summary) {
	for i := range 10 {
		s := trial(system, i+1, 100)
		s.Facts.Adapter = l.adapter
		s.Facts.Duration = 10 * time.Second
		s.Facts.Nodes = []string{"n1", "n2", "n3"}
		s.Facts.Placement = &results.Placement{Regions: []string{"east", "west", "east"}, Leader: l.wanted}
		if l.wanted != "" && l.wanted != l.first {
			s.Facts.Placement.Failure = "no transfer"
		}
		s.Steady.To = 1000
		s.Roles = []analysis.NodeRoles{
			{Node: l.first, Spans: []analysis.RoleSpan{{To: 1000, Role: analysis.RoleLeads}}},
			{Node: l.later, Spans: []analysis.RoleSpan{{From: 1000, To: 10000, Role: analysis.RoleLeads}}},
		}
		s.Response = analysis.Quantiles{N: 100, P50: latency + analysis.MS(i)}
		all = append(all, s)
	}
	return all
}

func TestNoSystemWinsByItsLeadersLocation(t *testing.T) {
	fast := location{"a", "n1", "n1", "n1"}.trials("fast", 5)
	for name, c := range map[string]struct {
		slow   location
		ranked bool
	}{
		"same node":            {location{"b", "n1", "n1", "n1"}, true},
		"same region":          {location{"b", "n1", "n3", "n3"}, true},
		"no leader":            {location{"b", "", "", ""}, true},
		"elsewhere on purpose": {location{"a", "n2", "n2", "n2"}, true},
		"same chances":         {location{"a", "n1", "n1", "n2"}, true},
		"could not be placed":  {location{"b", "n1", "n2", "n2"}, false},
		"was not placed":       {location{"a", "", "n2", "n2"}, false},
		"moved":                {location{"b", "n1", "n1", "n2"}, false},
	} {
		slow := c.slow.trials("slow", 160)
		for _, all := range [][]analysis.Summary{slices.Concat(fast, slow), slices.Concat(slow, fast)} {
			if run := view.Of(all); len(run.Winners()) > 0 != c.ranked || run.LeadersDiffer() == c.ranked {
				t.Errorf("%s: the summary has %d winners", name, len(run.Winners()))
			}
			var r Run
			for _, s := range all {
				r.Trials = append(r.Trials, NewTrial(s, nil))
			}
			compared, err := Metrics().BySystem(r, "")
			if err != nil {
				t.Fatal(err)
			}
			if says := find(t, &compared.Pairs[0], "response_p50_ms").Says; (says != Nothing) != c.ranked {
				t.Errorf("%s: the comparison says %q", name, says)
			}
		}
	}
}
