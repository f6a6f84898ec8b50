package view

import (
	"math"

	"nines/analysis"
)

// A Point is one point of a curve.
type Point struct{ X, Y float64 }

// PercentileCurve converts quantiles to points. The maximum, q = 1, is placed at 1/(1-q) = N, because N
// samples say nothing about rarer events. Latencies are raised to floor, because the axes are logarithmic.
func PercentileCurve(q analysis.Quantiles, floor float64) []Point {
	n := max(float64(q.N), 1)
	var pts []Point
	for _, p := range q.Curve {
		if math.IsNaN(float64(p.MS)) || math.IsNaN(p.Q) || p.Q < 0 {
			continue
		}
		x := n
		if p.Q < 1 {
			x = min(1/(1-p.Q), n)
		}
		if len(pts) > 0 && x <= pts[len(pts)-1].X {
			pts[len(pts)-1].Y = max(pts[len(pts)-1].Y, float64(p.MS))
			continue
		}
		pts = append(pts, Point{x, max(float64(p.MS), floor)})
	}
	return pts
}

// MedianCurve returns the median of several curves at each X of the first, wherever at least half of
// them have a value.
func MedianCurve(each [][]Point) []Point {
	if len(each) == 1 {
		return each[0]
	}
	var out []Point
	for _, p := range each[0] {
		var at []float64
		for _, c := range each {
			if v := Interpolate(c, p.X); !math.IsNaN(v) {
				at = append(at, v)
			}
		}
		if 2*len(at) >= len(each) {
			out = append(out, Point{p.X, median(at)})
		}
	}
	return out
}

// Interpolate returns a curve's value at x, interpolated on log-log axes, or NaN outside its range.
func Interpolate(c []Point, x float64) float64 {
	for i, p := range c {
		if p.X == x {
			return p.Y
		}
		if p.X > x {
			if i == 0 {
				return math.NaN()
			}
			o := c[i-1]
			w := math.Log(x/o.X) / math.Log(p.X/o.X)
			return math.Exp(math.Log(o.Y)*(1-w) + math.Log(p.Y)*w)
		}
	}
	return math.NaN()
}
