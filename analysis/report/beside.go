package report

import (
	"fmt"
	"slices"

	"nines/analysis"
	"nines/analysis/compare"
	"nines/analysis/plot"
	"nines/internal/say"
	"nines/results"
)

// A meeting is how one system met one fault in each of two runs. Their episodes can be held against each
// other where their trials are too few.
type meeting struct {
	name   string
	out    [2]measure
	leader [2]float64 // ms until there was a new one; NaN: there was none
}

// meetings are those of faults that both runs repeated often enough for an interval.
func meetings(c *compare.Comparison) (all []meeting) {
	var sides [2][]analysis.Summary
	for _, p := range c.Pairs {
		if p.A.Name != p.B.Name { // systems of one run, whose report has them side by side
			return nil
		}
		for i, side := range []compare.Side{p.A, p.B} {
			for _, s := range side.Summaries() {
				sides[i] = append(sides[i], *s)
			}
		}
	}
	a, b := totalsOf(plot.WholeSystems(sides[0])), totalsOf(plot.WholeSystems(sides[1]))
	for i := range a {
		j := slices.IndexFunc(b, func(t total) bool { return t.Name == a[i].Name })
		if j < 0 {
			continue
		}
		for _, fault := range ordeals(sides[0]) {
			m, ok := meet([2]*total{&a[i], &b[j]}, fault)
			if len(a) > 1 {
				m.name = oneLine(a[i].Name) + ": " + m.name
			}
			if ok {
				all = append(all, m)
			}
		}
	}
	return all
}

func meet(both [2]*total, fault ordeal) (m meeting, ok bool) {
	m.name = fault.String()
	for i, t := range both {
		met := t.replacements([]ordeal{fault})
		if m.out[i] = t.outages([]ordeal{fault})[0]; len(met) == 0 || !finite(m.out[i].value) || m.out[i].few > 0 {
			return m, false
		}
		m.leader[i], _, _ = met[0].typical(newLeader)
	}
	return m, true
}

func (m meeting) differs() bool { return m.out[0].leads(m.out[1]) || m.out[1].leads(m.out[0]) }

// why says how much of the difference is the wait for a new leader.
func (m meeting) why() string {
	text := fmt.Sprintf("%s: out for %s in A and %s in B", m.name, m.out[0].says, m.out[1].says)
	if finite(m.leader[0]) && finite(m.leader[1]) {
		text += fmt.Sprintf(", with a new leader after %s and %s", plot.Time(analysis.MS(m.leader[0])), plot.Time(analysis.MS(m.leader[1])))
	}
	return text + "."
}

// outagesDiffer says under which faults they do.
func outagesDiffer(all []meeting) []string {
	const most = 2
	differ := slices.DeleteFunc(slices.Clone(all), func(m meeting) bool { return !m.differs() })
	if len(differ) == 0 {
		return []string{fmt.Sprintf("Outages: neither side is surely out for longer (%s).", say.Count(len(all), "case"))}
	}
	says := []string{fmt.Sprintf("Outages differ beyond their intervals in %d of %s.", len(differ), say.Count(len(all), "case"))}
	for _, m := range differ[:min(most, len(differ))] {
		says = append(says, m.why())
	}
	return says
}

// outagesBeside has those that differ first.
func outagesBeside(all []meeting) table {
	t := table{Keys: 1, Columns: []column{{"out, ms", word}, {"A", figure}, {"B", figure}}}
	for _, differs := range []bool{true, false} {
		for _, m := range all {
			if m.differs() == differs {
				t.add(m.name, m.out[0].text, m.out[1].text)
			}
		}
	}
	return t
}

// hostsDiffer says what the hosts of two runs add to their figures, if they are not the same.
func hostsDiffer(c *compare.Comparison) []string {
	adds := map[string]string{
		"sandbox":          "ran on one machine, whose processors and disk the nodes share",
		"ssh":              "ran on machines of their own: messages cross their network, and faults come by SSH",
		results.Kubernetes: "ran in pods: messages cross the cluster's network, and faults come by its API server",
	}
	for _, p := range c.Pairs {
		a, b := p.A.Summaries(), p.B.Summaries()
		if len(a) == 0 || len(b) == 0 {
			continue
		}
		if x, y := adds[a[0].Facts.Host], adds[b[0].Facts.Host]; x != y && x != "" && y != "" {
			return []string{"A " + x + ". B " + y + "."}
		}
	}
	return nil
}
