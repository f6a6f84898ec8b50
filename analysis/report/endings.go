package report

import (
	"fmt"
	"io"
	"math"
	"slices"
	"strings"

	"nines/analysis"
	"nines/analysis/calibration"
	"nines/analysis/compare"
	"nines/analysis/plot"
	"nines/analysis/saturation"
	"nines/internal/say"
)

// EndingKnees writes the last screen of a search for knees.
func EndingKnees(w io.Writer, r saturation.Report, summaries []analysis.Summary, v View) error {
	found := 0
	whole := knees(r, patience(summaries))
	t := table{Keys: 1, Columns: []column{{"system", word}, {"knee\nop/s", figure}, {"fails at\nop/s", figure}, {"p50\nms", figure}, {"p99\nms", figure}}}
	s := screen{}
	for i, y := range r.Systems {
		cells := whole.Rows[i]
		knee := cells[1]
		if y.Knee.State == saturation.Confirmed {
			found++
		}
		if highest(r.Systems, i) {
			knee += bestMark
		}
		t.add(cells[0], knee, orNo(y.Knee.Above, dash), cells[4], cells[5])
		m := marksOf(&y)
		t.explain(plot.Worse(m.knee, m.latency))
		if k := y.Knee; k.State != saturation.Confirmed || k.Limit != saturation.BySystem || k.Unverified {
			s.Doubts = append(s.Doubts, oneLine(y.Name)+": "+k.String()+".")
		}
	}
	t.note("p50, p99: at the knee.")
	if t.hasBest() {
		t.note(bestMark + " the highest, by more than the search tells apart.")
	}
	s.Says = []string{fmt.Sprintf("Knees found and confirmed: %d of %d. The highest rate with p99 within %s.", found, len(r.Systems), duration(r.Search.SLO))}
	s.Tables, s.Doubts = []table{t}, append(objections(illegalOnly(summaries)), s.Doubts...)
	return s.write(w, v)
}

// highest reports whether a system surely holds more than any other does.
func highest(all []saturation.System, at int) bool {
	k := all[at].Knee
	return k.State == saturation.Confirmed && len(all) > 1 && !slices.ContainsFunc(all, func(y saturation.System) bool {
		o := y.Knee
		failed := o.State == saturation.None || o.Limit == saturation.BySystem
		return y.Name != all[at].Name && !(failed && o.Above > 0 && o.Above <= k.Rate)
	})
}

// illegalOnly are the trials of a search that void more than their own point.
func illegalOnly(summaries []analysis.Summary) (out []analysis.Summary) {
	for _, s := range summaries {
		if s.Verdict == analysis.VerdictIllegal {
			out = append(out, s)
		}
	}
	return out
}

// EndingCalibration writes the last screen of a calibration.
func EndingCalibration(w io.Writer, r *calibration.Report, v View) error {
	parts := table{Keys: 1, Columns: []column{{"part", word}, {"within", figure}}}
	off := table{Title: "Not within their bounds", Keys: 1, Columns: []column{{"figure", word}, {"measured", figure}, {"bounds", figure}}}
	for _, p := range r.Parts {
		good, all := 0, 0
		for i := range p.Checks {
			c := &p.Checks[i]
			switch {
			case c.Informs:
				continue
			case c.Pass:
				good++
			default:
				off.add(oneLine(c.Case+": "+c.Figure), united(float64(c.Measured), c.Unit), bounds(c))
			}
			all++
		}
		if all > 0 {
			parts.add(oneLine(p.Title), fmt.Sprintf("%d of %d", good, all))
		}
	}
	off.first(mostRows)
	says, advice, _ := strings.Cut(calibrated(r), ": ")
	if len(off.Rows) == 0 {
		says, advice = says+": "+advice, ""
	} else {
		failed, all := r.Failed()
		says, advice = fmt.Sprintf("%s: %d of %d figures.", says, len(failed), all), "In virtual time that is an error of the harness; in real time the machine may have been too busy."
	}
	s := screen{Says: []string{says}, Tables: []table{parts, off}}
	if advice != "" {
		s.Doubts = []string{advice}
	}
	return s.write(w, v)
}

// mostRows are those that a list on a screen has.
const mostRows = 10

// first leaves the others out, and says so.
func (t *table) first(n int) {
	if left := len(t.Rows) - n; left > 0 {
		t.Rows = t.Rows[:n]
		t.note(fmt.Sprintf("%d more in the tables.", left))
	}
}

// EndingComparison writes the last screen of a comparison: what differs or, if nothing does, the
// figures that most ask for.
func EndingComparison(w io.Writer, c *compare.Comparison, judged []compare.Judgement, v View) error {
	s := endingComparison(c, judged)
	return s.write(w, v)
}

func endingComparison(c *compare.Comparison, judged []compare.Judgement) screen {
	t, says := changedMetrics(c)
	if met := meetings(c); c.Tests == 0 && c.Usual() && len(met) > 0 { // episodes tell more than so few trials
		t, says = outagesBeside(met), outagesDiffer(met)
	}
	t.first(mostRows)
	t.Title = sidesText(c)
	return screen{Says: slices.Concat(conditionTexts(judged), says, hostsDiffer(c)), Tables: []table{t}, Doubts: comparisonDoubts(c)}
}

// changedMetrics are those that were chosen, and what became of them in words.
func changedMetrics(c *compare.Comparison) (table, []string) {
	t := table{Keys: 1, Columns: []column{{"metric", word}, {"A", figure}, {"B", figure}, {"change", figure}, {"B is", word}}}
	n, all := map[compare.Says]int{}, 0
	for i := range c.Pairs {
		for _, r := range c.Pairs[i].Rows {
			if r.Chosen && c.Pairs[i].Spared == "" {
				all++
				n[r.Says]++
			}
		}
	}
	differ := n[compare.Better]+n[compare.Worse]+n[compare.Differs] > 0
	for i := range c.Pairs {
		if p := &c.Pairs[i]; p.Spared == "" || all == 0 { // else a doubt says why it is not there
			t.pair(p, len(c.Pairs) > 1, differ && all > mostRows)
		}
	}
	switch {
	case all == 0:
		return t, []string{"There is nothing that could be compared."}
	case differ:
		return t, []string{fmt.Sprintf("B is worse in %s, better in %d; no clear change in %d.", say.Count(n[compare.Worse], "figure"), n[compare.Better], n[compare.Nothing])}
	}
	return t, []string{fmt.Sprintf("None of %s tells A and B apart.", say.Count(all, "figure"))}
}

// conditionTexts are the first of them, those that were broken before all.
func conditionTexts(judged []compare.Judgement) (says []string) {
	for _, outcome := range []compare.Outcome{compare.Broken, compare.Unjudged, compare.Kept} {
		for _, j := range judged {
			if j.Outcome == outcome {
				says = append(says, conditionText(&j))
			}
		}
	}
	if left := len(says) - mostDoubts; left > 0 {
		says = append(says[:mostDoubts], fmt.Sprintf("%s more: --tables.", say.Count(left, "condition")))
	}
	return says
}

func comparisonDoubts(c *compare.Comparison) (doubts []string) {
	if len(c.LeftOut) > 0 {
		doubts = append(doubts, leftOutText(c.LeftOut))
	}
	if _, most := compare.TrialsFor(c.Varying); slices.ContainsFunc(c.Pairs, func(p compare.Pair) bool { return min(p.A.Trials, p.B.Trials) < most }) {
		doubts = append(doubts, fmt.Sprintf("Better or worse takes %d trials on each side (--repeat).", most))
	}
	for _, line := range append(slices.Clone(c.Unmatched), c.Notes...) {
		doubts = append(doubts, strings.TrimSuffix(oneLine(line), ".")+".")
	}
	return doubts
}

// sidesText says what A and B are.
func sidesText(c *compare.Comparison) string {
	first := &c.Pairs[0]
	switch {
	case len(c.Pairs) == 1:
		return pairTable(first).Title
	case first.A.Name != first.B.Name: // systems of one run
		return "A: " + oneLine(first.A.Name)
	}
	return fmt.Sprintf("A: %s. B: %s", oneLine(c.A), oneLine(c.B))
}

// conditionText says how a condition ended, and why it was not kept.
func conditionText(j *compare.Judgement) string {
	text := fmt.Sprintf("%s, of %s", j.Condition, oneLine(j.Pair))
	if j.Outcome == compare.Kept {
		return "kept: " + text + "."
	}
	return strings.ToUpper(string(j.Outcome)) + ": " + text + ": " + oneLine(j.Why) + "."
}

// leftOutText names the first of the trials that have no part.
func leftOutText(all []compare.LeftOut) string {
	text := fmt.Sprintf("Left out: %s, as %s", oneLine(strings.TrimSpace(all[0].Side+" "+all[0].Trial)), oneLine(all[0].Why))
	if n := len(all) - 1; n > 0 {
		text += fmt.Sprintf("; and %d more", n)
	}
	return text + "."
}

// pair adds the metrics of a pair, or only those that differ.
func (t *table) pair(p *compare.Pair, named, differing bool) {
	for _, r := range p.Rows {
		m, err := compare.FindMetric(r.Metric)
		if err != nil || !r.Chosen || differing && r.Says == compare.Nothing {
			continue
		}
		name := r.Metric
		if named {
			name = oneLine(p.B.Name) + ": " + name
		}
		by := change(&m, r.Change.Value)
		if f := factor(r.Percent.Value); f != dash {
			by = f + " %"
		} else if math.IsNaN(float64(r.Change.Value)) {
			by = dash
		}
		t.add(name, side(&m, r.A), side(&m, r.B), by, says(r.Says))
	}
}
