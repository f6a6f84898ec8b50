package section

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"nines/analysis/internal/view"
	"nines/analysis/project"
	"nines/internal/humanize"
)

// projectionResult states the expected downtime of a single system. Of several, it names the fewest that each have
// significantly less downtime than all the rest.
func projectionResult(ps []*project.Projection) string {
	if len(ps) == 1 {
		return expectedSentence(ps[0])
	}
	const noWinner = "No system has significantly less downtime than all the others"
	best := leastDowntime(ps)
	if best == nil {
		return noWinner + "."
	}
	var names []string
	others, scope := "the rest", ""
	for _, p := range ps {
		switch {
		case slices.Contains(best, p):
			names = append(names, p.System)
		case len(best) == len(ps)-1:
			others = p.System
		}
		if len(p.Unrated) > 0 {
			scope = " under the measured faults that have a rate"
		} else if unmeasured(p) > 0 && scope == "" {
			scope = " under the faults that were measured"
		}
	}
	if len(best) > 1 {
		return fmt.Sprintf("%s, but %s have less than %s%s.", noWinner, humanize.All(names), others, scope)
	}
	return fmt.Sprintf("%s has significantly less downtime than %s%s.", names[0], others, scope)
}

// rankYears returns a function that reports whether one of the systems has significantly less downtime than another.
func rankYears(ps []*project.Projection) (less func(p, q *project.Projection) bool) {
	var ranked []*project.Projection
	for _, p := range ps {
		ranked = append(ranked, new(*p)) // the caller may have ranked them among other systems
	}
	project.Rank(ranked)
	return func(p, q *project.Projection) bool {
		return slices.Contains(ranked[slices.Index(ps, p)].LessThan, q.System)
	}
}

// leastDowntime returns the smallest group of systems that each beat every system outside it, or nil.
func leastDowntime(ps []*project.Projection) []*project.Projection {
	if len(ps) == 0 {
		return nil
	}
	lowest := slices.MinFunc(ps, func(a, b *project.Projection) int { return cmp.Compare(a.Expected.Value, b.Expected.Value) })
	less := rankYears(ps)
	best := []*project.Projection{lowest}
	for i := 0; i < len(best); i++ {
		for _, q := range ps {
			if !slices.Contains(best, q) && !less(best[i], q) {
				best = append(best, q)
			}
		}
	}
	if len(best) == len(ps) {
		return nil
	}
	return best
}

// unlikeWarnings says where the systems were not measured with the same faults.
func unlikeWarnings(ps []*project.Projection) []Message {
	var classes []string
	for i, p := range ps {
		for _, q := range ps[:i] {
			for _, class := range project.Compare(p, q).Unlike {
				classes = appendNew(classes, class)
			}
		}
	}
	if len(classes) == 0 {
		return nil
	}
	return []Message{{Severity: view.Warning, Label: "Warning", Text: fmt.Sprintf(
		"The systems were not measured with the same faults (%s), which may explain a difference in expected downtime. Inject the same faults into each.", strings.Join(classes, ", "))}}
}

func downtimeDifferences(ps []*project.Projection) Table {
	t := newTable("Differences between systems", 2, nameColumn("system"), nameColumn("compared with"), numberColumn("downtime saved per year (95% CI)"), nameColumn("significant"))
	less := rankYears(ps)
	for i := range ps {
		for _, first := range ps[:i] {
			second := ps[i]
			d := project.Compare(first, second)
			if math.IsNaN(float64(d.Saved.Value)) {
				continue
			}
			if d.Saved.Value < 0 {
				first, second = second, first
				d = project.Compare(first, second)
			}
			saved := fmt.Sprintf("%s (%s)", yearly(d.Saved.Value), yearlyInterval(d.Saved))
			t.add(text(first.System), text(second.System), text(saved), text(map[bool]string{true: "yes", false: "no"}[less(first, second)]))
		}
	}
	t.define("A difference covers the faults that were measured for both systems. It is significant if its interval excludes 0 at low, mid and high fault rates, " +
		"unless the better system has an outage that did not end, or faults that were measured for only one system could reverse it.")
	if len(ps) > 2 {
		t.note("Significance also allows for the number of systems, but the intervals do not.")
	}
	return t
}
