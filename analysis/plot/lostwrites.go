package plot

import (
	"cmp"
	"fmt"
	"strings"

	"golang.org/x/image/font"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"nines/analysis"
	"nines/analysis/internal/metric"
	"nines/analysis/internal/view"
)

// Lost charts the write downtime and the number of lost acknowledged writes, for each fault and system.
// It returns false unless the probes wrote each key only once, which is needed to count lost writes, or
// if there are more than [ManySystems] systems.
func Lost(all []analysis.Summary) (Chart, bool) {
	rows, systems := lostRows(all), WholeSystems(all)
	if len(rows) == 0 || len(systems) > ManySystems {
		return Chart{}, false
	}
	return Chart{
		Name: "lost-writes", Title: "Write downtime and lost writes",
		Caption: "On the left is the time in which no write succeeded, counting a write that was later lost as failed. On the right are the acknowledged writes that were missing at the end.",
		Basis:   basis(lostEpisodes(rows)+" per row", noInterval+": times are medians, and counts are totals", "twice "+probePeriod(systems)),
		Alt:     lostAlt(rows),
		height:  func(f Format) vg.Length { return f.length(1.6) + lostHeight(f)*vg.Length(len(rows)) },
		body:    func(dc draw.Canvas, f Format) { drawLost(dc, f, rows) },
	}.of(systems...), true
}

// A lostRow holds one system's results under a fault, or a heading if system is nil.
type lostRow struct {
	heading       string
	system        *System
	missingReason string // why the row has no data; empty if it has
	downtime      Spread
	lost          view.Value
}

func lostRows(all []analysis.Summary) (rows []lostRow) {
	systems, measured := WholeSystems(all), false
	for _, step := range Steps(all) {
		rows = append(rows, lostRow{heading: step.Letter + "  " + sanitize(step.Name())})
		for _, s := range systems {
			in := s.model().Select(step.Is)
			downtime := in.Value(metric.WriteDowntime.Metric())
			row := lostRow{system: &s, downtime: spreadOf(downtime), lost: in.Value(metric.LostWrites.Metric())}
			if row.lost.Present() {
				measured = true
				s = s.marked(max(downtime.Validity.Status, row.lost.Validity.Status))
			} else {
				row.missingReason = s.Without(step)
			}
			rows = append(rows, row)
		}
	}
	if !measured {
		return nil
	}
	return rows
}

func lostEpisodes(rows []lostRow) string {
	var same []gapRow
	for _, r := range rows {
		same = append(same, gapRow{inject: r.downtime})
	}
	return gapEpisodes(same)
}

func lostHeight(f Format) vg.Length {
	if f.Narrow {
		return f.length(2.8) // the name is above the bars
	}
	return f.length(1.7)
}

// drawLost draws two columns of labelled bars: write downtime and lost writes.
func drawLost(dc draw.Canvas, f Format, rows []lostRow) {
	quiet := textStyle(muted, f.Text*0.95, font.WeightNormal)
	longest, most, left := 1.0, 1.0, vg.Length(0)
	for _, r := range rows {
		if r.system != nil {
			longest = max(longest, r.downtime.Highest())
			if r.lost.Present() {
				most = max(most, r.lost.Estimate)
			}
			left = max(left, textStyle(ink, f.Text, font.WeightNormal).Width(r.system.label())+f.length(0.8))
		}
	}
	if left = min(left, f.Width/4); f.Narrow {
		left = 0
	}
	half := (dc.Size().X - left) / 2
	room := half - f.length(7.5) // the longest bar, leaving space for its label
	drawText(dc, quiet, vg.Point{X: dc.Min.X + left, Y: dc.Max.Y - f.length(1)}, "write downtime")
	drawText(dc, quiet, vg.Point{X: dc.Min.X + left + half, Y: dc.Max.Y - f.length(1)}, "acknowledged writes lost")
	top := dc.Max.Y - f.length(1.6)
	for _, r := range rows {
		at := vg.Point{X: dc.Min.X, Y: top - f.length(1.15)}
		top -= lostHeight(f)
		if r.system == nil {
			at.Y = top + f.length(0.55)
			drawText(dc, textStyle(ink, f.Text, font.WeightBold), at, r.heading)
			continue
		}
		drawWithin(dc, textStyle(ink, f.Text, font.WeightNormal), at, r.system.label(), cmp.Or(left, dc.Size().X)-f.length(0.6))
		if f.Narrow {
			at.Y -= f.length(1.2)
		}
		for i, bar := range []struct {
			share float64
			says  string
		}{{r.downtime.Median / longest, r.downtime.Text()}, {r.lost.Estimate / most, r.lostText()}} {
			x := at.X + left + vg.Length(i)*half
			end := x
			if bar.share > 0 && r.missingReason == "" {
				end += max(1, room*vg.Length(bar.share))
				dc.SetColor(r.system.tint().alpha(0.85))
				dc.Fill(box(x, at.Y-f.length(0.05), end, at.Y+f.length(0.75)))
				end += f.length(0.5)
			}
			if r.missingReason != "" {
				bar.says = r.missingReason
			}
			drawWithin(dc, quiet, vg.Point{X: end, Y: at.Y}, bar.says, x+half-end)
		}
	}
}

// lostText formats the number of lost writes. It is a lower bound if some could not be read back.
func (r *lostRow) lostText() string {
	switch {
	case r.lost.Censored:
		return fmt.Sprintf("≥ %.0f", r.lost.Estimate)
	case r.lost.Estimate == 0:
		return "none"
	}
	return fmt.Sprintf("%.0f of %.0f", r.lost.Estimate, r.lost.Base)
}

func lostAlt(rows []lostRow) string {
	var alt strings.Builder
	alt.WriteString("Write downtime, and acknowledged writes that were lost.")
	for i := range rows {
		switch r := &rows[i]; {
		case r.system == nil:
			alt.WriteString(" " + r.heading + ":")
		case r.missingReason != "":
			fmt.Fprintf(&alt, " %s %s;", r.system.label(), r.missingReason)
		default:
			fmt.Fprintf(&alt, " %s %s, lost %s;", r.system.label(), r.downtime.Text(), r.lostText())
		}
	}
	return alt.String()
}
