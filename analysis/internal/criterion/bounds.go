package criterion

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"nines/analysis/stats"
	"nines/internal/outage"
)

// undecided reports whether the true value could be on either side of the bound: the sample is only
// a lower bound, its error bounds include the bound, or it is 0 because an outage as short as the bound
// would not have been detected.
func (c *Criterion) undecided(s *sample) bool {
	if lower := c.lowest(s); s.Censored {
		return c.holds(lower) != c.holds(math.Inf(1)) || c.Op == Equal && lower < c.Amount
	}
	return c.straddles(s) || c.Dialect != Limit && s.Value == 0 && c.Amount > 0 && c.Amount < s.Floor
}

// lowest returns the lower error bound of a sample. The older dialects fail on the value itself.
func (c *Criterion) lowest(s *sample) float64 {
	if c.Dialect != Threshold {
		return s.Value
	}
	return max(0, s.Value-s.Below)
}

// straddles reports whether the bound is within the error bounds of a sample.
func (c *Criterion) straddles(s *sample) bool {
	if s.Below == 0 && s.Above == 0 {
		return false
	}
	lower, upper := c.lowest(s), s.Value+s.Above
	return c.holds(lower) != c.holds(upper) || lower < c.Amount && c.Amount < upper
}

// showBounds returns the error bounds of a sample, and what widened them.
func (c *Criterion) showBounds(s *sample) string {
	text := fmt.Sprintf(", but the true value is between %s and %s", c.show(c.lowest(s)), c.show(s.Value+s.Above))
	switch s.Doubt {
	case outage.Ordinary.String():
		return text + ", because pauses under three times the service's ordinary pause are not counted"
	case outage.Unobserved.String():
		return text + ", because the service was not observed all the time"
	}
	return text
}

func (c *Criterion) belowFloor(s *sample) Result {
	return inconclusive("outages shorter than %s are not detected: raise the bound or the probe rate, or lower a watch's --least", c.show(s.Floor))
}

// widenMedian sets the error bounds of the median of some samples.
func (c *Criterion) widenMedian(median *sample, of []sample) {
	var lower, upper []float64
	for i := range of {
		lower, upper = append(lower, c.lowest(&of[i])), append(upper, of[i].Value+of[i].Above)
		median.Doubt = cmp.Or(median.Doubt, of[i].Doubt)
	}
	slices.Sort(lower)
	slices.Sort(upper)
	if slices.ContainsFunc(of, func(s sample) bool { return s.Below+s.Above > 0 }) {
		median.Below, median.Above = median.Value-stats.Median(lower), stats.Median(upper)-median.Value
	}
}

// withUncounted returns the upper bounds of the samples in ascending order, including the outages that their
// uncounted gaps may hide. The resolution is left out, because it affects both sides of a comparison alike.
func withUncounted(samples []sample) []float64 {
	samples = slices.Clone(samples)
	for i := range samples {
		if s := &samples[i]; s.Doubt != "" {
			s.Value += s.Above
		}
	}
	_, high := bounds(samples)
	return high
}
