package suggest

import "testing"

func TestEditDistance(t *testing.T) {
	if d := editDistance("kitten", "sitting"); d != 3 {
		t.Errorf("kitten to sitting: %d edits, want 3", d)
	}
	if d := editDistance("", "abc") + editDistance("abc", ""); d != 6 {
		t.Errorf("%d edits, want 6", d)
	}
}
