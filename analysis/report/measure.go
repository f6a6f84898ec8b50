package report

import (
	"cmp"
	"math"
	"slices"
	"time"

	"nines/analysis"
	"nines/analysis/episodes"
	"nines/analysis/plot"
	"nines/analysis/stats"
)

// A measure is one figure of a system, and within what it lies.
type measure struct {
	value, lo, hi float64 // NaN: there is none
	text          string  // as a table shows it
	says          string  // as a picture does: with its unit, and without its interval, which is drawn
	mark          plot.Mark
	resolution    float64 // of one that was seen once; 0: lo and hi say it
	few           int     // it is of so many trials or episodes: too few for an interval; 0: of enough
	more          bool    // the more the better
	alone         string  // onlyWrites or onlyReads, if the others were out for less
	lossy         bool    // an outage that took acknowledged writes along: it does not compete
}

// costs is the measure as what is the better the less it is.
func (m measure) costs() measure {
	if m.more {
		m.value, m.lo, m.hi = 1/m.value, 1/m.hi, 1/m.lo
	}
	return m
}

// missing is a measure that there is none of.
func missing(text string) measure {
	return measure{value: math.NaN(), lo: math.NaN(), hi: math.NaN(), text: text, says: text}
}

// aLead is the least difference that makes a figure the best: what is surely less by a
// hundredth is as good.
const aLead = 1.05

// span is from the least to the greatest of some measures. It does not compete.
func span(all []measure, of []int) measure {
	if len(of) == 1 {
		return all[of[0]]
	}
	out, first := missing(all[of[0]].text), true
	for _, i := range of {
		m := all[i]
		if math.IsNaN(m.value) {
			continue
		}
		if first {
			out.lo, out.hi, out.few, out.mark, first = m.value, m.value, m.few, m.mark, false
		}
		out.lo, out.hi, out.few, out.mark = min(out.lo, m.value), max(out.hi, m.value), min(out.few, m.few), plot.Worse(out.mark, m.mark)
	}
	switch {
	case first:
	case out.hi == 0:
		out.text = "none"
	default:
		if out.text = number(out.lo); number(out.hi) != out.text {
			out.text += "–" + number(out.hi)
		}
		out.text = marked(out.mark, out.text)
	}
	return out
}

// best is the measure that is better than those of all rivals, by more than is uncertain and by a
// lead; -1 if there is none, or no rival.
func best(all []measure, rivals []bool) int {
	if ahead := foremost(all, rivals); len(ahead) == 1 {
		return ahead[0]
	}
	return -1
}

// foremost are the best figure and those that it does not lead; none if it leads nobody. What is not
// to be believed does not compete, nor who lost writes.
func foremost(all []measure, rivals []bool) []int {
	var field []int
	for i, m := range all {
		if rivals[i] && !math.IsNaN(m.value) && m.mark.Trusted() && !m.lossy {
			field = append(field, i)
		}
	}
	if len(field) < 2 {
		return nil
	}
	first := slices.MinFunc(field, func(i, j int) int { return cmp.Compare(all[i].costs().value, all[j].costs().value) })
	ahead := slices.DeleteFunc(slices.Clone(field), func(i int) bool { return i != first && all[first].costs().leads(all[i].costs()) })
	if len(ahead) == len(field) {
		return nil
	}
	return ahead
}

func (m measure) leads(o measure) bool { return m.hi < o.lo && aLead*m.value <= o.value }

// calmly is a figure of the time before the first fault, or of a run without any: the median over
// the system's trials. If these are too few for an interval, it lies where that of some trial does.
func (t *total) calmly(of func(*analysis.Steady) analysis.Range) measure {
	value := func(s *analysis.Summary) float64 { return of(&s.Steady).Mean }
	m := measure{value: t.of(value), lo: math.Inf(1), hi: math.Inf(-1), mark: t.mark}
	if i, ok := t.between(value); ok {
		m.lo, m.hi = i.Lo, i.Hi
		return m
	}
	m.few = len(t.independent())
	for _, s := range t.trials {
		r := of(&s.Steady)
		m.lo, m.hi = math.Min(m.lo, r.Lo), math.Max(m.hi, r.Hi) // NaN if one has none
	}
	return m
}

// response is such a figure in ms.
func (t *total) response(of func(*analysis.Steady) analysis.Range) measure {
	m := t.calmly(of)
	m.text = t.marked(millis(analysis.MS(m.value), t.trials[0].Facts.Abandon))
	m.says = t.marked(spoken(analysis.MS(m.value), t.trials[0].Facts.Abandon))
	return m
}

// rate is the throughput.
func (t *total) rate() measure {
	m := t.calmly(func(s *analysis.Steady) analysis.Range { return s.Rate })
	m.text, m.more = t.marked(number(m.value)), true
	return m
}

// An ordeal is a fault that systems suffer for some time.
type ordeal struct {
	fault string
	lasts analysis.MS
}

func (o ordeal) String() string {
	if o.lasts <= 0 {
		return oneLine(o.fault)
	}
	return oneLine(o.fault) + " " + duration(time.Duration(float64(o.lasts)*float64(time.Millisecond)))
}

// ordeals are those of a run, in the order of its schedule.
func ordeals(summaries []analysis.Summary) (out []ordeal) {
	for _, step := range plot.Steps(summaries) {
		for i := range summaries {
			for j := range summaries[i].Episodes {
				e := &summaries[i].Episodes[j]
				if o := (ordeal{e.Fault, e.For}); step.Is(e) && !slices.Contains(out, o) {
					out = append(out, o)
				}
			}
		}
	}
	return out
}

// groups are the episodes of the system under each fault; nil where there are none.
func (t *total) groups(faults []ordeal) []*episodes.Group {
	all := make([]analysis.Summary, len(t.Trials))
	for i, s := range t.Trials {
		all[i] = *s
	}
	set := episodes.Of(all)
	out := make([]*episodes.Group, len(faults))
	for i, o := range faults {
		if at := slices.IndexFunc(set.Groups, func(g episodes.Group) bool { return g.Fault == o.fault && g.For == o.lasts }); at >= 0 {
			out[i] = &set.Groups[at]
		}
	}
	return out
}

// outages are for how long nobody was served under each fault, the median episode.
func (t *total) outages(faults []ordeal) (out []measure) {
	for i, g := range t.groups(faults) {
		switch {
		case g != nil:
			out = append(out, outageOf(g))
		case t.spared(faults[i]):
			out = append(out, missing("n/a"))
		default: // it did not come to it
			out = append(out, missing(dash))
		}
	}
	return out
}

// spared reports whether the system cannot suffer a fault that was due.
func (t *total) spared(o ordeal) bool {
	return slices.ContainsFunc(t.Trials, func(s *analysis.Summary) bool {
		return slices.ContainsFunc(s.Episodes, func(e analysis.Episode) bool { return e.Fault == o.fault && e.For == o.lasts && e.NA != "" })
	})
}

// outageOf is for how long nobody was served; or only nobody who writes, or who reads, if that took
// longer by more than a gap of these takes to be told: who cannot write is not helped by others' reads.
func outageOf(g *episodes.Group) measure {
	out := typical(g, &g.Out, func(o *episodes.Observation) episodes.Bound { return o.Out })
	told := 6 * float64(g.Resolution)
	for _, alone := range []struct {
		kind, letter string
		all          *episodes.Distribution
		of           func(*episodes.Observation) episodes.Bound
	}{
		{"writes", onlyWrites, &g.OutWrites, func(o *episodes.Observation) episodes.Bound { return o.OutWrites }},
		{"reads", onlyReads, &g.OutReads, func(o *episodes.Observation) episodes.Bound { return o.OutReads }},
	} {
		if m := typical(g, alone.all, alone.of); m.value > out.value+told {
			m.text, m.says, m.alone = m.text+alone.letter, m.says+", "+alone.kind, alone.letter
			out = m
		}
	}
	return out
}

// headlined are the outages that [outageOf] tells of, and whose they are if others were served.
func headlined(g *episodes.Group) (of *episodes.Distribution, whose string) {
	switch outageOf(g).alone {
	case onlyWrites:
		return &g.OutWrites, ", writes"
	case onlyReads:
		return &g.OutReads, ", reads"
	}
	return &g.Out, ""
}

// These follow an outage of writes, and of reads, that took longer than that of the others.
const (
	onlyWrites = "w"
	onlyReads  = "r"
)

// noteAlone explains the letters behind these outages.
func (t *table) noteAlone(out [][]measure) {
	for _, l := range []struct{ letter, means string }{{onlyWrites, "writes; reads were out for less"}, {onlyReads, "reads; writes were out for less"}} {
		if slices.ContainsFunc(out, func(of []measure) bool {
			return slices.ContainsFunc(of, func(m measure) bool { return m.alone == l.letter })
		}) {
			t.note(l.letter + ": " + l.means + ".")
		}
	}
}

// typical is the median of an outage over the episodes of a group. If these are too few for an
// interval, it lies where they do.
func typical(g *episodes.Group, all *episodes.Distribution, of func(*episodes.Observation) episodes.Bound) measure {
	var seen []float64
	cut := math.Inf(1) // the shortest that had not ended
	for _, o := range g.Used() {
		out := of(&o)
		if math.IsNaN(out.Value) || math.IsNaN(float64(o.Resolution)) {
			continue
		}
		seen = append(seen, out.Value)
		if out.Censored {
			cut = min(cut, out.Value)
		}
	}
	n := len(seen)
	if n == 0 { // nobody looked, or the fault did not bite
		return missing(dash)
	}
	slices.Sort(seen)
	m := measure{value: stats.Median(seen), mark: groupMark(g), resolution: float64(g.Resolution), few: n}
	m.lo, m.hi = seen[0]-m.resolution, seen[n-1]+m.resolution
	if e := all.Median; !math.IsNaN(e.Value) {
		m.lo, m.hi, m.resolution, m.few = e.Lo, e.Hi, 0, 0
		if !math.IsInf(e.Value, 1) {
			m.value = e.Value
		}
	}
	if cut <= m.value {
		m.hi = math.Inf(1)
	}
	m.text, m.says = marked(m.mark, m.lasted(cut, seen[n-1])), marked(m.mark, m.drawn(cut, seen[n-1]))
	return m
}

// lasted writes an outage: 1468, 1468±210 with the farther end of its interval, 0–900 where
// most episodes had none, ≥4000 where it had not ended.
func (m *measure) lasted(cut, longest float64) string {
	switch {
	case cut <= m.value:
		return "≥" + number(m.value)
	case longest == 0:
		return "none"
	case m.value == 0:
		return "0–" + number(longest)
	case m.few == 0 && math.IsInf(m.hi, 1): // the longest episodes had not ended
		return number(m.value) + "±∞"
	case m.few == 0:
		return number(m.value) + "±" + whole(math.Ceil(max(m.value-m.lo, m.hi-m.value)))
	}
	return number(m.value)
}

// drawn writes an outage beside a bar: 1.47 s, up to 900 ms where most episodes had none,
// ≥ 4.00 s where it had not ended.
func (m *measure) drawn(cut, longest float64) string {
	switch {
	case cut <= m.value:
		return "≥ " + plot.Time(analysis.MS(m.value))
	case longest == 0:
		return "none"
	case m.value == 0:
		return "up to " + plot.Time(analysis.MS(longest))
	}
	return plot.Time(analysis.MS(m.value))
}
