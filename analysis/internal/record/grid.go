package record

import "time"

// A ratio over a whole trial hides how long the bad periods were, so the trial is also viewed through
// windows of many lengths. The minimal cumulative ratio for a length w is the lowest good / total of all
// windows of that length within the measured period (Hauer et al., "Meaningful availability", NSDI 2020,
// sections 4 and 5). It is not monotonic in w: a window of 3 bins can be worse than every window of 2 if
// its first and last bins are bad. For the whole period, it equals the plain ratio.

const (
	// windowBin is the spacing of the grid on which windows begin and end.
	windowBin = 10 * time.Millisecond
	// maxWindowBins limits the number of bins. They are widened by factors of ten for a long trial.
	maxWindowBins = 1_000_000
)

// Grid is a grid of equal bins over the measured period.
type Grid struct {
	End, Bin time.Duration
}

// Count returns the number of bins. The last one may be partial.
func (b Grid) Count() int { return int((b.End + b.Bin - 1) / b.Bin) }

// Grid returns the finest grid that suits the length of the trial.
func (t *Load) Grid() Grid { return newGrid(t.End, t.TimelineBin) }

func newGrid(end, timelineBin time.Duration) Grid {
	bin := max(windowBin, timelineBin/(TimelineBin/windowBin))
	for end/bin > maxWindowBins {
		bin *= 10
	}
	return Grid{End: end, Bin: bin}
}
