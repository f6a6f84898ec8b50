package report

import (
	"math"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"nines/analysis"
	"nines/analysis/plot"
)

// A board is the picture that a page begins with: for how long each fault took the
// service from whom, side by side on one axis, and how fast it was before.
type board struct {
	Title  string
	Gist   []string // what it shows, in words
	Panels []panel
	Rest   []panel // folded
	Notes  []string
	Wide   bool // panels have a column for writes that were lost
	Who    int  // characters that the column of names has room for
}

// Names of more characters than this are wrapped.
const longName = 15

// A panel has a bar for each system, of one fault, or of the time before the faults.
type panel struct {
	Fault string // as the page's choice of faults has it; empty: none
	Title string
	Lost  bool // it has a column for writes that were lost
	Bars  []bar
	Ticks []plot.TrackTick
}

// A bar is one figure of a system. Left and so on are percent of the axis.
type bar struct {
	System, Tint            string
	Text, Why               string
	Lost                    string  // acknowledged writes, beside an outage; empty: nobody counted them
	LostWidth               float64 // percent of the longest such bar
	lost                    int
	Best, Void, Open, Pale  bool
	calm                    bool // a response before the faults: low is its p50, and value its p99
	Left, Width             float64
	HasRange                bool
	RangeLeft, RangeWidth   float64
	low, value, from, until float64 // as measured
}

// noOutage begins what is said of faults that get no panel.
const noOutage = "No outage was seen under "

// openPanels is how many are not folded.
const openPanels = 24

// boardOf has nothing where nothing was broken, and no response was measured.
func boardOf(summaries []analysis.Summary) board {
	rows := totalsOf(plot.WholeSystems(summaries))
	c := contestOf(rows, ordeals(summaries))
	var cells []string
	for _, s := range c.systems {
		if cell := cellOf(s); !slices.Contains(cells, cell) {
			cells = append(cells, cell)
		}
	}
	var out, calm []panel
	for f, fault := range c.faults {
		for _, cell := range cells {
			out = append(out, c.panelOf(f, fault, cell, rows))
		}
	}
	for _, cell := range cells {
		calm = append(calm, c.calmPanel(cell, rows))
	}
	out, calm = slices.DeleteFunc(out, panel.empty), slices.DeleteFunc(calm, panel.blank)
	b := board{Title: "How long did an answer take?", Gist: c.gist(), Wide: scaleLost(out)}
	var harmless []string
	if len(out) > fewFaults { // else each is worth a panel
		harmless = harmlessFaults(out)
		out = slices.DeleteFunc(out, panel.harmless)
	}
	if len(harmless) > 0 {
		b.Gist = append(b.Gist, noOutage+strings.Join(harmless, ", ")+".")
	}
	if c.owned && len(out) > 0 {
		b.Gist = append(b.Gist, ofOwners)
	}
	scaleLinear(out)
	scaleLog(calm)
	b.Panels = append(out, calm...)
	for _, s := range c.systems {
		b.Who = min(max(b.Who, utf8.RuneCountInString(s.base)), longName)
	}
	if len(b.Panels) > openPanels {
		b.Panels, b.Rest = b.Panels[:openPanels], b.Panels[openPanels:]
	}
	if len(out)+len(harmless) > 0 {
		b.Title = "For how long was nobody served?"
	}
	if len(out) > 0 {
		b.Notes = []string{"Bar: all the time without service of the median episode. Line: its 95 % interval or, of fewer than six episodes, where they lie; of one, how finely it was measured."}
	}
	if b.Wide {
		b.Notes = append(b.Notes, "Writes lost: acknowledged, and gone when all was healed, of those that probes made, over all episodes.")
		b.Notes = append(b.Notes, forgetful(rows)...)
	}
	for i := range rows {
		if m := rows[i].mark; m != plot.MarkNone && !slices.Contains(b.Notes, markNote(m)) {
			b.Notes = append(b.Notes, markNote(m))
		}
	}
	return b
}

// forgetful says whose lost writes break no promise.
func forgetful(rows []total) (out []string) {
	for i := range rows {
		if rows[i].trials[0].Facts.Guarantees.Forgets != "" {
			out = append(out, oneLine(rows[i].Name)+" does not promise to keep what it has acknowledged.")
		}
	}
	return out
}

// scaleLost puts the writes that were lost on one axis, or leaves them out where there are none.
func scaleLost(all []panel) bool {
	most := 0
	for _, p := range all {
		for _, b := range p.Bars {
			most = max(most, b.lost)
		}
	}
	for i := range all {
		for j := range all[i].Bars {
			b := &all[i].Bars[j]
			b.LostWidth = 100 * float64(b.lost) / float64(max(1, most))
			all[i].Lost = all[i].Lost || most > 0 && b.Lost != ""
		}
	}
	return most > 0
}

// cellOf is that of a matrix, other than over faults, that the contestant is in.
func cellOf(s contestant) string {
	return strings.TrimPrefix(strings.TrimPrefix(s.name, s.base), ",")
}

func headed(title, cell string) string {
	if cell == "" {
		return title
	}
	return title + ", " + strings.ReplaceAll(cell, ",", ", ")
}

func (c *contest) panelOf(f int, fault ordeal, cell string, rows []total) panel {
	p := panel{Fault: oneLine(fault.fault), Title: headed(fault.String(), cell)}
	best := best(c.out[f], c.rivals)
	for i, s := range c.systems {
		if cellOf(s) != cell {
			continue
		}
		m := c.out[f][i]
		b := barOf(&rows[i], s, m)
		b.Best = i == best && len(c.systems) > 1
		switch m.text {
		case "n/a":
			b.Why = sparedWhy(&rows[i], fault)
		case dash:
			b.Why = rows[i].unmeasured(fault)
		}
		if l := rows[i].losses(fault); l != nil {
			b.lost, b.Lost = l.Lost, rows[i].marked(l.share())
		}
		p.Bars = append(p.Bars, b)
	}
	return p
}

// Range is the line over a bar in words.
func (b bar) Range() string {
	if b.Open {
		return "at least " + plot.Time(analysis.MS(b.from))
	}
	return plot.Time(analysis.MS(b.from)) + " to " + plot.Time(analysis.MS(b.until))
}

// Data are the figure and its range in ms, as a page hands them out: from p50 to p99 of responses.
func (b bar) Data() string {
	all := []float64{b.value, b.from, b.until}
	if b.calm {
		all = []float64{b.low, b.low, b.value}
	}
	text := make([]string, len(all))
	for i, v := range all {
		if !math.IsNaN(v) {
			text[i] = strings.TrimPrefix(strings.ToLower(strconv.FormatFloat(v, 'g', 6, 64)), "+")
		}
	}
	return strings.Join(text, " ")
}

// Excuse is why there is no bar.
func (b bar) Excuse() string {
	if b.Text == dash {
		return "no figure: " + b.Why
	}
	return b.Text + ": " + b.Why
}

func barOf(r *total, s contestant, m measure) bar {
	return bar{System: s.base, Tint: r.Tint(), Text: m.says, Void: !m.mark.Trusted(), Open: math.IsInf(m.hi, 1), value: m.value, from: m.lo, until: m.hi}
}

// sparedWhy is why a system cannot suffer a fault.
func sparedWhy(r *total, o ordeal) string {
	for _, s := range r.Trials {
		for _, e := range s.Episodes {
			if e.Fault == o.fault && e.NA != "" {
				return oneLine(e.NA)
			}
		}
	}
	return ""
}

// unmeasured is why there is no figure of a fault that the system could suffer.
func (t *total) unmeasured(o ordeal) string {
	for _, s := range t.Trials {
		if !s.Gaps.Measured {
			return "no probes asked"
		}
		if slices.ContainsFunc(s.Episodes, func(e analysis.Episode) bool { return e.Fault == o.fault && e.For == o.lasts }) {
			return "the fault did not take hold"
		}
	}
	return "it did not come to it"
}

// calmPanel has the response before the faults, from the median to p99.
func (c *contest) calmPanel(cell string, rows []total) panel {
	title := "Response before the faults, p50 to p99"
	if len(c.faults) == 0 {
		title = "Response, p50 to p99"
	}
	p := panel{Title: headed(title, cell)}
	var p50, p99 []measure
	for _, f := range c.calm {
		switch f.name {
		case "p50":
			p50 = f.of
		case "p99":
			p99 = f.of
		}
	}
	best := best(p99, c.rivals)
	for i, s := range c.systems {
		if cellOf(s) != cell {
			continue
		}
		b := barOf(&rows[i], s, p99[i])
		b.calm, b.low, b.from, b.until, b.Open = true, p50[i].value, math.NaN(), math.NaN(), false
		b.Text = between(p50[i], p99[i])
		b.Best = i == best && len(c.systems) > 1
		p.Bars = append(p.Bars, b)
	}
	return p
}

// between writes a range of times. Times of less than a millisecond have no unit of their own.
func between(from, to measure) string {
	switch {
	case from.says == to.says:
		return to.says
	case from.value < 1 && to.value >= 1 && to.value < 1000:
		from.says = marked(from.mark, number(from.value)+" ms")
	}
	_, unit, _ := strings.Cut(to.says, " ")
	return strings.TrimSuffix(from.says, " "+unit) + " – " + to.says
}

// harmless reports whether nobody who met the fault was out, or lost anything.
func (p panel) harmless() bool {
	return !slices.ContainsFunc(p.Bars, func(b bar) bool { return b.lost > 0 || b.Text != "none" && b.Text != "n/a" && b.Text != dash })
}

// harmlessFaults names those that took the service from nobody, without their length if that is
// true of each.
func harmlessFaults(all []panel) (names []string) {
	for _, p := range all {
		name := p.Fault
		if slices.ContainsFunc(all, func(o panel) bool { return o.Fault == p.Fault && !o.harmless() }) {
			name = p.Title
		}
		if p.harmless() && !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	return names
}

// empty reports whether no system met the fault in the cell.
func (p panel) empty() bool {
	return !slices.ContainsFunc(p.Bars, func(b bar) bool { return b.Text != dash })
}

// blank reports whether there is no figure to draw.
func (p panel) blank() bool {
	return !slices.ContainsFunc(p.Bars, func(b bar) bool { return finite(b.value) && b.value > 0 })
}

func finite(x float64) bool { return !math.IsNaN(x) && !math.IsInf(x, 0) }

// scaleLinear puts panels on one axis from 0 on.
func scaleLinear(all []panel) {
	top := 0.0
	for _, p := range all {
		for _, b := range p.Bars {
			for _, v := range []float64{b.value, b.until} {
				if finite(v) {
					top = max(top, v)
				}
			}
		}
	}
	if top == 0 {
		top = 1000
	}
	ticks := plot.LinearTicks(top)
	for i := range all {
		all[i].Ticks = ticks
		for j := range all[i].Bars {
			b := &all[i].Bars[j]
			if finite(b.value) {
				b.Width = 100 * b.value / top
			}
			if b.Open {
				b.until = b.value
			}
			if finite(b.from) && finite(b.until) && b.value > 0 {
				from := max(b.from, 0)
				b.HasRange, b.RangeLeft, b.RangeWidth = true, 100*from/top, 100*max(b.until-from, 0)/top
			}
		}
	}
}

// scaleLog puts panels of times on one logarithmic axis.
func scaleLog(all []panel) {
	low, top := math.Inf(1), 0.0
	for _, p := range all {
		for _, b := range p.Bars {
			for _, v := range []float64{b.low, b.value} {
				if finite(v) && v > 0 {
					low, top = min(low, v), max(top, v)
				}
			}
		}
	}
	if top == 0 {
		return
	}
	low, top = plot.LogRange(low, top)
	ticks := plot.LogTicks(low, top)
	at := func(v float64) float64 { return 100 * math.Log(max(v, low)/low) / math.Log(top/low) }
	for i := range all {
		all[i].Ticks = ticks
		for j := range all[i].Bars {
			b := &all[i].Bars[j]
			if math.IsInf(b.value, 1) && finite(b.low) { // p99 was never answered
				b.Left, b.Open = at(b.low), true
				b.Width = 100 - b.Left
			}
			if !finite(b.value) {
				continue
			}
			from := b.low
			if !finite(from) {
				from = b.value
			}
			b.Left = at(from)
			b.Width = max(at(b.value)-b.Left, 0.7)
		}
	}
}
