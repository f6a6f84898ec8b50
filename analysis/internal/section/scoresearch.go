package section

import (
	"fmt"
	"path"
	"slices"

	"nines/analysis/internal/view"
	"nines/analysis/scorecard"
	"nines/internal/humanize"
)

// searchFindings reports the search for bugs in a system. Only a safety violation is a failure of the scorecard.
func searchFindings(s *view.Score) (failures, warnings []Message) {
	dir := path.Join(s.Name, scorecard.ExploreStep)
	for _, f := range s.Findings() {
		text := fmt.Sprintf("The search of %s has a finding: %s. See %s.", s.Name, f.Title, path.Join(dir, f.Dir))
		if f.Safety {
			failures = append(failures, Message{Severity: view.Failure, Label: "Violation", Text: text})
		} else {
			warnings = append(warnings, Message{Severity: view.Warning, Label: "Not chosen", Text: text})
		}
	}
	if e := s.Exploration; e != nil && e.Ended && !e.Conclusive && failures == nil {
		warnings = append(warnings, Message{Severity: view.Warning, Label: "Warning",
			Text: fmt.Sprintf("The search of %s was inconclusive. See %s.", s.Name, dir)})
	}
	return failures, warnings
}

// searchExtent says what the verdict of the systems that passed rests on.
func searchExtent(passed []view.Score) string {
	var unsearched []string
	var trials []int
	for _, s := range passed {
		if s.Exploration == nil {
			unsearched = append(unsearched, s.Name)
		} else {
			trials = append(trials, s.Exploration.Trials)
		}
	}
	switch {
	case trials == nil:
		return "There was no search for bugs: run nines explore."
	case unsearched != nil:
		return "There was no search for bugs in " + humanize.All(unsearched) + ": run nines explore."
	case slices.Min(trials) < slices.Max(trials):
		return fmt.Sprintf("The search for safety bugs ran %d to %d trials per system.", slices.Min(trials), slices.Max(trials))
	}
	return "The search for safety bugs ran " + humanize.Count(trials[0], "trial") + " per system."
}

// searches has the command that repeats each search.
func searches(scores []view.Score) Table {
	t := newTable("Search for bugs", 1, nameColumn("system"), numberColumn("trials"), numberColumn("findings"), proseColumn("command"))
	for _, s := range scores {
		if e := s.Exploration; e != nil {
			t.add(text(s.Name), text(fmt.Sprint(e.Trials)), text(fmt.Sprint(len(e.Findings))), text(humanize.ShellWords(e.Command...)))
		}
	}
	t.note("A finding is a broken guarantee, a node that fails, or a cluster that does not recover. Progress under a lasting fault is not checked.")
	return t
}
