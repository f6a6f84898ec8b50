package report

import (
	"testing"

	"nines/analysis"
	"nines/analysis/scorecard"
)

func TestSearchDecidesVerdictAndChoice(t *testing.T) {
	searched := func(r scorecard.Row, e *scorecard.Exploration) scorecard.Row {
		r = withStep(r, scorecard.RegionStep, steady(100, 1))
		r.Planned, r.Exploration = append(r.Planned, scorecard.ExploreStep), e
		return r
	}
	ended := func(findings ...scorecard.Finding) *scorecard.Exploration {
		return &scorecard.Exploration{Command: []string{"nines", "explore"}, Trials: 40, Ended: true, Conclusive: true, Findings: findings}
	}
	stale := scorecard.Finding{Title: "stale-read", Safety: true, Dir: "quick/linearizable"}
	for name, c := range map[string]struct {
		search  *scorecard.Exploration
		verdict analysis.Verdict
		says    string
	}{
		"no finding":           {ended(), analysis.VerdictOK, "ran 40 trials per system"},
		"a safety finding":     {ended(stale), analysis.VerdictIllegal, "Violation: The search of quick has a finding: stale-read."},
		"a failing node":       {ended(scorecard.Finding{Title: "a node exited"}), analysis.VerdictOK, "Not chosen: The search of quick"},
		"inconclusive":         {&scorecard.Exploration{Trials: 40, Ended: true}, analysis.VerdictUnknown, "search of quick was inconclusive"},
		"interrupted":          {&scorecard.Exploration{Trials: 4, Conclusive: true}, analysis.VerdictNA, "no results for quick (explore)"},
		"interrupted too late": {&scorecard.Exploration{Findings: []scorecard.Finding{stale}}, analysis.VerdictIllegal, "quick/explore/quick/linearizable"},
		"deleted":              {nil, analysis.VerdictNA, "no results for quick (explore)"},
	} {
		t.Run(name, func(t *testing.T) {
			card, _, summary := writeScorecardFor(t, View{}, searched(scoredRow("quick", 1000, 1), c.search), searched(scoredRow("slow", 1000, 3), ended()))
			if got := card.Rows[0].Verdict; got != c.verdict {
				t.Errorf("the verdict is %s, want %s", got, c.verdict)
			}
			mustSay(t, summary, c.says)
			if name == "no finding" {
				mustSay(t, summary, "What to choose")
			} else {
				mustNotSay(t, summary, "What to choose")
			}
		})
	}
}

func TestScorecardWithoutASearchSaysSo(t *testing.T) {
	_, _, summary := writeScorecardFor(t, View{}, scoredRow("quick", 1000, 1))
	mustSay(t, summary, "quick passed. There was no search for bugs: run nines explore.")
}

func TestExpectedViolationDoesNotExcuseAFinding(t *testing.T) {
	row := withViolation(commitRow("3pc", 1000, 1500), "at(voted, partition(coordinator | rest))")
	row.Exploration = &scorecard.Exploration{Findings: []scorecard.Finding{{Safety: true}}}
	if c, _, _ := writeScorecard(t, row); c.Rows[0].Expected {
		t.Error("the finding is expected")
	}
}
