package section

import (
	"fmt"
	"time"

	"nines/analysis/internal/view"
	"nines/internal/base/humanize"
)

// uncounted returns notes on what a watch did not count as outages.
func uncounted(run *view.Run) (notes []Message) {
	for _, t := range run.Trials {
		if g := &t.Gaps; g.Shorter > 0 {
			notes = append(notes, Message{Severity: view.Info, Label: "Note", Text: fmt.Sprintf("The downtime leaves out %s shorter than %s (%s in total). Lower --least to count them.",
				humanize.Count(g.Shorter, "pause"), duration(t.Facts.MinOutage), millis(g.ShorterTotal))})
		}
		var unobserved, until time.Duration
		for _, a := range t.Facts.Away { // sorted by start, and may overlap
			unobserved += max(0, min(a.To, t.Facts.Duration)-max(a.From, until)) + a.Slept
			until = max(until, a.To)
		}
		if unobserved > 0 {
			notes = append(notes, Message{Severity: view.Info, Label: "Note", Text: fmt.Sprintf("The results leave out %s in which nines was suspended or the --control address was unreachable.", duration(unobserved))})
		}
	}
	return notes
}
