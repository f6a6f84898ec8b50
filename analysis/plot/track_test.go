package plot

import (
	"math"
	"testing"

	"nines/analysis"
	"nines/analysis/internal/view"
)

// The labels of the response time axis do not overlap, however many decades it spans.
func TestResponseAxisLabelsDoNotOverlap(t *testing.T) {
	for _, low := range []float64{0.05, 0.5, 1} {
		for _, top := range []float64{20, 900, 9999, 10000, 11000} {
			s := Scales{seconds: 10, rate: 1, hasFailures: true, points: minTrackPoints}
			s.low, s.top = logRange(low, top)
			c := responseTrack(&analysis.Summary{}, []view.TimePoint{{P50: low, P99: top, Max: math.Inf(1)}}, 1, nil, s)
			for i := 1; i < len(c.Y); i++ {
				if apart := c.Y[i].Percent - c.Y[i-1].Percent; apart < 10 { // apart is a percentage of the 120-pixel axis
					t.Errorf("from %g to %g ms: %s and %s are %.1f %% apart", low, top, c.Y[i-1].Text, c.Y[i].Text, apart)
				}
			}
		}
	}
}
