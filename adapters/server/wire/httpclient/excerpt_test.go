package httpclient

import (
	"strings"
	"testing"
)

// Redaction finds only whole secrets.
func TestExcerptCutsNoWord(t *testing.T) {
	lead := `{"error":"` + strings.Repeat("x", 170) + `","ticket":"`
	if got := excerpt(lead + "hvs.0123456789abcdefghij\"}"); got != lead+"…" {
		t.Errorf("got %s", got)
	}
}
