package render

import (
	"cmp"
	"math"
	"slices"

	"nines/analysis/internal/section"
	"nines/analysis/internal/view"
	"nines/analysis/plot"
	"nines/internal/humanize"
)

// A firstScreen opens every page with the verdict, one table, one picture and the conditions. It is laid out for a
// window of 1280 by 800 pixels.
type firstScreen struct {
	Verdict  []section.Message
	Warnings []section.Message
	Table    *htmlTable

	// The picture is one of these.
	Timeline *overview
	HeatMap  *htmlTable
	Figure   *figure
	Changes  []changePanel

	Conditions []section.Message
	Further    []section.Message // the part of the verdict that would push the picture off the screen

	figureLines int // the height of Figure
}

// Heights, in lines of text.
const (
	screenLines   = 23 // without headings
	verdictLines  = 5  // at most
	timelineLines = 12
	chartLines    = 15
	sweepLines    = 19 // a chart with two rows of panels
	heatMapLines  = 3  // besides its rows
)

// lineLength is the number of characters in a line of the verdict.
const lineLength = 140

// setFirstFigure draws the chart of the first screen in the width that the verdict and the table leave it.
func (d *document) setFirstFigure(c illustration, lines int) {
	d.First.figureLines = lines
	size := plot.Format{Width: 540, Text: 11.5}
	if d.First.Stacked() {
		size = plot.Format{Width: 1200, Text: 13}
	}
	d.First.Figure = new(d.figure(c, size))
}

// setVerdict puts the most severe messages above the picture, and those that do not fit there below it.
func (f *firstScreen) setVerdict(all []section.Message) {
	all = slices.Clone(all)
	slices.SortStableFunc(all, func(a, b section.Message) int { return cmp.Compare(b.Severity, a.Severity) })
	n := len(all)
	for n > 1 && linesOf(all[:n]) > verdictLines {
		n--
	}
	f.Verdict, f.Further = all[:n], all[n:]
}

func linesOf(all []section.Message) (lines int) {
	for _, m := range all {
		lines += 1 + length(message(m))/lineLength
		if m.Quote != "" {
			lines += len(quoteLines(m))
		}
	}
	return lines
}

// Stacked reports whether the table goes above the picture. Otherwise it goes beside the picture or, if it is too
// wide for that, below it.
func (f firstScreen) Stacked() bool {
	if f.Table == nil {
		return true
	}
	lines := linesOf(f.Verdict) + len(f.Table.Rows) + len(f.Table.Notes)
	switch {
	case f.HeatMap != nil:
		lines += len(f.HeatMap.Rows) + heatMapLines
	case f.figureLines > 0:
		lines += f.figureLines
	case f.Timeline != nil:
		lines += max(timelineLines, 2*len(f.Timeline.Strips)+2)
	case f.Changes != nil:
		lines += timelineLines // its first rows
	default:
		return true
	}
	return lines <= screenLines
}

// ConditionsFollowTable reports whether the conditions go below the table. They go below a timeline, and below any
// picture that is beside a long table. Other pictures end in a caption or notes, which would hide them.
func (f firstScreen) ConditionsFollowTable() bool {
	return f.Table != nil && f.Timeline == nil && len(f.Table.Rows) <= timelineLines
}

// Caveats is the one line into which the warnings are folded.
func (f firstScreen) Caveats() section.Message {
	var line section.Message
	count := map[view.Severity]int{}
	for _, m := range f.Warnings {
		line.Severity = max(line.Severity, m.Severity)
		count[m.Severity]++
	}
	var parts []string
	for _, kind := range []struct {
		severity view.Severity
		noun     string
	}{{view.Failure, "failure"}, {view.Warning, "warning"}, {view.Info, "note"}} {
		if n := count[kind.severity]; n > 0 {
			parts = append(parts, humanize.Count(n, kind.noun))
		}
	}
	line.Text = humanize.All(parts) + " about these results"
	return line
}

// takeTable removes the first heat map, or the first other table, from a list. It returns nil if there is none.
func takeTable(from *[]htmlTable, heatMap bool) *htmlTable {
	at := slices.IndexFunc(*from, func(t htmlTable) bool { return t.HeatMap == heatMap })
	if at < 0 {
		return nil
	}
	t := (*from)[at]
	*from = slices.Delete(*from, at, at+1)
	return &t
}

// dropRepeatedNotes leaves each note only under the first of the unfolded tables that have it.
func (f *firstScreen) dropRepeatedNotes(below []htmlTable) {
	all := []*htmlTable{f.Table, f.HeatMap}
	for i := range below {
		all = append(all, &below[i])
	}
	var seen []string
	for _, t := range all {
		if t != nil && !t.Long() {
			t.Notes = slices.DeleteFunc(t.Notes, func(n string) bool { return slices.Contains(seen, n) })
			seen = append(seen, t.Notes...)
		}
	}
}

// An overview shows the throughput of several trials on one time axis.
type overview struct {
	Strips    []trialView
	Timelines int // of how many they are a selection; a trial has one for each of its parts
}

// overviewOf draws a strip for each of the first trials. It returns nil if there are none.
func overviewOf(trials []trialView, of int) *overview {
	if len(trials) == 0 {
		return nil
	}
	o := &overview{Timelines: of}
	sameBand := func(a, b plot.TrackBand) bool { return a.Step.Fault == b.Step.Fault && math.Abs(a.Left-b.Left) < 1 }
	for i, t := range trials[:min(len(trials), plot.ManySystems)] {
		rate := t.Tracks[0]
		last := t.Tracks[len(t.Tracks)-1] // it has the time axis
		// A lone trial leaves room for its nodes, which show an outage that too few requests ran into.
		if len(trials) == 1 && len(last.Rows) > 1 && len(last.Rows) <= timelineLines {
			t.Tracks = []plot.Track{rate, last}
		} else {
			rate.X = last.X
			t.Tracks = []plot.Track{rate}
		}
		if i > 0 && slices.EqualFunc(slices.Concat(t.Bands...), slices.Concat(trials[i-1].Bands...), sameBand) {
			t.Bands = nil // the strip above names them
		}
		o.Strips = append(o.Strips, t)
	}
	return o
}

// Mark is the mark of a trial whose results cannot be relied on.
func (v trialView) Mark() string { return view.StatusOf(v.trial).Mark() }
