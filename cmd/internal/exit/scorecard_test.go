package exit

import (
	"testing"

	"nines/analysis"
	"nines/internal/comparison/scorecard"
)

func TestOfScorecard(t *testing.T) {
	passed := scorecard.Row{Verdict: analysis.VerdictOK}
	expected := scorecard.Row{Verdict: analysis.VerdictIllegal, Expected: true}
	missing := scorecard.Row{Verdict: analysis.VerdictOK, Incomplete: true}
	for name, c := range map[string]struct {
		rows []scorecard.Row
		want error
	}{
		"an expected violation":   {[]scorecard.Row{passed, expected}, nil},
		"a missing value":         {[]scorecard.Row{missing, passed}, Status(Invalid)},
		"an inconclusive verdict": {[]scorecard.Row{{Verdict: analysis.VerdictUnknown}}, Status(Invalid)},
		"another violation":       {[]scorecard.Row{missing, {Verdict: analysis.VerdictIllegal}}, Status(Violation)},
	} {
		if got := OfScorecard(&scorecard.Card{Rows: c.rows}); got != c.want {
			t.Errorf("%s: %v, want %v", name, got, c.want)
		}
	}
}
