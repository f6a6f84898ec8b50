package section

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"nines/analysis"
	"nines/analysis/internal/metric"
	"nines/analysis/internal/view"
	"nines/analysis/saturation"
	"nines/internal/humanize"
	"nines/results"
)

// PageSummary is [Report.Summary] for a page, whose first screen has only the headline and one table. So the headline
// also has the main result in words, and any doubt about consistency. show formats a value with its bounds and marks.
func (r *Report) PageSummary(show func(view.Value) string) Summary {
	s := r.Summary()
	if len(r.Run.Trials) == 0 || r.Run.Purpose == view.NegativeControl {
		return s
	}
	if r.Search != nil { // its headline lists the checks that passed, which are a detail here
		var passed []Message
		passed, s.Headline = split(s.Headline, func(m Message) bool { return m.Severity == view.Good })
		s.Context = append(passed, s.Context...)
	}
	doubts, context := split(s.Context, func(m Message) bool { return m.Severity >= view.Warning })
	s.Headline = append(s.Headline, doubts...)
	s.Context = neutral(context)

	var remarks []string
	// Good news beside a finding would seem to contradict it.
	troubled := slices.ContainsFunc(s.Headline, func(m Message) bool { return m.Severity >= view.Warning })
	unproven := slices.ContainsFunc(r.All.Trials, func(t *analysis.Summary) bool { return t.Verdict != analysis.VerdictOK })
	if !troubled && !unproven {
		remarks = append(remarks, "The consistency checks passed.")
	}
	result := r.mainResult(show)
	if result != "" && len(r.Run.Systems) > 1 && r.Search == nil {
		for _, note := range samplingNote(r.Run) { // without it, a range reads as a ranking
			s.Warnings = slices.DeleteFunc(s.Warnings, func(m Message) bool { return m == note })
			remarks = append(remarks, note.Text)
		}
	}
	s.Headline = slices.Concat(s.Headline, labelled("", result), labelled("", strings.Join(remarks, " ")))
	return s
}

// mainResult states the value that the run was made to measure. It returns "" if only a table can.
func (r *Report) mainResult(show func(view.Value) string) string {
	run := r.Run
	violated := func(t *analysis.Summary) bool { return t.Verdict == analysis.VerdictIllegal }
	switch {
	case slices.ContainsFunc(r.All.Trials, violated): // that is the result, and performance must not be compared
		return ""
	case !r.sameConditions(): // the lowest and the highest value would read as a ranking
		return ""
	case r.Search != nil:
		return kneeResult(r.Search, show)
	case len(r.answers()) > 0:
		return sweepResult(run, show)
	case run.Untimed() || len(findings(run)) > 0:
		return ""
	case len(run.Faults) > 0 && run.EveryKind(results.TrialKind.HasScenario):
		return continued(costliestFault(run, show), totals(run, show))
	case run.External():
		return observedDowntime(run, show)
	}
	return valuesOf(run.Systems, metric.LatencyP99.Metric()).state("The p99 latency of successful requests", show)
}

func kneeResult(r *saturation.Report, show func(view.Value) string) string {
	var knees namedValues
	highestLower, lowestUpper, found := 0.0, math.Inf(1), 0
	for _, y := range r.Systems {
		v := view.KneeValue(y.Knee)
		knees = append(knees, namedValue{y.Name, v})
		if v.Present() {
			found++
			highestLower = max(highestLower, v.Lower)
			lowestUpper = min(lowestUpper, v.Upper)
		}
	}
	result := knees.state("The estimated knee", show)
	if found > 1 && highestLower <= lowestUpper {
		result += " Their ranges overlap, so the knees show no difference."
	}
	return result
}

// continued adds clauses to a sentence. Any of them may be empty.
func continued(first string, clauses ...string) string {
	clauses = slices.DeleteFunc(append([]string{strings.TrimSuffix(first, ".")}, clauses...), func(s string) bool { return s == "" })
	if len(clauses) == 0 {
		return ""
	}
	return humanize.Sentence(strings.Join(clauses, "; "))
}

// totals is a clause with the counts that a manager asks for after the downtime, as far as they were measured.
func totals(run *view.Run, show func(view.Value) string) string {
	var counts []string
	for _, m := range named(run, metrics(metric.Failovers, metric.LostWrites)...) {
		all := valuesOf(run.Systems, m).present()
		if len(all) == 0 {
			if m.ID == metric.LostWrites && passedDurability(run) {
				counts = append(counts, "no sign of lost writes")
			}
			continue
		}
		n, most := show(all[0].Value), show(all[len(all)-1].Value)
		if n != most {
			n += " to " + most
		} else if n == "1" {
			m.Label = strings.TrimSuffix(m.Label, "s")
		}
		if counts = append(counts, n+" "+m.Label); len(all) < len(run.Systems) {
			counts[len(counts)-1] += " (where counted)"
		}
	}
	switch {
	case counts == nil:
		return ""
	case len(run.Systems) > 1:
		return "in all, each system had " + humanize.All(counts)
	}
	return "in all, the system had " + humanize.All(counts)
}

// passedDurability reports whether every trial's final reads found what they had to.
func passedDurability(run *view.Run) bool {
	return slices.ContainsFunc(view.NewSystem("", run.Trials).Properties(), func(p view.Property) bool {
		return p.Check == "durable" && p.Passed+p.Clean == view.CountTrials(run.Trials)
	})
}

// costliestFault states the downtime under the fault that caused the most, and the worst injection if that was worse.
func costliestFault(run *view.Run, show func(view.Value) string) string {
	fault := longestFaults(run, run.Faults, 1)[0]
	downtime := customersDowntime(run)
	var all, database namedValues
	for _, s := range run.Systems {
		all = append(all, namedValue{s.Name, s.Under(fault).Value(downtime)})
		database = append(database, namedValue{s.Name, s.Under(fault).Value(metric.WriteDowntime.Metric())})
	}
	highest := 0.0
	if present := all.present(); len(present) > 0 {
		highest = present[len(present)-1].Estimate
	}
	worst := worstInjection(run, highest, show)
	if downtime.ID == metric.ApplicationDowntime {
		worst = strings.Trim(worst+"; "+database.state("the database's write downtime", show), "; .")
	}
	if highest == 0 { // a system can be up and still fail its clients
		return continued(goodResult(run, show), worst)
	}
	subject := "Under " + FaultName(fault)
	if len(run.Faults) > 1 {
		subject += ", the costliest fault"
	}
	subject += ", the "
	if slices.ContainsFunc(all, func(v namedValue) bool { return v.N > 1 }) {
		subject += "median "
	}
	return continued(all.state(subject+downtime.Label, show), worst)
}

// worstInjection is a clause with the longest downtime of any injection, or "" if none is longer than least.
func worstInjection(run *view.Run, least float64, show func(view.Value) string) (clause string) {
	downtime := customersDowntime(run)
	for _, f := range run.Faults {
		for _, s := range run.Systems {
			if v := s.Under(f).Value(downtime).Max(); v.Estimate > least && !v.IsShared() {
				least, clause = v.Estimate, "the worst "+downtime.Label+" was "+show(v)
				if len(run.Systems) > 1 {
					clause += " for " + s.Name
				}
				if len(run.Faults) > 1 {
					clause += " under " + FaultName(f)
				}
			}
		}
	}
	return clause
}

// longestFaults are the n faults with the longest downtime, in schedule order.
func longestFaults(run *view.Run, faults []view.Fault, n int) []view.Fault {
	longest, downtime := map[view.Fault]float64{}, customersDowntime(run)
	for _, f := range faults {
		for _, s := range run.Systems {
			if v := s.Under(f).Value(downtime); v.Present() && !v.IsShared() {
				longest[f] = max(longest[f], v.Estimate)
			}
		}
	}
	ranked := slices.SortedStableFunc(slices.Values(faults), func(a, b view.Fault) int { return cmp.Compare(longest[b], longest[a]) })
	return slices.DeleteFunc(slices.Clone(faults), func(f view.Fault) bool { return !slices.Contains(ranked[:n], f) })
}

// observedDowntime states the downtime of a watch or a log, with the good requests, which also show a partial outage.
func observedDowntime(run *view.Run, show func(view.Value) string) string {
	worst := metric.TotalDowntime.Metric()
	for _, m := range metrics(metric.WriteDowntime, metric.ReadDowntime) {
		if v := run.Systems[0].Value(m); v.Estimate > run.Systems[0].Value(worst).Estimate+v.Resolution {
			worst = m
		}
	}
	longest := ""
	if run.Systems[0].Value(metric.Outages.Metric()).Estimate > 1 {
		longest = strings.TrimSuffix(valuesOf(run.Systems, metric.LongestOutage.Metric()).state("the longest full outage", show), ".")
	}
	first := continued(valuesOf(run.Systems, worst).state("The "+worst.Label, show), longest, totals(run, show))
	return strings.TrimSpace(first + " " + goodResult(run, show))
}

func goodResult(run *view.Run, show func(view.Value) string) string {
	return valuesOf(run.Systems, goodRequests()).state("The percentage of requests that succeeded within "+deadlineOf(run), show)
}

// A namedValue is a value of one system.
type namedValue struct {
	name string
	view.Value
}

type namedValues []namedValue

func valuesOf(systems []*view.System, m metric.Metric) (all namedValues) {
	for _, s := range systems {
		all = append(all, namedValue{s.Name, s.Value(m)})
	}
	return all
}

// present returns the values that exist, in ascending order.
func (all namedValues) present() namedValues {
	present := slices.DeleteFunc(slices.Clone(all), func(v namedValue) bool { return !v.Present() })
	slices.SortStableFunc(present, func(a, b namedValue) int { return cmp.Compare(a.Estimate, b.Estimate) })
	return present
}

// state completes a sentence with the lowest and the highest value. It returns "" if there is no value.
func (all namedValues) state(subject string, show func(view.Value) string) string {
	present := all.present()
	if len(present) == 0 {
		return ""
	}
	low, high := present[0], present[len(present)-1]
	named := func(end namedValue) string { // naming one of several equal systems would single it out
		var names []string
		for _, v := range present {
			if show(v.Value) == show(end.Value) {
				names = append(names, v.name)
			}
		}
		const most = 3
		if len(names) > most {
			names = []string{humanize.Count(len(names), "system")}
		}
		return show(end.Value) + " (" + humanize.All(names) + ")"
	}
	partial := ""
	if len(present) < len(all) {
		partial = fmt.Sprintf(", among the %d of %d systems that have a value", len(present), len(all))
	}
	switch {
	case len(present) == 1 && len(all) > 1:
		return fmt.Sprintf("%s was %s for %s.", subject, show(low.Value), low.name)
	case show(low.Value) == show(high.Value):
		return fmt.Sprintf("%s was %s%s.", subject, show(low.Value), partial)
	}
	return fmt.Sprintf("%s ranged from %s to %s%s.", subject, named(low), named(high), partial)
}
