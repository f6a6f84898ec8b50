package analysis

import (
	"slices"
	"time"

	"nines/bench"
	"nines/internal/base/radixsort"
)

const (
	// minTimelineBins is the number of bins that any trial may have, which is one hour of TimelineBin.
	minTimelineBins = 36_000
	maxTimelineBins = 1_000_000
)

// timelineBinOf returns the width of the timeline's bins for a period. It widens them by factors of ten
// until they are no more than the operations, so that memory follows the data rather than the period.
func timelineBinOf(period time.Duration, operations int64) time.Duration {
	bin := TimelineBin
	for int64(period/bin) > min(max(operations, minTimelineBins), maxTimelineBins) {
		bin *= 10
	}
	return bin
}

// timeline divides the measured period into bins. Their percentiles are meant for plotting, and are
// computed even for very few operations.
func (t *trial) timeline() []Bin {
	bins := make([]Bin, (t.end+t.timelineBin-1)/t.timelineBin)
	rest := t.load
	for i := range bins {
		from := time.Duration(i) * t.timelineBin
		to := min(from+t.timelineBin, t.end)
		n := countBetween(t.due, from, to)
		bins[i] = t.bin(rest[:n])
		bins[i].Done = uint32(countBetween(t.done, from, to))
		rest = rest[n:]
	}
	return bins
}

// bin summarises the operations that were due in one bin.
func (t *trial) bin(ops []*bench.Sample) Bin {
	b := Bin{Due: uint32(len(ops)), P50: MS(nan), P99: MS(nan), Max: MS(nan)}
	if len(ops) == 0 {
		return b
	}
	for _, s := range ops {
		if s.Good(t.Facts.Deadline) {
			b.Good++
		} else if s.Outcome == bench.OK {
			b.Late++
		}
	}
	v := responses(ops)
	slices.Sort(v)
	n := len(v)
	b.P50, b.P99, b.Max = ms(v[rank(0.5, n)-1]), ms(v[rank(0.99, n)-1]), ms(v[n-1])
	return b
}

// intervalAvailability returns the fraction of bins of width Facts.SLOBin in which the fraction of good
// operations reaches Facts.SLOTarget. Empty bins are ignored.
func (t *trial) intervalAvailability(ops []*bench.Sample) float64 {
	if t.Facts.SLOBin <= 0 {
		return nan
	}
	var up, all float64
	for rest := ops; len(rest) > 0; { // sorted by due time
		bin := rest[0].Due / t.Facts.SLOBin
		due, good := 0, 0
		for ; due < len(rest) && rest[due].Due/t.Facts.SLOBin == bin; due++ {
			if rest[due].Good(t.Facts.Deadline) {
				good++
			}
		}
		rest = rest[due:]
		all++
		if float64(good) >= t.Facts.SLOTarget*float64(due) {
			up++
		}
	}
	return ratio(up, all)
}

// A userStretch is the time between the due times of two consecutive operations of one user. It counts
// as up if the first of them was good, and otherwise as down.
type userStretch struct {
	from, to time.Duration
	up       bool
}

// stretches returns the stretches of all users, ordered by their ends. Those longer than the cutoff are
// inactivity and are left out. A cutoff of 0 selects their 99th percentile (nearest rank).
func (t *trial) stretches(ops []*bench.Sample, cutoff time.Duration) []userStretch {
	type asked struct {
		due  time.Duration
		good bool
	}
	out := make([]userStretch, 0, len(ops)) // every operation but a user's last starts a stretch
	last := map[uint32]asked{}
	for _, s := range ops { // sorted by due time
		if l, ok := last[s.User]; ok {
			out = append(out, userStretch{l.due, s.Due, l.good})
		}
		last[s.User] = asked{s.Due, s.Good(t.Facts.Deadline)}
	}
	if cutoff == 0 && len(out) > 0 {
		lengths := make([]time.Duration, len(out))
		for i, s := range out {
			lengths[i] = s.to - s.from
		}
		radixsort.Times(lengths)
		cutoff = lengths[rank(0.99, len(lengths))-1]
	}
	return slices.DeleteFunc(out, func(s userStretch) bool { return s.to-s.from > cutoff })
}

// userUptime returns up / (up + down), as defined by Hauer et al., "Meaningful availability", NSDI 2020,
// section 4. It is NaN if no user sent two requests.
func userUptime(stretches []userStretch) float64 {
	var up, all float64
	for _, s := range stretches {
		all += (s.to - s.from).Seconds()
		if s.up {
			up += (s.to - s.from).Seconds()
		}
	}
	return ratio(up, all)
}
