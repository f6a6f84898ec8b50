package section

import (
	"fmt"
	"slices"
	"strings"

	"nines/analysis"
	"nines/analysis/internal/flaws"
	"nines/analysis/internal/metric"
	"nines/analysis/internal/record"
	"nines/analysis/internal/view"
	"nines/internal/errorcount"
	"nines/internal/humanize"
	"nines/results"
)

// How many different errors the summary names, and how many the table lists for each system.
const (
	summaryErrors = 3
	tableErrors   = 10
)

// errorsOf adds up the errors of some trials by their kind.
func errorsOf(trials []*analysis.Summary) (requests, probes map[string]int) {
	requests = map[string]int{}
	probes = map[string]int{}
	for _, t := range trials {
		for text, n := range t.Facts.RequestErrors {
			requests[text] += n
		}
		for text, n := range t.Facts.Errors {
			probes[text] += n
		}
	}
	return errorcount.Grouped(requests), errorcount.Grouped(probes)
}

// mostFrequent returns at most n errors, and the number of occurrences of all others.
func mostFrequent(counts map[string]int, n int) (listed []string, others int) {
	listed = errorcount.Ranked(counts)
	listed = listed[:min(len(listed), n)]
	for text, count := range counts {
		if !slices.Contains(listed, text) {
			others += count
		}
	}
	return listed, others
}

// commonErrors names the most frequent errors of the workload or, if it had none, of the probes.
func commonErrors(run *view.Run) []Message {
	counts, probes := errorsOf(run.Trials)
	ofProbes := len(counts) == 0
	if ofProbes {
		counts = probes
	}
	listed, others := mostFrequent(counts, summaryErrors)
	if len(listed) == 0 {
		return nil
	}
	var parts []string
	for _, text := range listed {
		part := fmt.Sprintf("%d × %s", counts[text], errorcount.Example(text))
		affected := slices.DeleteFunc(slices.Clone(run.Trials), func(t *analysis.Summary) bool {
			own := t.Facts.RequestErrors
			if ofProbes {
				own = t.Facts.Errors
			}
			return !slices.ContainsFunc(errorcount.Ranked(own), func(other string) bool { return errorcount.Kind(other) == errorcount.Kind(text) })
		})
		if len(view.Group(affected, view.BaseName)) < len(byBase(run)) {
			part += " (" + systemsOf(affected) + ")"
		}
		parts = append(parts, part)
	}
	if others > 0 {
		parts = append(parts, fmt.Sprintf("%d × %s", others, errorcount.Other))
	}
	m := Message{Label: "Most frequent error", Text: withFullStop(parts[0])}
	if len(parts) > 1 {
		m.Detail = withFullStop("Further errors: " + strings.Join(parts[1:], "; "))
	}
	if ofProbes && !run.EveryKind(results.TrialKind.OnlyProbesService) {
		m.Label += " of the probes"
	}
	return []Message{m}
}

// errorTable lists the most frequent errors of each system.
func errorTable(r *Report) Table {
	t := newTable("Most frequent errors", 2, nameColumn("system"), nameColumn("sent by"), numberColumn("requests"), proseColumn("error"))
	for _, s := range r.Run.Systems {
		add := func(sender string, counts map[string]int) {
			listed, others := mostFrequent(counts, tableErrors)
			for _, reason := range listed {
				t.add(systemCell(s), text(sender), count(counts[reason]), text(errorcount.Example(reason)))
			}
			if others > 0 {
				t.add(systemCell(s), text(sender), count(others), text(errorcount.Other))
			}
		}
		requests, probes := errorsOf(s.Trials)
		add("workload", requests)
		add("probes", probes)
	}
	t.define("Totals of all trials, without the warm-up. A request that was retried counts once.")
	return t
}

// A noOp is a way in which a request succeeds without doing the work that it is meant to measure.
type noOp struct {
	requests, outcome string
	advice            string
	count             func(*record.Responses) (part, whole uint64)
}

var noOps = []noOp{
	{
		requests: "reads", outcome: "found no key",
		advice: "Such a read transfers no value, so it may be faster than others. workload.preload writes the keys first.",
		count:  func(r *record.Responses) (uint64, uint64) { return r.EmptyReads, r.Reads },
	},
	{
		requests: "swaps", outcome: "found another value and changed nothing",
		advice: "They count as successful requests. More keys or a less skewed distribution reduce the contention.",
		count:  func(r *record.Responses) (uint64, uint64) { return r.UnmatchedSwaps, r.Swaps },
	},
}

func (n noOp) in(trials []*analysis.Summary) (part, whole uint64) {
	for _, t := range trials {
		if a := t.Facts.Application; a != nil && !a.Keyed { // its responses are not examined
			continue
		}
		p, w := n.count(&t.Responses)
		part += p
		whole += w
	}
	return part, whole
}

// noOpNotes says so if enough requests did no work to change a system's results.
func noOpNotes(run *view.Run, systems []*view.System) (all []Message) {
	if run.AnyKind(results.TrialKind.HasApplication) { // a health URL has no key, and neither has an order that failed
		return nil
	}
	for _, n := range noOps {
		var trials []*analysis.Summary
		var names []string
		for _, s := range systems {
			if part, whole := n.in(s.Trials); float64(part) > flaws.Tolerance*float64(whole) {
				trials = append(trials, s.Trials...)
				names = append(names, s.Name)
			}
		}
		if len(trials) == 0 {
			continue
		}
		subject := n.requests
		if len(names) < len(systems) {
			subject += " of " + humanize.All(names)
		}
		part, whole := n.in(trials)
		m := Message{Label: "Note", Text: fmt.Sprintf("%s%% of the %s %s.", humanize.Digits(100*float64(part)/float64(whole)), subject, n.outcome)}
		if !run.AnyKind(results.TrialKind.IsImported) {
			m.Detail = n.advice
		}
		all = append(all, m)
	}
	return all
}

// noOpTable counts the successful requests that did no work.
func noOpTable(r *Report) Table {
	t := newTable("Requests that found or changed nothing", 2,
		nameColumn("system"), nameColumn("requests"), numberColumn("count"), numberColumn("out of"), numberColumn("share"))
	for _, s := range r.Run.Systems {
		for _, n := range noOps {
			if part, whole := n.in(s.Trials); part > 0 {
				t.add(systemCell(s), text(n.requests+" that "+n.outcome),
					exact(metric.Count, part), exact(metric.Count, whole), exact(metric.Ratio, float64(part)/float64(whole)))
			}
		}
	}
	t.define("Totals of the successful requests of all trials. Operations within transactions are not counted.")
	return t
}
