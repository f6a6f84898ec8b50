// Package faultgrid has the wording of a [view.FaultTable], which its chart shares with the terminal, Markdown and
// the page.
package faultgrid

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"nines/analysis"
	"nines/analysis/internal/metric"
	"nines/analysis/internal/view"
	"nines/internal/base/humanize"
)

// Title says what the cells hold.
func Title(t *view.FaultTable) string {
	what := "write"
	if t.Metric != metric.WriteSLOOutage {
		what = "request"
	}
	title := "Seconds without a good " + what
	if length := usualLength(t); length > 0 {
		return title + ", in a fault of " + span(length)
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

func span(ms analysis.MS) string { return humanize.Trim(humanize.Millis(ms)) }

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
	return basis + ". Good: succeeded within " + deadline + "."
}

// Legend explains the symbols that only this table has, if they occur.
func Legend(t *view.FaultTable) (notes []string) {
	cells := Cells(t)
	for _, m := range []struct{ mark, meaning string }{
		{neverRecovered, "Did not recover before the fault ended."},
		{partlyRecovered, "Recovered before the fault ended in only some injections."},
		{lostWrites, "Lost acknowledged writes, so it is not ranked."},
	} {
		if slices.ContainsFunc(cells, func(c view.FaultCell) bool { return strings.Contains(Marks(c), m.mark) }) {
			notes = append(notes, m.mark+" "+m.meaning)
		}
	}
	for _, a := range []struct{ text, meaning string }{
		{unsupported, "the fault cannot be injected into this system."},
		{unmeasured, "the fault was not run, had no effect, or was not measured."},
	} {
		if slices.ContainsFunc(cells, func(c view.FaultCell) bool { return Seconds(c) == a.text }) {
			notes = append(notes, a.text+": "+a.meaning)
		}
	}
	return append(notes, ranking(t)...)
}

func ranking(t *view.FaultTable) (notes []string) {
	cells := Cells(t)
	few := slices.ContainsFunc(cells, func(c view.FaultCell) bool { return c.Outage.Present() && c.Injections < t.Needed })
	switch {
	case len(t.Columns) < 2:
		return nil
	case slices.ContainsFunc(cells, func(c view.FaultCell) bool { return c.Groups != nil }):
		notes = []string{"Letters rank a row, from a (best). Two lettered cells differ significantly (95% confidence) if they share no letter."}
	case !few:
		return []string{"No difference within a row is significant (95% confidence)."}
	}
	if few {
		notes = append(notes, fmt.Sprintf("It can take %d injections per cell to show a significant difference.", t.Needed))
	}
	return notes
}
