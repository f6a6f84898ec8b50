package section

import (
	"slices"
	"strings"
	"testing"

	"nines/analysis/internal/view"
	"nines/analysis/rounds"
	"nines/analysis/saturation"
	"nines/analysis/scorecard"
	"nines/results"
)

// tiedAtPeak has a system c that is the slowest in the rounds, and ties with both others at its peak.
func tiedAtPeak() *rounds.Comparison {
	return &rounds.Comparison{Rounds: 12, Sessions: 512, Reference: "a", Systems: []rounds.System{
		{Name: "a", Rounds: 12, Throughput: 700, Result: rounds.Reference, TiesWith: []string{"c"}},
		{Name: "b", Rounds: 12, Throughput: 580, Result: rounds.Slower, SlowerThan: []string{"a"}, TiesWith: []string{"c"}},
		{
			Name: "c", Rounds: 12, Throughput: 450, Ratio: rounds.Ratio{Value: 0.64, Low: 0.63, High: 0.65},
			Result: rounds.Tie, TiesWith: []string{"a", "b"}, TiesAtPeak: []string{"a", "b"},
		},
	}}
}

func TestTieAtPeakIsExplained(t *testing.T) {
	table := searchRounds(tiedAtPeak(), []saturation.System{{Name: "c", Peak: 690, PeakAt: 4096}})
	notes := strings.Join(table.Notes, "\n")
	if !strings.Contains(notes, "c reached 690 ops/s with 4096 sessions, so it ties with a and b.") || strings.Contains(notes, "99%") {
		t.Errorf("the notes are:\n%s", notes)
	}
}

func TestPeakOfOneTrialIsNamed(t *testing.T) {
	for trials, want := range map[int]bool{1: true, 3: false} {
		c := tiedAtPeak()
		c.Systems[2].PeakTrials = trials
		table := searchRounds(c, []saturation.System{{Name: "c", Peak: 690, PeakAt: 4096}})
		if notes := strings.Join(table.Notes, "\n"); strings.Contains(notes, "only one trial") != want {
			t.Errorf("with %d trials, the notes are:\n%s", trials, notes)
		}
	}
}

func TestRoundsOfAScorecardHaveTheOrderOfItsOtherTables(t *testing.T) {
	scores := []view.Score{{Name: "a"}, {Name: "b"}, {Name: "c"}}
	scores[1].Origin = results.Reference
	card := scorecard.Card{Comparisons: []*rounds.Comparison{tiedAtPeak()}}
	var got []string
	for _, row := range scoresOfKind(scores, false).rounds(&card)[0].Rows {
		got = append(got, row[0].Text)
	}
	if !slices.Equal(got, []string{"a", "c", "b"}) || card.Comparisons[0].Systems[1].Name != "b" {
		t.Errorf("the table lists %q for %+v", got, card.Comparisons[0])
	}
}
