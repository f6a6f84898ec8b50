package sweep

import (
	"slices"

	"nines/analysis/internal/view"
)

// Stability is what a series of [Timeouts] shows about the timeout at which unnecessary elections stop.
type Stability int

// The results of a series.
const (
	StabilityUnknown Stability = iota // the elections were not counted reliably, or all timeouts were the same
	NeverUnstable                     // nothing shows that the run was able to cause an unnecessary election
	StableFromPoint                   // they occurred, but only below some timeout
	NeverStable                       // they occurred at the longest timeout
)

func (p Point) unstable() bool { return p.Values[unnecessaryElections].Estimate > 0 }

// Stability returns the result of a series of [Timeouts]. For [StableFromPoint] it also returns the index of the shortest
// stable timeout, and otherwise -1. A timeout counts as stable only if a shorter one failed under the same conditions.
func (s Series) Stability() (Stability, int) {
	unreliable := func(p Point) bool {
		v := p.Values[unnecessaryElections]
		return !v.Present() || v.Validity.Status >= view.Invalid
	}
	if slices.ContainsFunc(s.Points, unreliable) || s.Points[0].compare(s.Points[len(s.Points)-1].Position) == 0 {
		return StabilityUnknown, -1
	}
	for _, failed := range slices.Backward(s.Points) {
		if !failed.unstable() {
			continue
		}
		// The next point may differ only in its heartbeat.
		if at := slices.IndexFunc(s.Points, func(p Point) bool { return p.compare(failed.Position) > 0 }); at >= 0 {
			return StableFromPoint, at
		}
		return NeverStable, -1
	}
	return NeverUnstable, -1
}
