package validity

import (
	"testing"
	"time"

	"nines/results"
	"nines/testbed/support/golden"
)

// The text gives the length of the trial, and names some of the faults that did not run.
func TestInterruptedText(t *testing.T) {
	messages := golden.Open(t)
	of := func(missed ...string) *results.Interrupted {
		return &results.Interrupted{Planned: 12 * time.Second, Missed: missed}
	}
	for name, was := range map[string]*results.Interrupted{
		"not interrupted":    nil,
		"no fault missed":    of(),
		"one fault missed":   of("a"),
		"four faults missed": of("a", "b", "a", "c"),
	} {
		got := Interrupted(&results.Facts{Duration: 7 * time.Second, Interrupted: was}, 2)
		if (got == "") != (was == nil) {
			t.Errorf("%s: %q", name, got)
		}
		messages.Check(t, name, got)
	}
}
