package section

import (
	"cmp"
	"slices"
	"strings"

	"nines/analysis/internal/view"
	"nines/internal/humanize"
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

// systemSettings names the systems of a run that have changed settings, or lack those that a scorecard gives them.
func systemSettings(run *view.Run) (clauses []string) {
	for _, s := range byBase(run) {
		f := s.Facts()
		settings := notableSettings(f)
		for _, t := range s.Trials { // what a matrix varies is in the labels
			settings = keepCommon(settings, notableSettings(&t.Facts))
		}
		// A label of its own already tells a system from the default one. A server's settings include paths and addresses.
		if len(settings) > 0 && s.Name == f.Adapter && f.Implementation.Origin != "" {
			clauses = append(clauses, s.Name+" with "+humanize.All(settings))
		}
	}
	return clauses
}

// notableSettings returns a trial's values of the settings that differ from the defaults, or from those in a scorecard.
func notableSettings(f *results.Facts) []string {
	all := view.ChangedSettings(f)
	opposite := map[string]string{"false": "true", "true": "false"} // an optional setting has no recorded value
	for _, lacked := range f.Implementation.Lacks {
		name, inScorecard, _ := strings.Cut(lacked, "=")
		all = appendNew(all, name+"="+cmp.Or(f.Settings[name], opposite[inScorecard], "default"))
	}
	return all
}

func keepCommon(own, other []string) []string {
	return slices.DeleteFunc(own, func(s string) bool { return !slices.Contains(other, s) })
}
