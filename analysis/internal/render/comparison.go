package render

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"nines/analysis"
	"nines/analysis/compare"
	"nines/analysis/internal/section"
	"nines/analysis/internal/view"
	"nines/analysis/plot"
	"nines/results"
)

// ComparisonPage shows what differs between two runs, what changed, and both side by side. For a
// comparison of the systems of one run, b is the zero value.
func ComparisonPage(c *compare.Comparison, judged []compare.Judgement, a, b compare.Run) ([]byte, error) {
	all, s := a.Summaries(), section.ComparisonSummary(c, judged)
	p := newPage("Systems of "+cmp.Or(a.Manifest.Name, a.Dir), all)
	p.First.setVerdict(s.Headline)
	p.First.Conditions = section.Conditions(view.Of(all))
	p.First.Warnings, p.Method = s.Warnings, section.ComparisonMethod(c)
	p.First.Changes, p.Details = p.changePanels(c), p.tables(section.ComparisonTables(c, judged)...)
	var sides map[string]side
	if b.Dir != "" {
		p.Title, p.Lead = oneLine(fmt.Sprintf("%s (B) against %s (A)", b.Dir, a.Dir)), p.tables(section.Differences(c))
		p.First.Table = takeTable(&p.Lead, false)
		for i := range p.First.Conditions {
			p.First.Conditions[i].Label += " of A"
		}
		all, sides = interleave(all, b.Summaries())
	}
	r := section.NewReport(results.Manifest{}, all)
	if len(all) == 0 || r.Run.Purpose != view.Measurement {
		return p.execute("page.html", p)
	}
	p.Board = boardOf(r.Run, all)
	p.Board.unrank() // hide the ranking, because the comparison has its own significance tests
	p.Trials, p.Groups = timelines(all, nil)
	if sides != nil {
		p.Details = append(p.tables(section.Failover(r)), p.Details...)
		p.pairColours(sides)
	}
	return p.execute("page.html", p)
}

// A side says which run a system of a combined page comes from.
type side struct {
	first bool
	tint  string // the system's colour, the same in both runs
}

// interleave combines the trials of two runs, with each system of A before the same system of B.
// It prefixes the labels with the run, and returns the sides by those labels.
func interleave(a, b []analysis.Summary) (all []analysis.Summary, sides map[string]side) {
	both := slices.Concat(a, b)
	sides = map[string]side{}
	var labels []string
	for i := range both {
		if label := both[i].Facts.System; !slices.Contains(labels, label) {
			labels = append(labels, label)
		}
	}
	for _, label := range labels {
		for i, s := range both {
			if s.Facts.System == label {
				first := i < len(a)
				s.Facts.System = map[bool]string{true: "A: ", false: "B: "}[first] + label
				all, sides[oneLine(plot.BaseName(&s))] = append(all, s), side{first, plot.TintOf(both, &both[i])}
			}
		}
	}
	return all, sides
}

func (b *board) eachBar(visit func(*bar)) {
	for _, p := range slices.Concat(b.Panels, b.More) {
		for i := range p.Bars {
			visit(&p.Bars[i])
		}
	}
}

func (b *board) unrank() {
	b.Ranking = nil
	b.eachBar(func(x *bar) { x.Best = false })
}

// pairColours gives a system the same colour in both runs, and makes run A paler.
func (p *page) pairColours(sides map[string]side) {
	p.Board.eachBar(func(b *bar) { b.Tint, b.Pale = sides[b.System].tint, b.Pale || sides[b.System].first })
	for i := range p.Trials {
		p.Trials[i].Tint = sides[p.Trials[i].System].tint
	}
	for i := range p.Groups {
		g := &p.Groups[i]
		g.Tint = sides[g.System].tint
		for j := range g.Trials {
			g.Trials[j].Tint = g.Tint
		}
	}
}

// A changePanel shows the changes of one pair on a logarithmic axis of factors.
type changePanel struct {
	Title string
	Rows  []changeRow
	Ticks []plot.TrackTick
}

type changeRow struct {
	Metric, Term, Text string
	Severity           view.Severity
	Drawn              bool
	At, Left, Width    float64 // percent of the axis

	logs [3]float64 // logarithms of the factor and of its interval's bounds
}

func (p *page) changePanels(c *compare.Comparison) (panels []changePanel) {
	reach := math.Log(1.25)
	for i := range c.Pairs {
		pair := &c.Pairs[i]
		if pair.Spared != "" {
			continue
		}
		panel := changePanel{Title: pair.Name}
		for _, x := range section.Changes(pair) {
			r, verdict := x.Relative, x.Verdict()
			row := changeRow{Metric: x.Metric.Heading(), Term: p.term(section.MetricTerm(x.Metric)), Text: Value(x.A) + " → " + Value(x.B), Severity: verdict.Severity,
				logs: [3]float64{math.Log1p(r.Estimate), math.Log1p(r.Lo), math.Log1p(r.Hi)}}
			if row.Drawn = finite(row.logs[0]) && finite(x.A.Estimate) && finite(x.B.Estimate); x.Result != compare.Nothing {
				row.Text += ", " + verdict.Text
			}
			if x.ProvedBy != "" {
				row.Text += " according to a threshold"
			}
			for _, l := range row.logs {
				if finite(l) {
					reach = max(reach, math.Abs(l))
				}
			}
			panel.Rows = append(panel.Rows, row)
		}
		panels = append(panels, panel)
	}
	at := func(log float64) float64 { return 50 + 48*log/reach }
	factors := []float64{100, 50, 20, 10, 7, 5, 4, 3, 2.5, 2, 1.7, 1.5, 1.4, 1.3, 1.2}
	tick := factors[slices.IndexFunc(factors, func(f float64) bool { return math.Log(f) <= reach })]
	for i := range panels {
		panels[i].Ticks = []plot.TrackTick{{Percent: at(-math.Log(tick)), Text: fmt.Sprintf("÷%g", tick)}, {Percent: 50, Text: "="}, {Percent: at(math.Log(tick)), Text: fmt.Sprintf("×%g", tick)}}
		for j := range panels[i].Rows {
			r := &panels[i].Rows[j]
			if r.At = at(r.logs[0]); r.Drawn && finite(r.logs[1]) && finite(r.logs[2]) {
				r.Left, r.Width = at(r.logs[1]), at(r.logs[2])-at(r.logs[1])
			}
		}
	}
	return panels
}
