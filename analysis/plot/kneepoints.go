package plot

import (
	"fmt"
	"slices"
	"strings"

	"nines/analysis/internal/view"
	"nines/analysis/saturation"
)

// A kneeCurve holds one system's latency against its achieved throughput.
type kneeCurve struct {
	System
	closed, open []kneePoint // closed-loop and open-loop points, by ascending load
	knee         *kneePoint  // nil if no knee was found
}

type kneePoint struct {
	load     float64     // number of sessions, or offered rate
	x        float64     // achieved throughput, in op/s
	p50, p99 float64     // in ms; +Inf if the percentile falls among failed requests
	invalid  bool        // no trial at this load was usable
	mark     view.Status // the most severe warning mark among the trials at this load
}

func kneeCurves(r saturation.Report) []kneeCurve {
	var curves []kneeCurve
	for i, y := range r.Systems {
		c := kneeCurve{Name: y.Name, Index: i, hue: i}
		for _, p := range y.Closed {
			c.closed = append(c.closed, kneePoint{load: float64(p.Sessions), x: p.Throughput, p50: float64(p.P50), p99: float64(p.P99), mark: view.StatusOfPoint(p.Standing)})
		}
		c.open = openPoints(y.Open)
		if at := slices.IndexFunc(c.open, func(p kneePoint) bool { return p.load == y.Knee.Rate }); at >= 0 && y.Knee.Found() {
			c.knee = &c.open[at]
		}
		curves = append(curves, c)
	}
	return curves
}

// kneeTrials returns the mark of every trial.
func kneeTrials(r saturation.Report) []view.Status {
	var marks []view.Status
	for _, y := range r.Systems {
		for _, c := range y.Closed {
			marks = append(marks, view.StatusOfPoint(c.Standing))
		}
		for _, o := range y.Open {
			marks = append(marks, view.StatusOfPoint(o.Standing))
		}
	}
	return marks
}

// kneeMarks returns caption text that counts the trials with each mark, and explains the mark.
func kneeMarks(r saturation.Report) string {
	marks := kneeTrials(r)
	var b strings.Builder
	for m := view.Unverified; m <= view.Violated; m++ {
		n := 0
		for _, of := range marks {
			if of == m {
				n++
			}
		}
		if n > 0 {
			fmt.Fprintf(&b, " %s (%d of %d trials): %s.", m.Mark(), n, len(marks), m.Note())
		}
	}
	return b.String()
}

func openPoints(trials []saturation.Open) (points []kneePoint) {
	for _, p := range view.RatePoints(trials) {
		points = append(points, kneePoint{load: p.Rate, x: p.Throughput, p50: p.P50, p99: p.P99, invalid: p.Unusable, mark: p.Status})
	}
	return points
}
