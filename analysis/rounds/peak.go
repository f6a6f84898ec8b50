package rounds

import (
	"cmp"
	"math"
	"slices"

	"nines/analysis"
	"nines/analysis/stats"
)

// PeakRepeats is how often a peak that makes a tie is measured again. With the trial that found it, any one of the
// results is outvoted.
const PeakRepeats = 2

// A Point is the throughput of a closed-loop trial.
type Point struct {
	Sessions   int
	Throughput float64
}

// Peak returns the point with the highest throughput, or the zero value if there is none. Of equal points, it
// returns the one with the fewest sessions.
func Peak(points []Point) Point {
	if len(points) == 0 {
		return Point{}
	}
	return slices.MaxFunc(points, func(a, b Point) int {
		return cmp.Or(cmp.Compare(a.Throughput, b.Throughput), cmp.Compare(b.Sessions, a.Sessions))
	})
}

// A sweep is the closed-loop trials of one system outside the rounds.
type sweep struct {
	points  []Point                     // before the rounds
	repeats map[int][]*analysis.Summary // after the rounds, by their number of sessions
}

// earlierSpeed returns how fast the machine was before the rounds, relative to its speed during them. Each system
// gives an estimate. So does the assumption that nothing changed, which outvotes a stalled trial of one of two systems.
func earlierSpeed(all []Series, sweeps []sweep, sessions int) float64 {
	speeds := []float64{1}
	for i, s := range all {
		later := s.medians().Throughput
		for _, p := range sweeps[i].points {
			if p.Sessions == sessions && p.Throughput > 0 && later > 0 {
				speeds = append(speeds, p.Throughput/later)
			}
		}
	}
	return stats.Median(speeds)
}

// peakRatios returns each measurement of a system's throughput at its peak, divided by its throughput with the
// sessions of the rounds. usual is the latter at the time at which the peak was found.
func (w sweep) peakRatios(sessions int, usual float64) []float64 {
	peak := Peak(w.points)
	measured := peak.Throughput > 0 && usual > 0
	if !measured || peak.Sessions == sessions {
		return nil
	}
	ratios := []float64{peak.Throughput / usual}
	atPeak := Series{Trials: w.repeats[peak.Sessions]}
	asInRounds := Series{Trials: w.repeats[sessions]}
	for _, log := range logRatios(atPeak.usable(), asInRounds.usable()) {
		ratios = append(ratios, math.Exp(log))
	}
	return ratios
}

// peakRatio returns the lower median of the measurements, or 0 if there are none.
func (s Series) peakRatio() float64 {
	if len(s.PeakRatios) == 0 {
		return 0
	}
	return stats.Quantile(slices.Sorted(slices.Values(s.PeakRatios)), 0.5)
}

// losesAtPeak reports whether the system is still slower than the other if its rounds are scaled up to its peak. No
// number of sessions suits all systems, and the one that the rounds happened to get must not decide their order.
func (s Series) losesAtPeak(other Series, level float64) bool {
	headroom := math.Log(max(1, s.peakRatio()))
	logs := logRatios(s.usable(), other.usable())
	for i := range logs {
		logs[i] += headroom
	}
	return resultOf(logs, level) == Slower
}
