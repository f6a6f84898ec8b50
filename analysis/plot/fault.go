package plot

import (
	"slices"

	"golang.org/x/image/font"
	"gonum.org/v1/plot/text"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"nines/analysis"
	"nines/analysis/internal/view"
)

// A Step is one step of the fault schedule. It is injected once per trial, or repeatedly if it has the
// every field. It has an Index in the scenario, a Letter for labels, and the text of its Fault.
type Step = view.Step

// Steps returns the fault steps of a run in scenario order. If matrix cells have different faults at the
// same position, each of those is a separate step.
func Steps(all []analysis.Summary) []Step { return view.Of(all).Steps() }

// A span is the period of one injected fault on a chart's time axis, in seconds.
type span struct {
	from, healFrom, to float64
	step               Step
}

func spans(t *analysis.Summary, steps []Step) []span {
	var out []span
	for j := range t.Episodes {
		e := &t.Episodes[j]
		i := slices.IndexFunc(steps, func(s Step) bool { return s.Is(e) })
		if e.NA != "" || i < 0 || !(e.End >= e.Start) {
			continue
		}
		healFrom := min(max(e.HealFrom, e.Start), e.End)
		out = append(out, span{float64(e.Start) / 1000, float64(healFrom) / 1000, float64(e.End) / 1000, steps[i]})
	}
	return out
}

// bands shades each fault: darker while it is active, and lighter while it is being healed.
func bands(spans []span) plotter {
	return func(c draw.Canvas, x, y func(float64) vg.Length) {
		for _, s := range spans {
			x0, x1, x2 := clampX(c, x(s.from)), clampX(c, x(s.healFrom)), clampX(c, x(s.to))
			shadeFault(c, around(x0, c.Min.Y, x1, c.Max.Y, 0), 0.16)
			if x2 > x1 {
				c.SetColor(band.alpha(0.08))
				c.Fill(box(x1, c.Min.Y, x2, c.Max.Y))
			}
			edge := stroke(band, 0.7, 0.6, 2, 2)
			c.StrokeLine2(edge, x0, c.Min.Y, x0, c.Max.Y)
			c.StrokeLine2(edge, x1, c.Min.Y, x1, c.Max.Y)
		}
	}
}

func clampX(c draw.Canvas, x vg.Length) vg.Length { return min(max(x, c.Min.X), c.Max.X) }

// A schedule holds the faults on a time axis that runs from 0 to seconds.
type schedule struct {
	spans   []span
	seconds float64
}

// lanes returns the faults by the row of their labels, from the top.
func (s schedule) lanes() [][]span {
	return view.Lanes(s.spans, func(sp span) (from, to float64) { return sp.from / s.seconds, sp.healFrom / s.seconds })
}

// namesFit reports whether every fault's full name fits above its band. It estimates the width of the
// data area, because the legend must agree with the labels and is laid out first.
func (s schedule) namesFit(f Format) bool {
	style := faultTextStyle(f)
	room := f.Width - 2*f.margin() - f.length(4.5)
	for _, lane := range s.lanes() {
		end := vg.Length(-1e9)
		for _, sp := range lane {
			mid := vg.Length((sp.from+sp.healFrom)/2/s.seconds) * room
			half := style.Width(sanitize(sp.step.Name())) / 2
			if mid-half < end || mid+half > room+f.length(1) || mid < half-f.length(4) {
				return false
			}
			end = mid + half + f.length(0.8)
		}
	}
	return true
}

func faultTextStyle(f Format) text.Style { return textStyle(muted, f.Text*0.95, font.WeightNormal) }

// labels names the faults in the strip that stripHeight reserves above the data area. It uses letters if
// the full names do not fit, and skips labels that would still overlap. The bands of overlapping faults do not show
// which label is whose, so each label then stands on a line of its fault's length.
func (s schedule) labels(f Format) plotter {
	named, lanes := s.namesFit(f), s.lanes()
	return func(c draw.Canvas, x, y func(float64) vg.Length) {
		style := faultTextStyle(f)
		for i, lane := range lanes {
			bottom := c.Max.Y + vg.Length(len(lanes)-1-i)*laneHeight(f)
			end := vg.Length(-1e9)
			for _, sp := range lane {
				left, right := clampX(c, x(sp.from)), clampX(c, x(sp.healFrom))
				if len(lanes) > 1 {
					c.StrokeLine2(stroke(muted, 1, 0.8), left, bottom+f.length(0.15), right, bottom+f.length(0.15))
				}
				name := sp.step.Letter
				if named {
					name = sanitize(sp.step.Name())
				}
				half, mid := style.Width(name)/2, (left+right)/2
				if mid-half < end {
					continue
				}
				end = mid + half + f.length(0.3)
				drawText(c, aligned(style, text.XCenter), vg.Point{X: mid, Y: bottom + f.length(0.45)}, name)
			}
		}
	}
}

// keys returns the legend entries for the faults, which explain the letters if those are used.
func (s schedule) keys(f Format) []legendEntry {
	if len(s.spans) == 0 {
		return nil
	}
	if s.namesFit(f) {
		return []legendEntry{faultKey("fault injected")}
	}
	var keys []legendEntry
	seen := map[string]bool{}
	for _, sp := range s.spans {
		if !seen[sp.step.Letter] {
			seen[sp.step.Letter] = true
			keys = append(keys, faultKey(sp.step.Letter+" "+sanitize(sp.step.Name())))
		}
	}
	return keys
}

func (s schedule) stripHeight(f Format) vg.Length {
	if len(s.spans) == 0 {
		return f.length(0.5)
	}
	return f.length(1.7) + s.furtherLanes(f)
}

// furtherLanes returns by how much the labels of overlapping faults make a chart taller.
func (s schedule) furtherLanes(f Format) vg.Length {
	return vg.Length(max(0, len(s.lanes())-1)) * laneHeight(f)
}

func laneHeight(f Format) vg.Length { return f.length(1.4) }
