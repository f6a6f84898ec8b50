package section

import (
	"fmt"
	"slices"

	"nines/analysis"
	"nines/analysis/internal/view"
	"nines/analysis/scorecard"
	"nines/internal/humanize"
)

// A scoreColumn is a column of a table that has a row for each system.
type scoreColumn struct {
	heading string
	of      func(*view.Score) view.Value
}

// table has a row for each system, and those of the columns that have a result.
func (k scoreKind) table(title string, columns ...scoreColumn) Table {
	t := newTable(title, 1, nameColumn("system"))
	t.Inline = true
	for _, c := range columns {
		t.Columns = append(t.Columns, numberColumn(c.heading))
	}
	for i := range k.scores {
		row := []Cell{text(k.scores[i].Title())}
		for _, c := range columns {
			row = append(row, value(c.of(&k.scores[i])))
		}
		t.add(row...)
	}
	return t.pruned()
}

// overview has the main results of each system.
func (k scoreKind) overview() Table {
	crash := scoreColumn{"leader crash", func(s *view.Score) view.Value { return s.CellUnder(scorecard.Crash).Outage }}
	regions := scoreColumn{"p50 in 3 regions", func(s *view.Score) view.Value { return s.RegionP50 }}
	columns := []scoreColumn{
		crash,
		{"follower crash, hot key", func(s *view.Score) view.Value { return s.Contention.FollowerCrash }},
		regions,
		{"p99 at 10% conflicts", func(s *view.Score) view.Value { return s.Contention.SomeP99 }},
	}
	if k.commit {
		columns = []scoreColumn{crash, regions, {"commits on few accounts", func(s *view.Score) view.Value { return s.Contention.FewAccounts }}}
	}
	t := k.table("Outages and latency of "+k.operation+"s", columns...)
	t.Inline = false // the columns then fit a terminal
	for i := range t.Rows {
		for _, c := range t.Rows[i][1:] {
			c.Value.Resolution = 0 // the tables from which the values come state the accuracy
		}
		t.Rows[i] = slices.Insert(t.Rows[i], 1, yearCell(&k.scores[i]))
		t.noteIsolation(&k.scores[i])
		if p := k.scores[i].Steps.Year; p != nil && p.Expected.Extrapolated {
			t.note(extrapolatedNote)
		}
	}
	t.Columns = slices.Insert(t.Columns, 1, numberColumn("downtime per year"))
	t.define("The downtime per year counts crashes and isolated nodes, under a load with hardly any conflicts.")
	if slices.ContainsFunc(k.scores, func(s view.Score) bool { return len(s.Steps.HotKey.Trials) > 0 }) {
		t.define("The conflicts, the hot key and the few accounts are in 3 regions.")
	}
	return t
}

// passedSystems states the verdicts that no warning states.
func passedSystems(scores []view.Score) []Message {
	passed, others := split(scores, func(s view.Score) bool { return s.Verdict == analysis.VerdictOK })
	names := func(scores []view.Score) (all []string) {
		for i := range scores {
			all = append(all, scores[i].Name)
		}
		return all
	}
	who := "All systems but " + humanize.All(names(others))
	switch {
	case len(passed) == 0:
		return nil
	case len(passed) <= max(len(others), 2):
		who = humanize.All(names(passed))
	case len(others) == 0:
		who = fmt.Sprintf("All %d systems", len(passed))
	}
	return labelled("Consistency", who+" passed. "+searchExtent(passed))
}
