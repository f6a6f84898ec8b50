// Package faultgrid has the wording of a [view.FaultTable], which its chart shares with the terminal, Markdown and
// the page.
package faultgrid

import (
	"fmt"
	"math"
	"slices"
	"time"

	"nines/analysis"
	"nines/analysis/internal/metric"
	"nines/analysis/internal/view"
	"nines/internal/humanize"
	"nines/results"
)

// Title says what the cells hold.
func Title(t *view.FaultTable) string {
	what := "write"
	if t.Metric != metric.WriteSLOOutage {
		what = "request"
	}
	title := "Seconds without a good " + what
	if length := usualLength(t); length > 0 {
		return title + ", per fault of " + span(length)
	}
	return title + ", by fault"
}

// usualLength is the length that most rows have, or 0 if there is none.
func usualLength(t *view.FaultTable) analysis.MS {
	rows := map[analysis.MS]int{}
	for _, r := range t.Rows {
		rows[r.Fault.For]++
	}
	for length, n := range rows {
		if 2*n > len(t.Rows) && rows[0] == 0 {
			return length
		}
	}
	return 0
}

func span(ms analysis.MS) string {
	if ms < 1000 {
		return humanize.Digits(float64(ms)) + " ms"
	}
	return humanize.Digits(float64(ms)/1000) + " s"
}

// Labels names the rows. Rows whose words would be the same also get their expressions.
func Labels(t *view.FaultTable) []string {
	usual := usualLength(t)
	var labels []string
	uses := map[string]int{}
	for _, r := range t.Rows {
		label := r.Words
		if r.Fault.For != usual {
			label += ", for " + span(r.Fault.For)
		}
		if r.Nodes > 0 {
			label += ", " + humanize.Count(r.Nodes, "node")
		}
		if r.Setting != "" {
			label += ", " + r.Setting
		}
		labels = append(labels, label)
		uses[label]++
	}
	for i, label := range labels {
		if uses[label] > 1 {
			labels[i] += ": " + t.Rows[i].Fault.Spec
		}
	}
	return labels
}

// Cells lists the cells of all rows.
func Cells(t *view.FaultTable) (all []view.FaultCell) {
	for _, r := range t.Rows {
		all = append(all, r.Cells...)
	}
	return all
}

// Basis says what the values rest on.
func Basis(t *view.FaultTable) string {
	var sizes []int
	var deadlines []time.Duration
	sharded := false
	for _, c := range Cells(t) {
		if c.Outage.Present() {
			sizes = append(sizes, c.Injections)
			deadlines = append(deadlines, c.Trial.Facts.Deadline)
			sharded = sharded || c.Trial.Facts.Guarantees.Partitioned
		}
	}
	if sizes == nil {
		return "No injection was measured."
	}
	basis := "One injection each"
	if slices.Max(sizes) > 1 {
		basis = "Medians of " + humanize.Counts(slices.Min(sizes), slices.Max(sizes), "injection")
	}
	if sharded {
		basis += ", for the worst shard"
	}
	deadline := "the deadline"
	if slices.Min(deadlines) == slices.Max(deadlines) {
		deadline = span(analysis.MS(1000 * deadlines[0].Seconds()))
	}
	return basis + ", including outages after healing. Good: within " + deadline + "."
}

// Legend explains the symbols that only this table has, if they occur, and states its accuracy.
func Legend(t *view.FaultTable) []string {
	return slices.Concat(markNotes(t), Caveats(t), LetterNotes(t), Precision(t), Origins(t))
}

// SymbolNotes returns the part of the [Legend] that explains [Marks] and [Letters], which a heat map does not have.
func SymbolNotes(t *view.FaultTable) []string { return append(markNotes(t), LetterNotes(t)...) }

// Precision says which differences the table can show.
func Precision(t *view.FaultTable) []string { return append(significance(t), Accuracy(t)...) }

func markNotes(t *view.FaultTable) (notes []string) {
	for _, trait := range Traits(Cells(t)...) {
		if mark, meaning := trait.symbol(); mark != "" {
			notes = append(notes, mark+" "+meaning)
		}
	}
	return notes
}

// Caveats explains the cells without a value, and says which values may mislead.
func Caveats(t *view.FaultTable) (notes []string) {
	cells := Cells(t)
	for _, a := range []struct{ text, meaning string }{
		{unsupported, "the fault cannot be injected into this system."},
		{unmeasured, "the fault was not run, had no effect, or was not measured."},
	} {
		if slices.ContainsFunc(cells, func(c view.FaultCell) bool { return Seconds(c) == a.text }) {
			notes = append(notes, a.text+": "+a.meaning)
		}
	}
	overlapping := 0
	for _, c := range cells {
		overlapping += c.Unready
	}
	if overlapping > 0 {
		notes = append(notes, humanize.Count(overlapping, "injection")+" began during another fault, an outage or replication lag.")
	}
	return append(notes, t.Mismatches...)
}

// Losses counts the lost writes of each row that has any.
func Losses(t *view.FaultTable) (notes []string) {
	for r, label := range Labels(t) {
		var losses []string
		for i, c := range t.Rows[r].Cells {
			if LostWrites.appliesTo(c) {
				losses = append(losses, t.Columns[i].Name+" lost "+humanize.Count(int(c.Lost.Estimate), "write"))
			}
		}
		if losses != nil {
			notes = append(notes, label+": "+humanize.All(losses)+", over all injections.")
		}
	}
	return notes
}

// Origins sets libraries apart from the protocols that were written for nines.
func Origins(t *view.FaultTable) (notes []string) {
	names := map[results.Origin][]string{}
	for _, c := range t.Columns {
		names[c.Origin] = append(names[c.Origin], c.Name)
	}
	if all := names[results.Library]; all != nil {
		notes = append(notes, "Libraries: "+humanize.All(all)+".")
	}
	if all := names[results.Reference]; all != nil {
		notes = append(notes, "Reference implementations, written for nines: "+humanize.All(all)+".")
	}
	return notes
}

// LetterNotes explains [Letters], if the table has any.
func LetterNotes(t *view.FaultTable) []string {
	if !t.Differs() {
		return nil
	}
	return []string{"Letters rank each row, from a (best). Cells with no letter in common differ significantly (95% confidence). Cells without letters show no difference."}
}

func significance(t *view.FaultTable) []string {
	few := slices.ContainsFunc(Cells(t), func(c view.FaultCell) bool { return c.Outage.Present() && c.Injections < t.Needed })
	switch {
	case len(t.Columns) < 2 || t.Unranked:
		return nil
	case few:
		return []string{fmt.Sprintf("It can take %d injections per cell to show a significant difference.", t.Needed)}
	case !t.Differs():
		return []string{"No difference within a row is significant (95% confidence)."}
	}
	return nil
}

// Accuracy says how far the medians may be from the truth. The errors of many short outages add up, so such cells are
// stated apart.
func Accuracy(t *view.FaultTable) []string {
	const fewOutages = 4
	var usual, worst float64
	rough := 0
	for _, c := range Cells(t) {
		v := c.Outage
		if !v.Present() || v.Under() > 0 { // such a cell shows its bound
			continue
		}
		off := max(v.Resolution, v.Estimate-v.Lower)
		if !math.IsInf(v.Upper, 1) {
			off = max(off, v.Upper-v.Estimate)
		}
		worst = max(worst, off)
		if off > fewOutages*v.Resolution {
			rough++
		} else {
			usual = max(usual, off)
		}
	}
	within := func(ms float64) string { return "within " + span(analysis.MS(humanize.RoundUp(ms, 2))) }
	switch {
	case worst == 0:
		return nil
	case usual == 0 || usual == worst:
		return []string{"Outage times are accurate to " + within(worst) + "."}
	}
	return []string{fmt.Sprintf("Outage times are accurate to %s, or to %s in %s with many outages or unobserved time.",
		within(usual), within(worst), humanize.Count(rough, "cell"))}
}
