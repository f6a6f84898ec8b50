package plot

import (
	"cmp"
	"fmt"
	"math"
	"regexp"
	"slices"
	"strconv"
	"time"

	"golang.org/x/image/font"
	gonum "gonum.org/v1/plot"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"nines/analysis"
)

// A TimeoutCurve holds the results of one system at several election timeouts.
type TimeoutCurve struct {
	System                // the system's name omits the timeouts
	Points []TimeoutPoint // by ascending timeout
}

// A TimeoutPoint holds the results at one election timeout. A shorter timeout replaces a failed leader
// sooner, but also replaces a healthy leader more often.
type TimeoutPoint struct {
	Election, Heartbeat time.Duration
	ElectionMax         time.Duration // upper end of the timeout's range; 0 if it has no range
	Out                 []float64     // downtime in ms after each fault that stopped a node; ascending
	Censored            bool          // some of Out are lower bounds
	Needless            int           // leader changes that occurred although no node had stopped
	Hours               float64       // total measured time
}

// stopFaultPattern matches the faults that stop nodes.
var stopFaultPattern = regexp.MustCompile(`^(kill|crash|stop|restart)\(`)

// TimeoutCurves returns a curve for each system whose election timeout a matrix varies. It returns nil
// unless the run has several timeouts and a fault that stops nodes.
func TimeoutCurves(all []analysis.Summary) []TimeoutCurve {
	var curves []TimeoutCurve
	most, outages := 0, false
	for _, s := range Systems(all) {
		f := &s.Trials[0].Facts
		varies := false
		for _, v := range f.Variant {
			varies = varies || v.Name == "timing" || v.Name == "election"
		}
		if !varies {
			continue
		}
		name := analysis.LabelWithout(f, "timing", "election", "heartbeat")
		c := mergeCell(&curves, s, name, func(c *TimeoutCurve) *System { return &c.System })
		p := timeoutPoint(s.Trusted())
		c.Points = append(c.Points, p)
		slices.SortFunc(c.Points, func(a, b TimeoutPoint) int {
			return cmp.Or(cmp.Compare(a.Election, b.Election), cmp.Compare(a.ElectionMax, b.ElectionMax))
		})
		most, outages = max(most, len(c.Points)), outages || len(p.Out) > 0
	}
	if most < 2 || !outages {
		return nil
	}
	return curves
}

func timeoutPoint(trials []*analysis.Summary) TimeoutPoint {
	f := &trials[0].Facts
	p := TimeoutPoint{Election: f.Election, Heartbeat: f.Heartbeat, ElectionMax: f.ElectionMax}
	for _, t := range trials {
		p.Hours += t.Facts.Duration.Hours()
		if t.Changes != nil {
			p.Needless += *t.Changes
		}
		for i := range t.Episodes {
			e := &t.Episodes[i]
			if e.NA != "" || ineffective(e) || !stopFaultPattern.MatchString(e.Fault) {
				continue
			}
			if out := float64(e.AtWorst()); finite(out) {
				p.Out = append(p.Out, out)
				p.Censored = p.Censored || e.Out.Censored || e.OutReads.Censored || e.OutWrites.Censored
			}
			if n := e.Outcome.Changes; n != nil {
				p.Needless -= *n
			}
		}
	}
	slices.Sort(p.Out)
	return p
}

// Edge returns the index of the shortest timeout at and above which no healthy leader was replaced, or
// -1 if that happened even at the longest.
func (c TimeoutCurve) Edge() int {
	at := -1
	for i := len(c.Points) - 1; i >= 0 && c.Points[i].Needless == 0; i-- {
		at = i
	}
	return at
}

// Timeouts charts downtime and unnecessary elections against the election timeout, and highlights the
// shortest stable timeout. ok is false if [TimeoutCurves] returns nothing.
func Timeouts(all []analysis.Summary) (c Chart, ok bool) {
	curves := TimeoutCurves(all)
	if curves == nil {
		return Chart{}, false
	}
	return Chart{
		Name: "timeouts", Title: "Downtime and unnecessary elections by election timeout",
		Caption: "Above is the median downtime after a leader crash. Below is how often a healthy leader was replaced. " +
			"A ring marks the shortest timeout from which that no longer happened.",
		Basis: basis(timeoutBasis(curves), noInterval, probePeriod(Systems(all))),
		Alt:   timeoutsAlt(curves),
		keys: func(Format) []legendEntry {
			return append(systemKeys(curves), legendEntry{"shortest stable timeout", func(c draw.Canvas) { ring(c, c.Center(), muted) }})
		},
		height: func(f Format) vg.Length { return f.pickHeight(400, 360) },
		body: func(dc draw.Canvas, f Format) {
			middle := dc.Min.Y + 0.45*dc.Size().Y
			upper, lower := dc, dc
			upper.Min.Y, lower.Max.Y = middle, middle
			drawTimeouts(upper, f, "downtime after a crash", curves, formatMS, func(p TimeoutPoint) float64 { return tableMedian(p.Out) })
			drawTimeouts(lower, f, "unnecessary elections per hour", curves, formatCount, TimeoutPoint.Hourly)
		},
	}.of(Systems(all)...), true
}

// Hourly returns the number of unnecessary leader changes per hour.
func (p TimeoutPoint) Hourly() float64 { return float64(p.Needless) / p.Hours }

func timeoutBasis(curves []TimeoutCurve) string {
	least, most, hours := math.MaxInt, 0, 0.0
	for _, c := range curves {
		for _, p := range c.Points {
			least, most, hours = min(least, len(p.Out)), max(most, len(p.Out)), max(hours, p.Hours)
		}
	}
	crashes := strconv.Itoa(most)
	if least < most {
		crashes = fmt.Sprintf("%d to %d", least, most)
	}
	return fmt.Sprintf("%s crashes and up to %.3g h per point", crashes, hours)
}

func drawTimeouts(dc draw.Canvas, f Format, name string, curves []TimeoutCurve, format func(float64) string, of func(TimeoutPoint) float64) {
	dc.Max.Y -= f.length(1.2)
	drawText(dc, textStyle(muted, f.Text, font.WeightBold), vg.Point{X: dc.Min.X, Y: dc.Max.Y}, name)
	dc.Max.Y -= f.length(0.6)
	p := newPlot(f)
	lo, hi, top := math.Inf(1), 0.0, 0.0
	for _, c := range curves {
		for _, pt := range c.Points {
			lo, hi = min(lo, millisOf(pt.Election)), max(hi, millisOf(pt.Election))
			if v := of(pt); v > top {
				top = v
			}
		}
	}
	p.X.Min, p.X.Max, p.X.Scale = lo/1.15, hi*1.15, gonum.LogScale{}
	p.X.Tick.Marker = tickFunc(decadeTicks)
	p.Y.Min, p.Y.Max = 0, max(top, 1)*1.1
	p.Y.Tick.Marker = linearTicks(4, format)
	p.Add(gridLines(decadeTicks(p.X.Min, p.X.Max), ticksOf(p.Y)))
	for _, c := range curves {
		p.Add(c.plot(of))
	}
	p.Draw(dc)
}

func millisOf(d time.Duration) float64 { return d.Seconds() * 1000 }

func (c TimeoutCurve) plot(of func(TimeoutPoint) float64) plotter {
	return func(canvas draw.Canvas, x, y func(float64) vg.Length) {
		var pts []xy
		for _, p := range c.Points {
			pts = append(pts, xy{millisOf(p.Election), of(p)})
		}
		c.markedLine(pts)(canvas, x, y)
		if i := c.Edge(); i >= 0 && finite(of(c.Points[i])) {
			ring(canvas, vg.Point{X: x(millisOf(c.Points[i].Election)), Y: y(of(c.Points[i]))}, c.tint())
		}
	}
}

func timeoutsAlt(curves []TimeoutCurve) string {
	alt := "The cost of each election timeout."
	for _, c := range curves {
		alt += " " + c.label() + ":"
		for i, p := range c.Points {
			if i > 0 {
				alt += ";"
			}
			alt += fmt.Sprintf(" %s: %s of downtime after a crash, %s unnecessary elections per hour", p.Election, formatMS(tableMedian(p.Out)), formatCount(p.Hourly()))
			if i == c.Edge() {
				alt += " (the shortest stable timeout)"
			}
		}
		alt += "."
	}
	return alt
}
