package availability

import (
	"iter"
	"math"
	"time"

	"nines/analysis/internal/number"
	"nines/analysis/internal/record"
	"nines/analysis/stats"
	"nines/bench"
	"nines/internal/radixsort"
)

// intervalAvailability returns the fraction of bins of width Facts.SLOBin in which the fraction of good
// operations reaches Facts.SLOTarget. Empty bins are ignored.
func (t *trial) intervalAvailability(ops record.Ops) float64 {
	if t.Facts.SLOBin <= 0 {
		return math.NaN()
	}
	var buckets []record.Tally
	last := time.Duration(-1)
	for s := range ops.All { // sorted by due time
		if at := s.Due / t.Facts.SLOBin; at != last {
			buckets = append(buckets, record.Tally{})
			last = at
		}
		buckets[len(buckets)-1].Add(s.Good(t.Facts.Deadline))
	}
	return t.shareWithinSLO(buckets)
}

// shareWithinSLO returns the fraction of the nonempty time buckets that reach the SLO target.
func (t *trial) shareWithinSLO(buckets []record.Tally) float64 {
	var up, all float64
	for _, b := range buckets {
		if b.Due == 0 {
			continue
		}
		all++
		if float64(b.Good) >= t.Facts.SLOTarget*float64(b.Due) {
			up++
		}
	}
	return number.Ratio(up, all)
}

// A userStretch is the time between the due times of two consecutive operations of one user. It counts
// as up if the first of them was good, and otherwise as down.
type userStretch struct {
	from, to time.Duration
	up       bool
}

// stretches returns the stretches of all users, ordered by their ends. Those longer than the cutoff are
// inactivity and are left out. A cutoff of 0 selects their 99th percentile (nearest rank).
func (t *trial) stretches(ops record.Ops, cutoff time.Duration) iter.Seq[userStretch] {
	type asked struct {
		due  time.Duration
		good bool
	}
	upTo := func(longest time.Duration) iter.Seq[userStretch] {
		return func(yield func(userStretch) bool) {
			last := map[uint32]*asked{}
			for s := range ops.All {
				l := last[s.User]
				if l == nil {
					l = new(asked)
					last[s.User] = l
				} else if s.Due-l.due <= longest && !yield(userStretch{l.due, s.Due, l.good}) {
					return
				}
				*l = asked{s.Due, s.Good(t.Facts.Deadline)}
			}
		}
	}
	if cutoff != 0 {
		return upTo(cutoff)
	}
	lengths := make([]time.Duration, 0, ops.Len())
	for s := range upTo(bench.Never) {
		lengths = append(lengths, s.to-s.from)
	}
	if len(lengths) > 0 {
		radixsort.Times(lengths)
		cutoff = lengths[stats.Rank(0.99, len(lengths))-1]
	}
	return upTo(cutoff)
}

// userUptime returns up / (up + down), as defined by Hauer et al., "Meaningful availability", NSDI 2020,
// section 4. It covers the time since from, and is NaN if no user sent two requests.
func userUptime(stretches iter.Seq[userStretch], from time.Duration) float64 {
	var up, all float64
	for s := range stretches {
		length := max(0, s.to-max(s.from, from)).Seconds()
		all += length
		if s.up {
			up += length
		}
	}
	return number.Ratio(up, all)
}

// successInterval returns the success ratio with its confidence interval, and the method used. It
// applies batch means, or a block bootstrap if the batches are correlated, to each bin's contribution to
// the ratio, linearized around the means of (good, due). This is the delta method for a ratio of sums
// (Cochran, Sampling Techniques, 1977, §6.3). Faults count as part of the variation. If all operations
// or none were good, the batches show no variance, and the binomial interval is used instead.
func (t *trial) successInterval() (r number.Range, by string) {
	b := t.Grid()
	b.Bin = max(b.Bin, t.TimelineBin)
	ops := t.requestSums(b, t.Counted)
	n := ops.Count()
	if n == 0 || ops.total[n] == 0 {
		return number.NoRange, ""
	}
	mean := float64(ops.good[n]) / float64(ops.total[n])
	if mean == 0 || mean == 1 {
		i := stats.Proportion(int(ops.good[n]), int(ops.total[n]), number.Confidence)
		return number.Range{Mean: mean, Lo: i.Lo, Hi: i.Hi}, "Clopper and Pearson"
	}
	each := float64(ops.total[n]) / float64(n)
	z := make([]float64, n)
	for i := range z {
		good, due := ops.good[i+1]-ops.good[i], ops.total[i+1]-ops.total[i]
		z[i] = mean + (float64(good)-mean*float64(due))/each
	}
	by = "batch means"
	_, i, ok := stats.BatchMeans(z, number.Confidence)
	if !ok {
		by = "block bootstrap"
		i, ok = stats.BlockBootstrap(z, plainMean, number.Confidence, t.Facts.Seed)
	}
	if !ok {
		return number.Range{Mean: mean, Lo: math.NaN(), Hi: math.NaN()}, ""
	}
	return number.Range{Mean: mean, Lo: max(0, i.Lo), Hi: min(1, i.Hi)}, by
}

func plainMean(x []float64) float64 {
	sum := 0.0
	for _, v := range x {
		sum += v
	}
	return sum / float64(len(x))
}
