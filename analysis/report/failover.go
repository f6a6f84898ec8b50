package report

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"nines/analysis"
	"nines/analysis/episodes"
	"nines/analysis/stats"
	"nines/internal/say"
)

// A replacement is what a fault of a system did to who leads: the episodes of a group.
type replacement struct {
	*total
	ordeal
	*episodes.Group
}

// replacements are those of a system, in the order of its faults.
func (t *total) replacements(faults []ordeal) (out []replacement) {
	for i, g := range t.groups(faults) {
		if g != nil {
			out = append(out, replacement{t, faults[i], g})
		}
	}
	return out
}

// led reports whether the leader was missed in some episode, or replaced.
func (r replacement) led() bool {
	return slices.ContainsFunc(r.Used(), func(o episodes.Observation) bool {
		return !math.IsNaN(o.Noticed.Value) || !math.IsNaN(o.Detect.Value) && !math.IsNaN(o.FirstWrite.Value)
	})
}

// A phase is a figure of a failover.
type phase struct {
	name, short string // in tables, and on the last screen, where not all are
	of          func(*seen) episodes.Bound
	// periods is to how many probe periods it is known; 0: to how often nodes were asked
	// who leads.
	periods float64
	zero    string // what there is to say of 0
}

type seen = episodes.Figures[episodes.Bound]

var newLeader = phase{"new leader ms", "new\nleader", func(f *seen) episodes.Bound { return f.Detect }, 0, "0"}

var phases = []phase{
	{"leader missed ms", "leader\nmissed", func(f *seen) episodes.Bound { return f.Noticed }, 0, "0"},
	newLeader,
	{"first write ms", "", func(f *seen) episodes.Bound { return f.FirstWrite }, 2, "never out"},
	{"no writes for ms", "no\nwrites", func(f *seen) episodes.Bound { return f.OutWrites }, 2, "none"},
	{"no reads for ms", "no\nreads", func(f *seen) episodes.Bound { return f.OutReads }, 2, "none"},
	{"out again on healing ms", "out\nagain", func(f *seen) episodes.Bound { return f.OnHeal }, 1, "none"},
	{"all nodes serve, from healing ms", "all\nserve", func(f *seen) episodes.Bound { return f.AllServe }, 1, "0"},
}

func (p phase) text(median, resolution float64, censored bool) string {
	if median == 0 && !censored {
		return p.zero
	}
	return gapText(median, resolution, censored)
}

// typical is the median over the episodes of a group, with its resolution. It is a lower
// bound if an episode that was shorter had not ended.
func (r replacement) typical(p phase) (median float64, resolution float64, censored bool) {
	var seen []float64
	cut := math.Inf(1)
	for _, o := range r.Used() {
		b := p.of(&o.Figures)
		if math.IsNaN(b.Value) {
			continue
		}
		seen = append(seen, b.Value)
		if b.Censored {
			cut = min(cut, b.Value)
		}
		asked := float64(o.Asked)
		if p.periods > 0 {
			asked = p.periods * float64(o.Resolution)
		}
		resolution = max(resolution, asked)
	}
	if len(seen) == 0 {
		return math.NaN(), 0, false
	}
	median = stats.Median(seen)
	return median, resolution, cut <= median
}

// failovers answers how long each phase of replacing a leader took.
func failovers(rows []total, summaries []analysis.Summary) table {
	faults := ordeals(summaries)
	t := table{Title: "Failovers, phase by phase", Keys: 2, Columns: []column{{"system", word}, {"fault", word}, {"episodes", figure}}}
	for _, p := range phases {
		t.Columns = append(t.Columns, column{p.name, figure})
	}
	for i := range rows {
		for _, r := range rows[i].replacements(faults) {
			if !r.led() {
				continue
			}
			mark := groupMark(r.Group)
			cells := []string{oneLine(r.Name), r.String(), fmt.Sprint(r.Episodes)}
			for _, p := range phases {
				cells = append(cells, marked(mark, p.text(r.typical(p))))
			}
			t.add(cells...)
			t.explain(mark)
		}
	}
	t.note("Medians over episodes, from the start of the injection. Leader missed: a node that the fault had not hit no longer followed it. First write: served again. " +
		"Out again: the longest outage that began on healing or later. All nodes serve: the clients of each, and for half a second on.")
	t.note("±: probe periods or, of leaders, how often nodes that do not announce them were asked.")
	return t
}

// failover is the same of one system for the last screen, with all of its faults. There are
// no rows if no leader was missed, or if they would not fit.
func (t *total) failover(faults []ordeal) table {
	out := table{Title: "Failover of " + oneLine(t.Name) + ", ms", Keys: 1, Columns: []column{{"fault", word}}}
	const ofLeader = "(leader)"
	if !slices.ContainsFunc(faults, func(o ordeal) bool { return !strings.HasSuffix(o.fault, ofLeader) }) {
		out.Columns[0].Name = "leader's\nfault"
	}
	for _, p := range phases {
		if p.short != "" {
			out.Columns = append(out.Columns, column{p.short, figure})
		}
	}
	const most = 6
	all := t.replacements(faults)
	if len(faults) > most || !slices.ContainsFunc(all, replacement.led) {
		return out
	}
	var asked, probed float64
	for _, o := range faults {
		at := slices.IndexFunc(all, func(r replacement) bool { return r.ordeal == o })
		cells := []string{oneLine(o.fault)}
		if out.Columns[0].Name != "fault" {
			cells[0] = strings.TrimSuffix(cells[0], ofLeader)
		}
		for _, p := range phases {
			text := dash // it did not come to it
			switch {
			case at >= 0:
				median, resolution, censored := all[at].typical(p)
				if p.periods == 0 {
					asked = max(asked, resolution)
				} else {
					probed = max(probed, resolution/p.periods)
				}
				text = marked(groupMark(all[at].Group), strings.ReplaceAll(p.text(median, 0, censored), "≥ ", "≥"))
			case t.spared(o):
				text = "n/a"
			}
			if p.short != "" {
				cells = append(cells, text)
			}
		}
		out.add(cells...)
	}
	within := fmt.Sprintf("±%s; writes, reads ±%s", say.Digits(probed), say.Digits(2*probed))
	if asked > 0 {
		within += "; leaders ±" + say.Digits(math.Ceil(asked))
	}
	out.note("p50, p99: before the faults. " + within + ".")
	return out
}
