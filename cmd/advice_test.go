package cmd

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"nines/analysis/claims"
	"nines/cmd/internal/exit"
	"nines/results"
	"nines/testbed/support/clitest"
)

// TestAdvice checks that the sentences of the README's advice are claims which measurements support.
func TestAdvice(t *testing.T) {
	clitest.Slow(t)
	out := filepath.Join(t.TempDir(), "out")
	exitsWith(t, exit.OK, "claims", "../docs/example/advice.yaml", "--out", out)
	var report claims.Report
	if err := results.ReadJSON(filepath.Join(out, results.ClaimsFile), "claims", &report); err != nil {
		t.Fatal(err)
	}
	var tested []string
	for _, c := range report.Claims {
		tested = append(tested, c.Claim)
	}
	if advice := adviceOfReadme(t); !slices.Equal(advice, tested) {
		t.Errorf("the README advises\n%q\nbut the claims are\n%q", advice, tested)
	}
}

func adviceOfReadme(t *testing.T) (sentences []string) {
	t.Helper()
	page, err := os.ReadFile("../README.md")
	if err != nil {
		t.Fatal(err)
	}
	_, list, _ := strings.Cut(string(page), "What to choose\n\n- ")
	list, _, _ = strings.Cut(list, "\n\n")
	for item := range strings.SplitSeq(list, "\n- ") {
		sentences = append(sentences, unwrapped(strings.ReplaceAll(item, "`", "")))
	}
	return sentences
}
