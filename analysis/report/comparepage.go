package report

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"nines/analysis"
	"nines/analysis/compare"
	"nines/analysis/plot"
	"nines/results"
)

// ComparisonPage is a comparison as a page: what differs between the runs, what changed, and
// both side by side. Of a comparison within one run, b is the zero value.
func ComparisonPage(c *compare.Comparison, judged []compare.Judgement, a, b compare.Run) ([]byte, error) {
	css, err := style()
	if err != nil {
		return nil, err
	}
	says := endingComparison(c, judged)
	p := &page{Title: title(a.Manifest) + ", its systems", Style: css, Script: script(), Differs: differing(a, b), Terms: terms(a.Summaries())}
	for _, d := range says.Doubts {
		if !strings.Contains(d, " differs: ") && !strings.Contains(d, " differ: ") { // it has a line in the table
			p.Doubts = append(p.Doubts, d)
		}
	}
	for _, line := range says.Says {
		p.Lead = append(p.Lead, badge{Text: line, Class: toneOf(line)})
	}
	all := a.Summaries()
	if b.Dir != "" {
		p.Title = fmt.Sprintf("%s (B) against %s (A)", oneLine(b.Dir), oneLine(a.Dir))
		all = besideOne(all, b.Summaries())
	}
	p.Setting = fmt.Sprintf("A: %s. B: %s.", oneLine(c.A), oneLine(c.B))
	p.Changes = changesOf(c)
	p.Terms = append(comparedTerms(p.Changes), p.Terms...)
	for i := range c.Pairs {
		p.Tables = append(p.Tables, pairTable(&c.Pairs[i]))
	}
	p.Glance = conditions(judged)
	p.Tables = append(p.Tables, leftOutTrials(c))
	p.Notes = comparisonNotes(c)
	if len(all) > 0 && !calibrates(all) && !explores(all) {
		p.Board = boardOf(all)
		p.Trials, p.Groups = overTime(all, totals(all), plot.Steps(all))
		if b.Dir != "" {
			p.Board.Gist = slices.DeleteFunc(p.Board.Gist, func(s string) bool { return s != ofOwners && !strings.HasPrefix(s, noOutage) }) // who is best is no question here
			p.pale(a.Summaries())
			p.Tables = append([]table{failovers(totalsOf(plot.WholeSystems(all)), all)}, p.Tables...)
		}
	}
	return p.html()
}

func toneOf(line string) string {
	if strings.HasPrefix(line, strings.ToUpper(string(compare.Broken))) {
		return "bad"
	}
	return "doubt"
}

// besideOne puts the trials of two runs into one, each system of A before the same of B.
func besideOne(a, b []analysis.Summary) []analysis.Summary {
	var order []string
	var out []analysis.Summary
	for side, run := range [][]analysis.Summary{a, b} {
		for _, s := range run {
			name := s.Facts.System
			if !slices.Contains(order, name) {
				order = append(order, name)
			}
			s.Facts.System = string(rune('A'+side)) + ": " + name
			out = append(out, s)
		}
	}
	slices.SortStableFunc(out, func(x, y analysis.Summary) int {
		return cmp.Or(cmp.Compare(slices.Index(order, x.Facts.System[3:]), slices.Index(order, y.Facts.System[3:])), cmp.Compare(x.Facts.System[0], y.Facts.System[0]))
	})
	return out
}

// pale gives a system its one colour on both sides, and makes that of A paler.
func (p *page) pale(a []analysis.Summary) {
	tints := map[string]string{}
	for _, s := range plot.Systems(a) {
		tints[oneLine(plot.BaseName(s.Trials[0]))] = s.Tint()
	}
	tint := func(system, had string) string { return cmp.Or(tints[system[min(3, len(system)):]], had) }
	for _, panels := range [][]panel{p.Board.Panels, p.Board.Rest} {
		for i := range panels {
			for j := range panels[i].Bars {
				b := &panels[i].Bars[j]
				b.Tint, b.Best, b.Pale = tint(b.System, b.Tint), false, strings.HasPrefix(b.System, "A: ")
			}
		}
	}
	for i := range p.Trials {
		p.Trials[i].Tint = tint(p.Trials[i].System, p.Trials[i].Tint)
	}
	for i := range p.Groups {
		g := &p.Groups[i]
		g.Tint = tint(g.System, g.Tint)
		for j := range g.Trials {
			g.Trials[j].Tint = g.Tint
		}
	}
}

// differing is in what the scenarios and the machines of two runs differ.
func differing(a, b compare.Run) table {
	t := table{Title: "What differs between the runs", Keys: 1, NoTerms: true, Columns: []column{{"setting", word}, {"A", prose}, {"B", prose}}}
	if b.Dir == "" {
		return t
	}
	add := func(name, x, y string) {
		row := []string{name, orDash(x), orDash(y)}
		if x != y && !slices.ContainsFunc(t.Rows, func(r []string) bool { return slices.Equal(r, row) }) {
			t.add(row...)
		}
	}
	for i := range a.Trials {
		x := &a.Trials[i]
		at := slices.IndexFunc(b.Trials, func(y compare.Trial) bool { return y.Summary.Facts.System == x.Summary.Facts.System })
		if at < 0 {
			continue
		}
		y := &b.Trials[at]
		for _, v := range union(x.Settings, y.Settings) {
			add(oneLine(v), oneLine(valueOf(x.Settings, v)), oneLine(valueOf(y.Settings, v)))
		}
		f, g := &x.Summary.Facts, &y.Summary.Facts // what was found there, which no scenario says
		add("version of "+oneLine(f.Adapter), oneLine(f.Settings["version"]), oneLine(g.Settings["version"]))
	}
	ours, theirs := machinePairs(a.Manifest.Machine), machinePairs(b.Manifest.Machine)
	for i, p := range ours {
		if i < len(theirs) && theirs[i].Name == p.Name && p.Name != "load before the run" {
			add(p.Name, p.Value, theirs[i].Value)
		}
	}
	add("nines", strings.TrimSpace(a.Manifest.Versions.Nines+" "+a.Manifest.Versions.Revision), strings.TrimSpace(b.Manifest.Versions.Nines+" "+b.Manifest.Versions.Revision))
	add("Go", a.Manifest.Versions.Go, b.Manifest.Versions.Go)
	if len(t.Rows) == 0 {
		t.add("nothing", dash, dash)
	}
	return t
}

func union(a, b []results.Variable) (names []string) {
	for _, v := range slices.Concat(a, b) {
		if !slices.Contains(names, v.Name) {
			names = append(names, v.Name)
		}
	}
	return names
}

func valueOf(all []results.Variable, name string) string {
	for _, v := range all {
		if v.Name == name {
			return v.Value
		}
	}
	return ""
}

// Changes are what became of the metrics of a pair, on one axis of factors.
type changes struct {
	Title string
	Rows  []changed
	Ticks []plot.TrackTick
}

type changed struct {
	Metric, Text, Class   string
	Drawn, HasRange       bool
	At, Left, Width       float64 // percent of the axis
	factor, least, utmost float64 // logarithms
}

func changesOf(c *compare.Comparison) (out []changes) {
	far := math.Log(1.25)
	for i := range c.Pairs {
		p := &c.Pairs[i]
		if p.Spared != "" {
			continue
		}
		one := changes{Title: oneLine(p.Name)}
		for _, r := range p.Rows {
			m, err := compare.FindMetric(r.Metric)
			if err != nil || !r.Chosen {
				continue
			}
			row := changed{Metric: r.Metric, Class: string(r.Says), Text: side(&m, r.A) + " → " + side(&m, r.B)}
			if r.Says == compare.Nothing {
				row.Class = "same"
			} else {
				row.Text += ", " + says(r.Says)
			}
			row.factor, row.least, row.utmost = logFactor(r.Percent.Value), logFactor(r.Percent.Lo), logFactor(r.Percent.Hi)
			row.Drawn = finite(row.factor) && finite(float64(r.A)) && finite(float64(r.B)) // what was never answered is nowhere on an axis
			row.HasRange = row.Drawn && r.Percent.Sure() && finite(row.least) && finite(row.utmost)
			for _, x := range []float64{row.factor, row.least, row.utmost} {
				if finite(x) {
					far = max(far, math.Abs(x))
				}
			}
			one.Rows = append(one.Rows, row)
		}
		out = append(out, one)
	}
	at := func(x float64) float64 { return 50 + 48*x/far }
	var ticks []plot.TrackTick
	for _, f := range []float64{100, 50, 20, 10, 7, 5, 4, 3, 2.5, 2, 1.7, 1.5, 1.4, 1.3, 1.2} {
		if x := math.Log(f); x <= far {
			ticks = []plot.TrackTick{{Percent: at(-x), Text: fmt.Sprintf("÷%g", f)}, {Percent: 50, Text: "="}, {Percent: at(x), Text: fmt.Sprintf("×%g", f)}}
			break
		}
	}
	for i := range out {
		out[i].Ticks = ticks
		for j := range out[i].Rows {
			r := &out[i].Rows[j]
			if r.Drawn {
				r.At = at(r.factor)
			}
			if r.HasRange {
				r.Left, r.Width = at(r.least), at(r.utmost)-at(r.least)
			}
		}
	}
	return out
}

// logFactor is the logarithm of a factor that is written as a change in percent.
func logFactor(p compare.Number) float64 { return math.Log1p(float64(p) / 100) }
