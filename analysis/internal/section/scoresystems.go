package section

import (
	"cmp"
	"slices"
	"strings"

	"nines/analysis/internal/view"
	"nines/results"
)

// scoredSystems says what each name of a scorecard stands for. It is empty if the names say it all.
func scoredSystems(scores []view.Score) Table {
	if !slices.ContainsFunc(scores, func(s view.Score) bool { return s.Origin != "" || s.Changed != nil }) {
		return Table{}
	}
	t := newTable("Systems", 1, nameColumn("system"), nameColumn("implementation"), proseColumn("changed settings"))
	for _, s := range slices.Concat(scoresOfKind(scores, false).scores, scoresOfKind(scores, true).scores) {
		if len(s.Steps.Faults.Trials) == 0 {
			continue
		}
		name := s.Name
		if adapter := s.Facts().Adapter; adapter != name {
			name += " = " + adapter
		}
		t.add(text(name), text(cmp.Or(string(s.Origin), "other")), text(cmp.Or(strings.Join(s.Changed, ", "), "none")))
		if s.Origin == results.Reference {
			t.note("A reference implementation was written for nines, and not for production. Its results reflect its own choices as well as its protocol.")
		}
	}
	if !slices.ContainsFunc(scores, func(s view.Score) bool { return s.Origin != "" }) { // earlier releases recorded none
		t.drop(1)
	}
	return t
}

// titled replaces the names of the systems in the first column of the tables with their titles.
func (k scoreKind) titled(tables []Table) []Table {
	for _, t := range tables {
		for _, row := range t.Rows {
			if i := slices.IndexFunc(k.scores, func(s view.Score) bool { return s.Name == row[0].Text }); i >= 0 {
				row[0].Text = k.scores[i].Title()
			}
		}
	}
	return tables
}
