package plot

import (
	"fmt"
	"slices"
	"strings"

	"golang.org/x/image/font"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"nines/analysis"
	"nines/analysis/internal/view"
	"nines/internal/base/faultstages"
)

// Retries charts how soon goodput recovered, by load and length of the fault, if a matrix varies those for clients
// whose attempts time out. Each system has a chart, with a panel for each policy.
func Retries(all []analysis.Summary) (charts []Chart) {
	for _, sweep := range view.Of(all).RetrySweeps() {
		m := retryMap{sweep}
		var cells []System
		for _, s := range sweep.Cells {
			cells = append(cells, System{Name: s.Name, Trials: s.Trials})
		}
		charts = append(charts, Chart{
			Name:  "retries-" + slug(sweep.Name),
			Title: sanitize(sweep.Name + ": recovery from " + faultstages.Name(sweep.Fault) + " by retry policy"),
			Caption: "Each cell is the time from healing until goodput was back at 95% of its baseline. " +
				"Panels are named after the settings in which their policies differ.",
			Basis:  basis(trialsEach(cells)+" per cell", noInterval, "one time bucket"),
			Alt:    m.alt(),
			keys:   func(Format) []legendEntry { return m.keys() },
			height: func(f Format) vg.Length { return m.layout(f).height() },
			body:   m.draw,
		}.of(cells...))
	}
	return charts
}

type retryMap struct{ view.RetrySweep }

// The opacity of a cell in which goodput recovered, and of one in which it did not.
const (
	recoveredAlpha   = 0.22
	unrecoveredAlpha = 1.0
)

func (m retryMap) keys() []legendEntry {
	keys := []legendEntry{areaKey("recovered", palette[0], recoveredAlpha), areaKey("had not recovered at the end", alarm, unrecoveredAlpha)}
	for _, mark := range marksBySeverity[1:] {
		if slices.ContainsFunc(m.values(), func(v view.Value) bool { return markOf(v.Validity.Status) == mark }) {
			keys = append(keys, legendEntry{string(mark) + " " + mark.Word(), func(draw.Canvas) {}})
		}
	}
	return keys
}

func (m retryMap) values() (all []view.Value) {
	for _, policy := range m.Policies {
		for _, rate := range m.Rates {
			for _, length := range m.Lengths {
				all = append(all, m.Recovery(policy, rate, length))
			}
		}
	}
	return all
}

// A retryLayout has the dimensions of the panels of a [retryMap].
type retryLayout struct {
	perRow, rows     int
	panel, cell      vg.Point
	titles           []textBlock
	left, top, below vg.Length // the room around the cells of a panel
}

func (l retryLayout) height() vg.Length { return l.panel.Y * vg.Length(l.rows) }

func (m retryMap) layout(f Format) retryLayout {
	const narrowestCell, widestCell, gap = 4.4, 8, 1.2 // in multiples of the text size
	l := retryLayout{left: f.length(4.2), below: f.length(3.4)}
	room, columns := f.Width-2*f.margin(), vg.Length(len(m.Lengths))
	fit := max(1, int(room/(l.left+columns*f.length(narrowestCell)+f.length(gap))))
	l.rows = (len(m.Policies) + fit - 1) / fit
	l.perRow = (len(m.Policies) + l.rows - 1) / l.rows
	l.panel.X = room / vg.Length(l.perRow)
	l.cell = vg.Point{X: min(f.length(widestCell), (l.panel.X-l.left-f.length(gap))/columns), Y: f.length(1.9)}
	for _, policy := range m.Policies {
		l.titles = append(l.titles, wrap(textStyle(ink, f.Text, font.WeightBold), l.panel.X-f.length(gap), sanitize(m.Label(policy))))
	}
	l.top = tallest(l.titles) + f.length(0.4)
	l.panel.Y = l.top + l.cell.Y*vg.Length(len(m.Rates)) + l.below
	return l
}

func (m retryMap) draw(dc draw.Canvas, f Format) {
	l := m.layout(f)
	quiet := textStyle(muted, f.Text*0.9, font.WeightNormal)
	for i, policy := range m.Policies {
		corner := vg.Point{X: dc.Min.X + l.panel.X*vg.Length(i%l.perRow), Y: dc.Max.Y - l.panel.Y*vg.Length(i/l.perRow)}
		l.titles[i].draw(dc, corner)
		origin := vg.Point{X: corner.X + l.left, Y: corner.Y - l.panel.Y + l.below}
		for row, rate := range m.Rates {
			y := origin.Y + l.cell.Y*vg.Length(row)
			drawText(dc, aligned(quiet, draw.XRight), vg.Point{X: origin.X - f.length(0.4), Y: y + l.cell.Y/2 - f.length(0.3)}, formatCount(rate)+"/s")
			for column, length := range m.Lengths {
				low := vg.Point{X: origin.X + l.cell.X*vg.Length(column), Y: y}
				drawRecovery(dc, f, m.Recovery(policy, rate, length), vg.Rectangle{Min: low, Max: low.Add(l.cell)})
			}
		}
		under := func(column vg.Length, line float64, label string) {
			drawText(dc, aligned(quiet, draw.XCenter), vg.Point{X: origin.X + l.cell.X*column, Y: origin.Y - f.length(1.1*line)}, label)
		}
		for column, length := range m.Lengths {
			under(vg.Length(column)+0.5, 1, formatMS(float64(length)))
		}
		under(vg.Length(len(m.Lengths))/2, 2, "length of the fault")
	}
}

func drawRecovery(dc draw.Canvas, f Format, v view.Value, area vg.Rectangle) {
	const inset = 0.7
	fill, on := palette[0].alpha(recoveredAlpha), ink
	switch {
	case !v.Present():
		fill, on = band.alpha(0.08), muted
	case v.Censored:
		fill, on = alarm.alpha(unrecoveredAlpha), paper
	}
	dc.SetColor(fill)
	dc.Fill(box(area.Min.X+inset, area.Min.Y+inset, area.Max.X-inset, area.Max.Y-inset))
	size := f.Text * 0.9
	middle := vg.Point{X: (area.Min.X + area.Max.X) / 2, Y: (area.Min.Y+area.Max.Y)/2 - size*0.36}
	drawWithin(dc, aligned(textStyle(on, size, font.WeightNormal), draw.XCenter), middle, recoveryText(v), area.Size().X-2*inset)
}

func recoveryText(v view.Value) string {
	if !v.Present() {
		return "no value"
	}
	text := formatMS(v.Estimate) + string(markOf(v.Validity.Status))
	if v.Censored {
		return "≥ " + text
	}
	return text
}

func (m retryMap) alt() string {
	var alt strings.Builder
	alt.WriteString("Time from healing until goodput recovered.")
	for _, policy := range m.Policies {
		for _, rate := range m.Rates {
			fmt.Fprintf(&alt, " %s at %s requests per second:", sanitize(m.Label(policy)), formatCount(rate))
			for _, length := range m.Lengths {
				fmt.Fprintf(&alt, " %s after a fault of %s;", recoveryText(m.Recovery(policy, rate, length)), formatMS(float64(length)))
			}
		}
	}
	return alt.String()
}
