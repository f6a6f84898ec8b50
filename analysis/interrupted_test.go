package analysis

import (
	"testing"
	"time"

	"nines/analysis/internal/record"
	"nines/internal/test/golden"
	"nines/results"
)

// A fault that was active when the trial was interrupted has only lower bounds. It does not count as one
// that the system survived.
func TestInterrupted(t *testing.T) {
	messages := golden.Open(t)
	for name, c := range map[string]struct {
		out    []record.Period
		ending Ending
		least  MS
	}{
		"nobody was harmed": {nil, "", 0},
		"it had recovered":  {[]record.Period{sec(4, 5.2)}, Recovered, 1100},
		"it was out":        {[]record.Period{sec(4, 20)}, UntilHealed, 2900},
	} {
		in := outageScenario(nil, c.out...)
		in.Facts.Duration = 7 * time.Second
		in.Faults[0].HealFrom, in.Faults[0].End = in.Facts.Duration, in.Facts.Duration+msec
		in.Facts.Interrupted = &results.Interrupted{Planned: 12 * time.Second}
		in.Facts.Tolerance = &results.Tolerance{}
		s := Analyze(in, Options{})
		e := s.Episodes[0]
		if got := e.Outcome.Ending; got != c.ending || !e.Out.Censored || e.Out.Total < c.least || e.Out.Total > c.least+200 || !e.Heal.Gap.Censored {
			t.Errorf("%s: outcome %q, want %q; out for %+v; on healing %+v", name, got, c.ending, e.Out, e.Heal.Gap)
		}
		messages.Check(t, name, e.Outcome.String())
		if len(s.Tolerance) != 2 || s.Tolerance[1].Unjudged == "" {
			t.Errorf("%s: tolerance was judged: %+v", name, s.Tolerance)
		}
	}
}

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
