package section

import (
	"fmt"

	"nines/analysis"
	"nines/analysis/internal/metric"
	"nines/analysis/internal/view"
	"nines/bench"
	"nines/internal/humanize"
)

// streamNotes says how much downtime only the workload saw.
func streamNotes(run *view.Run) []Message {
	var amounts []string
	for _, s := range byBase(run) {
		if amount := workloadOnly(s); amount != "" {
			amounts = append(amounts, amount)
		}
	}
	if amounts == nil {
		return nil
	}
	text := "Only the workload saw " + humanize.All(amounts) +
		". No such request succeeded then, but the probes, which have keys of their own, showed no outage."
	if hasHolders(run) {
		text = "The servers accepted other writes during " + humanize.All(amounts) + "."
	}
	return []Message{{Severity: view.Info, Label: "Note", Text: text}}
}

// workloadOnly describes a system's total over its trials, for writes or else for reads. It is empty if there is none.
func workloadOnly(s *view.System) string {
	for _, kind := range []bench.Kind{bench.Write, bench.Read} {
		var part, total analysis.MS
		for _, t := range s.Trials {
			for _, o := range metric.OutagesOfKind(t, kind).List {
				part += o.WorkloadOnly
				total += o.Length
			}
		}
		if part == 0 {
			continue
		}
		amount := fmt.Sprintf("%s of the %s", millis(part), millis(total))
		if millis(part) == millis(total) {
			amount = "the " + millis(total)
		}
		return fmt.Sprintf("%s of %s downtime of %s", amount, kind, s.Name)
	}
	return ""
}
