package view

import (
	"math"
	"slices"

	"nines/analysis"
	"nines/analysis/internal/availability"
	"nines/analysis/internal/downtime"
	"nines/analysis/internal/metric"
)

// A Point is one point of a curve.
type Point struct{ X, Y float64 }

// LatencyOrFailed returns a percentile of the successful requests, or +Inf if more requests failed than lie above it.
func (s *System) LatencyOrFailed(id metric.ID) (float64, Status) {
	m := id.Metric()
	if failed := s.Value(m.Omits.Metric()); failed.Estimate > m.Tail {
		return math.Inf(1), failed.Validity.Status
	}
	v := s.Value(m)
	return v.Estimate, v.Validity.Status
}

func windowsOf(t *analysis.Summary, users bool) []availability.Worst {
	if users {
		return t.Windows.Users
	}
	return t.Windows.Ops
}

// WindowCurve returns the worst success ratio, or the worst user-uptime, at each window length that all the trials
// behind it have.
func (s *System) WindowCurve(users bool) (out []Point) {
	like := metric.Worst1s
	if users {
		like = metric.UserUptime
	}
	worst := like.Metric()
	worst.Join = metric.WorstWindow
	trials, _ := s.Behind(worst)
	trials = AllRequests(trials)
	for _, w := range windowsOf(trials[0], users) {
		read := func(t *analysis.Summary) metric.Sample {
			for _, other := range windowsOf(t, users) {
				if other.Length == w.Length {
					return metric.Of(other.Ratio)
				}
			}
			return metric.None()
		}
		lacks := func(t *analysis.Summary) bool { return !read(t).Present() }
		if v := s.Value(worst.FromTrial(read)); v.Present() && !slices.ContainsFunc(trials, lacks) {
			out = append(out, Point{float64(w.Length), v.Estimate})
		}
	}
	return out
}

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

// LongestOutages is the median of the longest full outage in one phase of each episode that was probed.
func LongestOutages(all []metric.Episode, phase func(*analysis.Episode) downtime.Window) Value {
	var outages []metric.Sample
	for _, e := range all {
		probes := &e.Trial.Gaps
		if !probes.Measured {
			continue
		}
		longest := phase(e.Episode).Gap
		x := metric.Observed(longest.Length, longest.Censored)
		x.Resolution = float64(probes.Resolution)
		x.Floor = float64(max(probes.Threshold, probes.NoiseFloor, e.Unobserved))
		outages = append(outages, x)
	}
	return MedianOfSamples(metric.Milliseconds, outages, Validity{})
}
