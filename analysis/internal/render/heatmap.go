package render

import (
	"fmt"
	"slices"
	"strings"

	"nines/analysis/internal/faultgrid"
	"nines/analysis/internal/section"
	"nines/analysis/internal/view"
	"nines/internal/base/humanize"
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
	return faultgrid.Marks(h.FaultCell) + string(marks[h.Status()]) + coverage(h.Outage)
}

// An htmlHeat is a cell of a heat map.
type htmlHeat struct {
	*section.Heat
	System                      string
	Text, Letters, GoodRequests string
	Description                 string // all that is known about the cell, in sentences
}

func heatOf(h *section.Heat, system string) *htmlHeat {
	if h == nil {
		return nil
	}
	out := &htmlHeat{
		System:      system,
		Heat:        h,
		Text:        faultgrid.Seconds(h.FaultCell) + heatMarks(h),
		Letters:     faultgrid.Letters(h.FaultCell),
		Description: oneLine(system + ", " + h.Fault + ": " + describeHeat(h) + "."),
	}
	if h.Good.Present() {
		out.GoodRequests = faultgrid.Good(h.FaultCell) + string(marks[h.Good.Validity.Status])
	}
	return out
}

// withGoodMarks adds the notes for the marks of the good requests, which only a page shows.
func withGoodMarks(notes []string, t *section.Table) []string {
	var good []section.Cell
	for _, c := range slices.Concat(t.Rows...) {
		if c.Heat != nil {
			good = append(good, section.Cell{Status: c.Heat.Good.Validity.Status})
		}
	}
	return append(notes, slices.DeleteFunc(legend(good), func(n string) bool { return slices.Contains(notes, n) })...)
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
		sentences = append(sentences, fmt.Sprintf("Recovered before the fault ended in %d of %s", h.Recovered, humanize.Count(h.Injections, "injection")))
	}
	if len(h.Shorter) > 0 {
		sentences = append(sentences, "Significantly worse than "+humanize.All(h.Shorter))
	}
	if h.Lost.Estimate > 0 {
		sentences = append(sentences, "Lost writes: "+Value(h.Lost))
	}
	if h.Status() != view.Valid {
		sentences = append(sentences, marks[h.Status()].Note())
	}
	return strings.Join(sentences, ". ")
}
