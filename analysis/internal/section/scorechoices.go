package section

import (
	"fmt"
	"slices"
	"strings"

	"nines/analysis/internal/view"
	"nines/internal/base/humanize"
	"nines/internal/comparison/scorecard"
)

const choicesTitle = "What to choose"

// choices has a table for each class, with a row for each goal in which its systems differ.
func choices(c *scorecard.Card, scores []view.Score) (all []Table) {
	for _, commit := range []bool{false, true} {
		kind := scoresOfKind(scores, commit).scores
		for _, faults := range view.FaultTables(kind) {
			t := newTable(choicesTitle+" among "+strings.ToLower(faults.Class.String()), 1,
				nameColumn("goal"), proseColumn("choose"), numberColumn("result"), numberColumn("next best"))
			t.Inline = true
			class := slices.DeleteFunc(slices.Clone(kind), func(s view.Score) bool { return s.Faults != faults })
			for _, g := range goalsOf(c, faults) {
				t.addChoice(g, class)
			}
			t.define(fmt.Sprintf("Result: the worst of the chosen systems. No system beats them significantly or, where a value has no "+
				"confidence interval, by %.0f%%. A goal without such a difference is left out, as is a system that did not pass.", 100*view.Margin))
			all = append(all, t)
		}
	}
	return nonEmpty(all...)
}

// joinedChoices returns the choices as one table, which takes fewer lines.
func joinedChoices(tables []Table) []Table {
	if len(tables) < 2 {
		return tables
	}
	joined := newTable(choicesTitle, 2, slices.Concat([]Column{nameColumn("among")}, tables[0].Columns)...)
	joined.Grouped, joined.Inline, joined.definitions = true, true, tables[0].definitions
	for _, t := range tables {
		class := text(strings.TrimPrefix(t.Title, choicesTitle+" "))
		for _, row := range t.Rows {
			joined.add(slices.Concat([]Cell{class}, row)...)
		}
		for _, n := range t.Notes {
			joined.note(n)
		}
	}
	return []Table{joined}
}

func (t *Table) addChoice(g goal, class []view.Score) {
	rivals := g.rivalsIn(class)
	names := g.winners(rivals)
	chosen, others := split(rivals, func(s view.Score) bool { return slices.Contains(names, s.Name) })
	if len(chosen) == 0 || len(others) == 0 {
		return
	}
	_, rest := split(class, func(s view.Score) bool { return slices.Contains(names, s.Name) })
	advice := humanize.Either(titlesOf(chosen))
	if len(chosen) > 2 && len(rest) < len(chosen) {
		advice = "any but " + humanize.All(titlesOf(rest))
	}
	t.add(text(g.name), text(advice), g.cellOf(&chosen[len(chosen)-1]), g.cellOf(&others[0]))
	isUnreplicated := func(s view.Score) bool { return !s.Replicated() }
	if !g.anyReplication && chosen[0].Replicated() && slices.ContainsFunc(class, isUnreplicated) {
		t.note("Systems without replication do not compete in speed.")
	}
	if g.needsLeader && slices.ContainsFunc(class, func(s view.Score) bool { return s.CellUnder(scorecard.Crash).NoLeader }) {
		t.note("Systems without a leader do not compete in failover or in the sum of faults.")
	}
	for i := range chosen {
		t.noteIsolation(&chosen[i])
	}
}

func (t *Table) noteIsolation(s *view.Score) {
	if level := weakIsolationOf(s); s.Commit && level != "" {
		t.note(s.Name + " guarantees only " + levelName(level) + ", and was checked for that.")
	}
}

func titlesOf(scores []view.Score) (titles []string) {
	for i := range scores {
		titles = append(titles, scores[i].Title())
	}
	return titles
}
