package plot

import (
	"slices"

	"nines/analysis"
	"nines/analysis/internal/view"
)

// maxBins is the largest number of points in a chart over time. A longer timeline is drawn with several
// bins per point.
const maxBins = 600

// timeline returns the points of an exported chart, and the number of bins per point.
func timeline(t *analysis.Summary) (all []view.TimePoint, per int) { return view.Timeline(t, maxBins) }

// points extracts one series from a timeline.
func points(s []view.TimePoint, of func(view.TimePoint) float64) []xy {
	out := make([]xy, len(s))
	for i := range s {
		out[i] = xy{s[i].At, of(s[i])}
	}
	return out
}

// seconds returns the length of the trial's time axis.
func seconds(t *analysis.Summary) float64 {
	return max(t.Facts.Duration.Seconds(), float64(len(t.Timeline))*float64(t.BinMS)/1000, 1)
}

// quantileOf is the q-quantile of the finite values of v, 0 if there are none.
func quantileOf(v []float64, q float64) float64 {
	v = slices.DeleteFunc(slices.Clone(v), func(x float64) bool { return !finite(x) })
	if len(v) == 0 {
		return 0
	}
	slices.Sort(v)
	return v[int(q*float64(len(v)-1))]
}
