package scorecard

import (
	"testing"

	"nines/analysis"
	"nines/analysis/scorecard"
	"nines/cmd/internal/exit"
)

func TestExitStatus(t *testing.T) {
	passed := scorecard.Row{Verdict: analysis.VerdictOK}
	expected := scorecard.Row{Verdict: analysis.VerdictIllegal, Expected: true}
	missing := scorecard.Row{Verdict: analysis.VerdictOK, Incomplete: true}
	for name, c := range map[string]struct {
		rows []scorecard.Row
		want error
	}{
		"an expected violation":   {[]scorecard.Row{passed, expected}, nil},
		"a missing value":         {[]scorecard.Row{missing, passed}, exit.Status(exit.Invalid)},
		"an inconclusive verdict": {[]scorecard.Row{{Verdict: analysis.VerdictUnknown}}, exit.Status(exit.Invalid)},
		"another violation":       {[]scorecard.Row{missing, {Verdict: analysis.VerdictIllegal}}, exit.Status(exit.Violation)},
	} {
		if got := exitStatus(&scorecard.Card{Rows: c.rows}); got != c.want {
			t.Errorf("%s: %v, want %v", name, got, c.want)
		}
	}
}
