package suggest

import "testing"

func TestEditDistance(t *testing.T) {
	if d := EditDistance("kitten", "sitting"); d != 3 {
		t.Errorf("kitten to sitting: %d edits, want 3", d)
	}
	if d := EditDistance("", "abc") + EditDistance("abc", ""); d != 6 {
		t.Errorf("%d edits, want 6", d)
	}
}
