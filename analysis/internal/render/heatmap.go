package render

import (
	"fmt"
	"slices"
	"strings"

	"nines/analysis/internal/faultgrid"
	"nines/analysis/internal/section"
	"nines/analysis/internal/view"
	"nines/internal/humanize"
)

// heatText formats a cell of the table of faults by systems.
func heatText(h *section.Heat) Text {
	t := Text{Main: faultgrid.Seconds(h.FaultCell), Tail: heatMarks(h)}
	if letters := faultgrid.Letters(h.FaultCell); letters != "" {
		t.Tail = fmt.Sprintf("%1s%s", t.Tail, letters)
	}
	switch {
	case h.Status() >= view.Invalid:
		t.Severity = view.Failure
	case faultgrid.Marks(h.FaultCell) != "":
		t.Severity = view.Warning
	}
	return t
}

func heatMarks(h *section.Heat) string {
	return faultgrid.Marks(h.FaultCell) + h.Status().Mark() + coverage(h.Outage)
}

// An htmlHeat is a cell of a heat map.
type htmlHeat struct {
	*section.Heat
	System, Text string
	Class        string // selects how its traits are drawn
	Description  string // all that is known about the cell, in sentences
}

func heatOf(h *section.Heat, system string) *htmlHeat {
	if h == nil {
		return nil
	}
	var classes []string
	for _, t := range faultgrid.Traits(h.FaultCell) {
		classes = append(classes, string(t))
	}
	if h.Violated {
		classes = append(classes, "violated")
	}
	return &htmlHeat{
		System:      system,
		Heat:        h,
		Text:        faultgrid.Seconds(h.FaultCell) + h.Status().Mark(),
		Class:       strings.Join(classes, " "),
		Description: oneLine(system + ", " + h.Fault + ": " + describeHeat(h) + "."),
	}
}

// Traits returns the legend of a heat map.
func (t htmlTable) Traits() []faultgrid.Trait {
	return faultgrid.Traits(faultgrid.Cells(t.Rows[0].Cells[1].Heat.Table)...)
}

// withoutSymbolNotes removes the notes on the symbols of plain text, which a heat map replaces by drawing.
func withoutSymbolNotes(notes []string, t *section.Table) []string {
	symbols := faultgrid.SymbolNotes(t.Rows[0][1].Heat.Table)
	return slices.DeleteFunc(notes, func(n string) bool { return slices.Contains(symbols, n) })
}

func describeHeat(h *section.Heat) string {
	if h.Unsupported != "" {
		return h.Unsupported
	}
	f := formatter{inline: true, spread: section.IntervalOrRange}
	sentences := []string{f.cell(section.Cell{Value: &h.Outage}).String()}
	if f.intervals {
		sentences[0] += " at 95% confidence"
	}
	if h.Outage.Estimate > 0 {
		sentences = append(sentences, "With its measurement error: "+f.cell(section.Cell{Value: &h.Outage, Bounds: true}).String())
	}
	if h.Injections > 0 {
		sentences = append(sentences, fmt.Sprintf("Up when the fault ended in %d of %s", h.Recovered, humanize.Count(h.Injections, "injection")))
	}
	if h.Slow > 0 {
		sentences = append(sentences, "Slow until then in "+humanize.Count(h.Slow, "injection"))
	}
	if h.Good.Present() {
		good := "Good requests during the fault: " + faultgrid.Good(h.FaultCell)
		if status := h.Good.Validity.Status; status != view.Valid {
			good += " (" + status.Word() + ")"
		}
		sentences = append(sentences, good)
	}
	if h.Best {
		sentences = append(sentences, "Best in its row, or tied")
	}
	if h.NoLeader {
		sentences = append(sentences, "It has no leader, so it is not ranked")
	}
	if letters := faultgrid.Letters(h.FaultCell); letters != "" {
		sentences = append(sentences, "Rank: "+letters)
	}
	if len(h.Shorter) > 0 {
		sentences = append(sentences, "Significantly worse than "+humanize.All(h.Shorter))
	}
	if h.Lost.Estimate > 0 {
		sentences = append(sentences, "Lost writes: "+Value(h.Lost))
	}
	if h.Status() != view.Valid {
		sentences = append(sentences, h.Status().Note())
	}
	return strings.Join(sentences, ". ")
}
