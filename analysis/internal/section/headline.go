package section

import (
	"fmt"
	"slices"
	"strings"

	"nines/analysis"
	"nines/analysis/internal/view"
	"nines/internal/humanize"
	"nines/results"
)

// byBase groups the trials of a run by system, whatever their matrix settings.
func byBase(run *view.Run) []*view.System {
	return view.Group(run.Trials, view.BaseName)
}

func clusterSize(s *view.System) string {
	least, most := len(s.Facts().Nodes), 0
	for _, t := range s.Trials {
		least, most = min(least, len(t.Facts.Nodes)), max(most, len(t.Facts.Nodes))
	}
	size := humanize.Counts(least, most, "node")
	if results.KindOf(s.Facts()).OnEndpoints() { // the cluster may have more nodes than were named
		size = humanize.Counts(least, most, "endpoint")
	}
	return size + shardCount(s)
}

// offered describes the load, and says so where it differs between trials.
func offered(run *view.Run) string {
	first := &run.Trials[0].Facts
	s := "varies between trials"
	if !run.Any(func(f *results.Facts) bool { return load(f) != load(first) }) {
		s = load(first)
	}
	if first.Workload != "" && !run.Any(func(f *results.Facts) bool { return f.Workload != first.Workload }) {
		s += " (" + first.Workload + ")"
	}
	s += plusProbes(run.Trials...)
	trials := view.WholeTrials(run.Trials)
	least, most := trials[0].Duration(), trials[0].Duration()
	for _, t := range trials {
		least, most = min(least, t.Duration()), max(most, t.Duration())
	}
	length := duration(most)
	if least < most {
		length = duration(least) + " to " + length
	}
	if len(trials) < len(run.Trials) {
		length += fmt.Sprintf(", in %d parts on fresh clusters", len(run.Trials))
	}
	if len(trials) == 1 {
		return s + " for " + length
	}
	return fmt.Sprintf("%s; %d trials of %s", s, len(trials), length)
}

// consistency names, for each system, the properties that were checked and their results, and then
// any loss of acknowledged writes. Systems that passed share a short message, and the checks that only some of
// their trials had are its detail.
func consistency(run *view.Run) (all []Message) {
	type outcome struct {
		trials     []*analysis.Summary
		properties []view.Property
	}
	var outcomes []*outcome
	clean := func(ps []view.Property, summaries []*analysis.Summary) bool {
		trials := view.CountTrials(summaries)
		return !slices.ContainsFunc(ps, func(p view.Property) bool {
			return p.Anomalous > 0 || (p.Checked() || p.Clean > 0) && p.Passed+p.Clean < trials
		})
	}
	for _, s := range byBase(run) {
		ps := s.Properties()
		at := slices.IndexFunc(outcomes, func(o *outcome) bool {
			return clean(o.properties, o.trials) && clean(ps, s.Trials) && o.trials[0].Facts.Guarantees.Txns == s.Facts().Guarantees.Txns &&
				slices.EqualFunc(o.properties, ps, func(a, b view.Property) bool {
					return a.Check == b.Check && a.Checked() == b.Checked() && (a.Clean > 0) == (b.Clean > 0)
				})
		})
		if at < 0 {
			at, outcomes = len(outcomes), append(outcomes, &outcome{})
		}
		o := outcomes[at]
		o.trials = append(o.trials, s.Trials...)
		o.properties = view.NewSystem("", o.trials).Properties()
	}
	label := func(trials []*analysis.Summary) string {
		if len(trials) < len(run.Trials) || len(byBase(run)) > 1 && view.NewSystem("", trials).Verdict() != analysis.VerdictOK {
			return "Consistency of " + systemsOf(trials)
		}
		return "Consistency"
	}
	var passed []*analysis.Summary
	var details []string
	partly := false
	for _, o := range outcomes {
		m := checked(o.properties, o.trials)
		if m.Label = label(o.trials); m.Severity != view.Good || !slices.ContainsFunc(o.properties, view.Property.Checked) {
			all = append(all, m)
			continue
		}
		passed = append(passed, o.trials...)
		details = append(details, systemsOf(o.trials)+": "+m.Text)
		partly = partly || slices.ContainsFunc(o.properties, func(p view.Property) bool { return p.Passed < view.CountTrials(o.trials) })
	}
	if len(details) == 1 && !partly { // it would repeat the text
		details = nil
	}
	if passed != nil {
		all = append(all, Message{Severity: view.Good, Label: label(passed), Text: passedByAll(passed), Detail: strings.Join(details, " ")})
	}
	for _, s := range byBase(run) {
		all = slices.Concat(all, dataLoss(s), observations(s), isolation(s))
	}
	return all
}

// passedByAll names the checks that every one of some trials has passed.
func passedByAll(trials []*analysis.Summary) string {
	var names []string
	for _, p := range view.NewSystem("", trials).Properties() {
		name := propertyName(p.Check, trials[0].Facts.Guarantees)
		differs := func(t *analysis.Summary) bool { return propertyName(p.Check, t.Facts.Guarantees) != name }
		if p.Passed == view.CountTrials(trials) && !slices.ContainsFunc(trials, differs) {
			names = append(names, name)
		}
	}
	if names == nil {
		return "passed the checks that applied."
	}
	return "passed (" + strings.Join(names, ", ") + ")."
}

// checked describes the results of the consistency checks of some trials.
func checked(properties []view.Property, trials []*analysis.Summary) Message {
	m, g := Message{Severity: view.Good}, trials[0].Facts.Guarantees
	var clauses []string
	// add appends one clause to the message for each group of properties that n counts in equally many
	// trials.
	add := func(severity view.Severity, format string, n func(view.Property) int) {
		var counts []int
		names := map[int][]string{}
		for _, p := range properties {
			if k := n(p); k > 0 {
				counts, names[k] = appendNew(counts, k), append(names[k], propertyName(p.Check, g))
			}
		}
		for _, k := range counts {
			checks := "the " + humanize.All(names[k]) + " check"
			if len(names[k]) > 1 {
				checks += "s"
			}
			clause := fmt.Sprintf(format, checks)
			if n := view.CountTrials(trials); n > len(view.Group(trials, view.BaseName)) {
				clause += fmt.Sprintf(" in %d of %d trials", k, n)
				if severity == view.Good && k < n {
					clause += ", which are all that it applied to"
				}
			}
			clauses = append(clauses, strings.TrimSuffix(clause, ","))
			m.Severity = max(m.Severity, severity)
		}
	}
	add(view.Failure, "VIOLATION: failed %s", func(p view.Property) int { return p.Violated })
	add(view.Warning, "no result from %s, which is not a pass,", func(p view.Property) int { return p.Inconclusive - p.Unrecovered })
	add(view.Failure, "did not pass %s", func(p view.Property) int { return p.Unrecovered })
	var unchecked, waived, held []string
	for _, p := range properties {
		name := propertyName(p.Check, g)
		switch {
		case p.Anomalous > 0:
			waived = append(waived, name)
			m.Severity = max(m.Severity, view.Warning)
		case p.Clean > 0:
			held = append(held, name)
		case !p.Checked() && (p.Check == "linearizable" || p.Check == "durable"):
			unchecked = append(unchecked, name)
		}
	}
	if len(waived) > 0 {
		clauses = append(clauses, humanize.All(waived)+" did not hold, but "+isOrAre(waived)+" not guaranteed here")
	}
	add(view.Good, "passed %s", func(p view.Property) int {
		if p.Violated+p.Inconclusive > 0 {
			return 0
		}
		return p.Passed
	})
	if len(held) > 0 {
		clauses = append(clauses, humanize.All(held)+" held without being guaranteed")
	}
	if len(clauses) == 0 {
		why := "no guarantee is declared that nines can check"
		if g.Linearizable() {
			why = "the history has no operations that the checks apply to"
		}
		if e := trials[0].Facts.Elsewhere; e != nil && e.Log != nil {
			why = "a request log has no keys or values"
		}
		if results.KindOf(&trials[0].Facts).IsWatch() && !g.Linearizable() {
			return Message{Detail: "not checked, because these probes test only whether the service responds."}
		}
		return Message{Text: "not checked, because " + why + "."}
	}
	if len(unchecked) > 0 {
		clauses = append(clauses, "not checked for "+humanize.Either(unchecked))
	}
	m.Text = strings.Join(clauses, "; ") + "."
	return m
}

func isOrAre(subjects []string) string {
	if len(subjects) == 1 {
		return "is"
	}
	return "are"
}

// findings repeats the first finding of a search or a regression test that no consistency check shows.
func findings(run *view.Run) []Message {
	for _, t := range run.Trials {
		text := t.Facts.Notes[results.NoteFinding]
		if r := t.Facts.Regression; r != nil {
			// No result file says which check a finding came from. If the wording has changed since, it is only shown twice.
			shown := func(c analysis.Check) bool {
				return c.Anomaly != "" && strings.Contains(r.Finding, strings.TrimSuffix(c.Finding(), "."))
			}
			if !slices.ContainsFunc(t.Checks, shown) {
				text = r.Finding
			}
		}
		if text != "" {
			return []Message{{Severity: view.Warning, Label: "Finding", Text: humanize.Sentence(text)}}
		}
	}
	return nil
}
