package section

import (
	"fmt"
	"time"

	"nines/analysis"
	"nines/analysis/internal/view"
	"nines/internal/humanize"
	"nines/results"
)

// uncounted returns notes on what was not counted as outages.
func uncounted(run *view.Run) (notes []Message) {
	for _, t := range run.Trials {
		if t.Gaps.Shorter > 0 {
			notes = append(notes, Message{Severity: view.Info, Label: "Note", Text: shorterPauses(t)})
		}
		var unobserved, until time.Duration
		for _, a := range t.Facts.Away { // sorted by start, and may overlap
			if a.Why == results.OutOfSpace { // the warning about the early stop covers it
				continue
			}
			unobserved += max(0, min(a.To, t.Facts.Duration)-max(a.From, until)) + a.Slept
			until = max(until, a.To)
		}
		if unobserved > 0 {
			notes = append(notes, Message{Severity: view.Info, Label: "Note", Text: fmt.Sprintf("The results leave out %s in which nines was suspended or the --control address was unreachable.", duration(unobserved))})
		}
	}
	return notes
}

// shorterPauses describes the pauses below the minimum length of an outage, and how to lower that.
func shorterPauses(t *analysis.Summary) string {
	least, advice := millis(t.Gaps.Threshold), ""
	switch kind := results.KindOf(&t.Facts); {
	case kind.HasFixedMinOutage():
		least, advice = duration(t.Facts.MinOutage), " Lower --least to count them."
	case kind.OutagesFromWorkload():
		least, advice = duration(t.Facts.Deadline), " Lower --deadline to count them."
	}
	return fmt.Sprintf("The downtime leaves out %s shorter than %s (%s in total).%s", humanize.Count(t.Gaps.Shorter, "pause"), least, millis(t.Gaps.ShorterTotal), advice)
}
