package exit

import (
	"testing"

	"nines/analysis"
	"nines/internal/scorecard"
)

func TestOfScorecard(t *testing.T) {
	passed := scorecard.Row{Verdict: analysis.VerdictOK, Syncs: scorecard.Value{Missing: scorecard.NotApplicable}}
	expected := scorecard.Row{Verdict: analysis.VerdictIllegal, Expected: true, Partition: scorecard.Value{Mark: "violation"}}
	missing := scorecard.Row{Verdict: analysis.VerdictOK, Throughput: scorecard.Value{Missing: "not observed"}}
	for name, c := range map[string]struct {
		rows []scorecard.Row
		want error
	}{
		"n/a and an expected violation": {[]scorecard.Row{passed, expected}, nil},
		"a missing value":               {[]scorecard.Row{missing, passed}, Status(Invalid)},
		"an inconclusive verdict":       {[]scorecard.Row{{Verdict: analysis.VerdictUnknown}}, Status(Invalid)},
		"another violation":             {[]scorecard.Row{missing, {Verdict: analysis.VerdictIllegal}}, Status(Violation)},
	} {
		if got := OfScorecard(&scorecard.Card{Rows: c.rows}); got != c.want {
			t.Errorf("%s: %v, want %v", name, got, c.want)
		}
	}
}
