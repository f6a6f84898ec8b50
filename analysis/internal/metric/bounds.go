package metric

import (
	"cmp"
	"math"
	"slices"

	"nines/analysis"
	"nines/analysis/internal/bounded"
	"nines/analysis/internal/downtime"
	"nines/bench"
	"nines/results/measure/outage"
)

// OutagesOfKind returns the outages of one kind of operation. They are not Measured if no probe had that kind.
func OutagesOfKind(s *analysis.Summary, kind bench.Kind) *analysis.Outages {
	return &ofKind(s, kind).Gaps
}

// SLOOutagesOfKind is like [OutagesOfKind], for the SLO outages.
func SLOOutagesOfKind(s *analysis.Summary, kind bench.Kind) *analysis.Outages {
	return &ofKind(s, kind).SLO
}

func ofKind(s *analysis.Summary, kind bench.Kind) *analysis.KindOut {
	for i := range s.ByKind {
		if k := &s.ByKind[i]; k.Kind == kind.String() {
			return k
		}
	}
	return new(analysis.KindOut)
}

// Explains reports whether one of some outages overlaps another outage, and is not shorter by margin or more.
func Explains(list []analysis.Outage, o analysis.Outage, margin analysis.MS) bool {
	return slices.ContainsFunc(list, func(other analysis.Outage) bool {
		return o.Start < other.Start+other.Length && other.Start < o.Start+o.Length && o.Length < other.Length+margin
	})
}

// floorOf is the length below which an outage may not have been seen.
func floorOf(o *analysis.Outages) float64 { return float64(max(o.Threshold, o.NoiseFloor)) }

// AsTotalOf returns the sample with the bounds of the total length of the outages in a period, in ms.
func (x Sample) AsTotalOf(all *analysis.Outages, from, to float64) Sample {
	shorter, longer := downtime.ErrorIn(all, analysis.MS(from), analysis.MS(to))
	x.Value = x.Nominal().Widened(float64(shorter), float64(longer))
	x.Doubt = ""
	if downtime.PartlyUnobservedIn(all, analysis.MS(from), analysis.MS(to)) {
		x.Doubt = outage.Unobserved.String()
	}
	unobserved := downtime.UnobservedIn(all, analysis.MS(from), analysis.MS(to))
	return x.withUncounted(all.Uncounted, from, to).withFloor(float64(unobserved)).withOpen(all, from, to)
}

// WithUnobserved returns the sample of a total time, with its upper bound raised by the time in a period
// that was not observed.
func (x Sample) WithUnobserved(s *analysis.Summary, from, to float64) Sample {
	return x.withUncounted(Unobserved(&s.Gaps), from, to).withOpen(&s.Gaps, from, to)
}

// NoRecovery is the [Sample].Doubt of a value whose upper bound allows for an unobserved outage that never ended.
const NoRecovery = "no recovery"

// withOpen removes the upper bound if a gap in a period may hide an outage that never ended.
func (x Sample) withOpen(all *analysis.Outages, from, to float64) Sample {
	if x.Present() && downtime.OpenIn(all, analysis.MS(from), analysis.MS(to)) {
		x.Upper = math.Inf(1)
		x.Doubt = NoRecovery
	}
	return x
}

// Unobserved returns the uncounted gaps in which the service was not observed.
func Unobserved(all *analysis.Outages) []analysis.Outage { return downtime.Unobserved(all) }

// withUncounted raises the upper bound by the uncounted gaps in a period.
func (x Sample) withUncounted(gaps []analysis.Outage, from, to float64) Sample {
	hidden, why := downtime.HiddenIn(gaps, analysis.MS(from), analysis.MS(to))
	x.Upper += float64(hidden)
	x.Doubt = cmp.Or(why, x.Doubt)
	return x
}

// withFloor raises the floor of a length of 0 to what unobserved time may hide, so that it is shown as under that.
func (x Sample) withFloor(unobserved float64) Sample {
	if x.Estimate == 0 {
		x.Floor = max(x.Floor, unobserved)
	}
	return x
}

// AsLongestOf returns the sample with the bounds of the longest of the outages.
func (x Sample) AsLongestOf(streams ...*analysis.Outages) Sample {
	lowest, highest := 0.0, x.Estimate
	x.Doubt = ""
	for _, all := range streams {
		paused := slices.ContainsFunc(all.Uncounted, downtime.IsOrdinary) // otherwise the requests were only far apart
		if (x.Estimate > 0 || paused) && float64(all.NoiseFloor) > highest {
			highest, x.Doubt = float64(all.NoiseFloor), outage.Ordinary.String()
		}
		lower, upper, why := downtime.LongestBounds(all)
		lowest = max(lowest, float64(lower))
		if float64(upper) > highest {
			highest = float64(upper)
			x.Doubt = why
		}
	}
	x.Value = x.Nominal().Widened(max(0, x.Estimate-lowest), highest-x.Estimate)
	for _, all := range streams {
		x = x.withOpen(all, 0, math.Inf(1))
	}
	return x.withFloor(highest)
}

// AsCountOf returns the sample with the bounds of the number of outages.
func (x Sample) AsCountOf(all *analysis.Outages) Sample {
	x.Doubt = x.withUncounted(all.Uncounted, 0, math.Inf(1)).Doubt
	x.Upper += float64(len(all.Uncounted))
	return x
}

// unfinishedOutages counts the censored outages. An unobserved end may hide another.
func unfinishedOutages(all *analysis.Outages) Sample {
	x := Of(downtime.Unfinished(all))
	hidesOne := func(g analysis.Outage) bool { return g.Open || g.Censored }
	if slices.ContainsFunc(Unobserved(all), hidesOne) {
		x.Upper++
		x.Doubt = NoRecovery
	}
	return x
}

// AtLeast returns the sample, given that its true value is at least that of another.
func (x Sample) AtLeast(other Sample) Sample {
	if !x.Present() || !other.Present() {
		return x
	}
	if other.Upper > x.Upper {
		x.Doubt = other.Doubt
	}
	x.Value = bounded.Max(x.Value, other.Value)
	return x
}
