package section

import (
	"fmt"
	"slices"
	"strings"

	"nines/analysis/internal/view"
	"nines/analysis/scorecard"
	"nines/internal/humanize"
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
			t.define(fmt.Sprintf("Each chosen system beats all the others significantly, or by %.0f%% if a value has no confidence interval. "+
				"The result is their worst. A goal is left out if it has no such difference, or if a bound could reverse it. "+
				"A system is left out if it did not pass, has a finding, or cannot carry the ordinary load.", 100*scorecard.Margin))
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
	eligible := g.eligible(class)
	rivals := g.rivalsIn(eligible)
	chosen, others := g.winners(rivals)
	if len(others) == 0 {
		return
	}
	isChosen := func(s view.Score) bool {
		return slices.ContainsFunc(chosen, func(c view.Score) bool { return c.Name == s.Name })
	}
	_, rest := split(eligible, isChosen)
	advice := humanize.Either(titlesOf(chosen))
	if len(chosen) > 2 && len(rest) < len(chosen) {
		advice = "any but " + humanize.All(titlesOf(rest))
	}
	t.add(text(g.name), text(advice), g.cellOf(&chosen[len(chosen)-1]), g.cellOf(&others[0]))
	if len(eligible) < len(class) {
		t.note("Unreplicated systems are not ranked in speed, nor leaderless ones in failover.")
	}
	beats := g.beatsAmong(rivals)
	for i := range chosen {
		t.noteIsolation(&chosen[i])
		if slices.ContainsFunc(chosen, func(other view.Score) bool { return beats(&other, &chosen[i]) }) {
			t.note(g.name + ": the chosen systems also differ from each other.")
		}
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
