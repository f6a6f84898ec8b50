package section

import (
	"slices"

	"nines/analysis/internal/view"
	"nines/internal/humanize"
	"nines/results"
)

// servingNodes says which nodes served if not all did, and whether nodes sent malformed responses.
func servingNodes(run *view.Run) (all []Message) {
	for _, s := range run.Systems {
		of := ""
		if len(run.Systems) > 1 {
			of = " of " + s.Name
		}
		var sets, malformed []string
		for _, t := range s.Trials {
			if f := &t.Facts; f.Serving != nil {
				sets = appendNew(sets, humanize.All(f.Serving))
			}
			if text := t.Facts.Notes[results.NoteUnusableResponses]; text != "" {
				malformed = append(malformed, text)
			}
		}
		if sets != nil {
			slices.Sort(sets)
			all = append(all, Message{Label: "Serving nodes" + of, Text: "only " + humanize.Either(sets) +
				" at the start; the others refused or ignored requests, so the workload went to whichever node served"})
		}
		if malformed != nil {
			all = append(all, Message{Severity: view.Warning, Label: "Malformed responses" + of, Text: sentence(malformed[0])})
		}
	}
	return all
}
