package section

import (
	"fmt"
	"slices"

	"nines/analysis"
	"nines/analysis/internal/record"
	"nines/analysis/internal/view"
	"nines/internal/humanize"
	"nines/results"
)

// unprovenLoss says why a count of losses is only a bound, and what to wait for.
func unprovenLoss(s *view.System) []Message {
	var (
		writes analysis.Writes
		first  *analysis.Summary
	)
	for _, t := range s.Trials {
		if t.Writes == nil {
			continue
		}
		writes.Add(t.Writes)
		if first == nil && t.Writes.Unread > 0 && withAnomaly(t, analysis.AnomalyNeverCameBack) == nil {
			first = t
		}
	}
	if first == nil {
		return nil
	}
	noun := "acknowledged write"
	if results.KindOf(&first.Facts).UsesBroker() {
		noun = "confirmed message"
	}
	text := fmt.Sprintf("%s lost between %d and %d of %s.", s.Name, writes.Lost, writes.LostUpper, humanize.Count(writes.Acknowledged, noun))
	why, until := missingEvidence(&first.Facts)
	if len(s.Trials) > 1 {
		why = "in " + TrialName(first) + ", " + why
	}
	text += " " + humanize.Sentence(why)
	switch {
	case until == "":
	case results.KindOf(&first.Facts).IsWatch():
		text += " For an exact count, keep the watch running until " + until + "."
	default:
		text += " For an exact count, raise settle, so that the trial waits until " + until + "."
	}
	return []Message{{Severity: view.Warning, Label: "Unproven loss", Text: text}}
}

// missingEvidence says why the fate of some writes is unknown, and which event would end that. until is ""
// if waiting does not help.
func missingEvidence(f *results.Facts) (why, until string) {
	down := downAtEnd(f)
	const downText = "%s did not respond at the end, and may have them"
	switch m := f.Messages; {
	case results.KindOf(f).IsImported():
		return "the final reads of the history do not account for all of them", ""
	case results.KindOf(f).UsesBroker() && (m == nil || !m.Drained && m.DrainError == ""):
		return "the queue was not drained", ""
	case m != nil && !m.Drained:
		return "they had not arrived when the drain gave up: " + m.DrainError, "the broker has redelivered them"
	case m != nil:
		return fmt.Sprintf(downText, humanize.All(down)), "all nodes are back"
	case !f.MayLag:
		return "their final reads failed", "the service responds"
	case f.Guarantees.Led(), record.HasShardGroups(f) && !f.Guarantees.Leaderless:
		return "there was no current leader to read them from", "a leader has been elected"
	case len(down) > 0 && (f.Replicas == nil || !slices.ContainsFunc(f.Replicas.Nodes, results.Replica.Differs)):
		return fmt.Sprintf(downText, humanize.All(down)), "all nodes are back"
	}
	return "the replicas had not converged, so another one may have them", "they have caught up"
}
