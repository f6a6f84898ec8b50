package section

import (
	"fmt"
	"slices"

	"nines/analysis/internal/view"
	"nines/results"
)

// WithThresholds returns the summary with the outcome of the thresholds as its first message, and a table that lists
// them, failures first. Without thresholds, it returns the summary as it is.
func (s Summary) WithThresholds(all []results.Threshold) (Summary, []Table) {
	if len(all) == 0 {
		return s, nil
	}
	t := newTable("Thresholds", 2, nameColumn("threshold"), nameColumn("system"), nameColumn("result"), proseColumn("measured"))
	counts := map[view.Severity]int{}
	verdict := Message{Label: "Thresholds"}
	for _, x := range slices.SortedStableFunc(slices.Values(all), worstFirst) {
		result := recordedResult(x)
		t.add(text(x.Threshold), text(x.Subject), result, text(x.Detail))
		counts[result.Severity]++
		verdict.Severity = max(verdict.Severity, result.Severity)
	}
	verdict.Text = fmt.Sprintf("%d passed, %d failed, %d inconclusive", counts[view.Good], counts[view.Failure], counts[view.Warning])
	s.Headline = append([]Message{verdict}, s.Headline...)
	if slices.ContainsFunc(s.Headline, func(m Message) bool { return m.Severity > view.Good }) {
		s.Headline = neutral(s.Headline)
		s.Context = neutral(s.Context)
	}
	return s, []Table{t}
}

func worstFirst(a, b results.Threshold) int {
	return int(recordedResult(b).Severity - recordedResult(a).Severity)
}

func recordedResult(x results.Threshold) Cell {
	switch {
	case x.Failed:
		return Cell{Text: "FAIL", Severity: view.Failure}
	case x.Passed:
		return Cell{Text: "PASS", Severity: view.Good}
	}
	return Cell{Text: "INCONCLUSIVE", Severity: view.Warning}
}

// neutral removes the emphasis from good news, which a reader could take for the result of the whole run.
func neutral(all []Message) []Message {
	all = slices.Clone(all)
	for i := range all {
		if all[i].Severity == view.Good {
			all[i].Severity = view.Info
		}
	}
	return all
}
