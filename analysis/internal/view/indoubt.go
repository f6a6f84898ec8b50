package view

import (
	"cmp"
	"slices"

	"nines/analysis"
	"nines/analysis/internal/metric"
	"nines/analysis/internal/number"
	"nines/analysis/internal/record"
	"nines/internal/base/quantity"
)

// faultLengthAxis is the name of the matrix axis that varies the length of a fault.
const faultLengthAxis = "for"

// A DoubtSweep has the times in doubt of one atomic commit system, for several lengths of a fault.
type DoubtSweep struct {
	Sweep
	Points []DoubtPoint // by ascending length
}

// A DoubtPoint has the results of one fault length. A transaction in doubt is orphaned if the fault hit its
// coordinator.
type DoubtPoint struct {
	Length   analysis.MS
	Episodes []metric.Episode // those behind Longest

	Longest, Locks     Value // of the orphaned transactions
	Others, OtherLocks Value // the number of the other transactions in doubt, and their locks
}

// DoubtSweeps returns a sweep for each sharded system. It returns nil unless a matrix varies the length of a fault.
func (r *Run) DoubtSweeps() (all []DoubtSweep) {
	several := false
	for _, w := range r.sweeps((*System).inDoubtSweep, faultLengthAxis) {
		fixed := stepsOfFixedLength(w.Trials())
		var points []DoubtPoint
		for _, s := range w.Cells {
			length, _ := s.faultLength()
			in := s.Select(func(e *analysis.Episode) bool { return !fixed[e.Step] || len(w.Cells) == 1 && e.For == length })
			points = append(points, in.doubtPoint(length))
		}
		slices.SortStableFunc(points, func(a, b DoubtPoint) int { return cmp.Compare(a.Length, b.Length) })
		several = several || len(points) > 1
		all = append(all, DoubtSweep{w, points})
	}
	if !several {
		return nil
	}
	return all
}

func (s *System) faultLength() (length analysis.MS, varied bool) {
	d, err := quantity.Duration(Setting(s.Facts(), faultLengthAxis))
	return number.Millis(d), err == nil
}

func (s *System) inDoubtSweep() bool {
	if _, varied := s.faultLength(); !varied || !s.Facts().Guarantees.Partitioned {
		return false
	}
	namesCoordinator := func(e metric.Episode) bool { return e.Orphaned.Txns > 0 }
	return !record.HasShardGroups(s.Facts()) || slices.ContainsFunc(s.episodes(), namesCoordinator)
}

// stepsOfFixedLength returns the steps of the schedule whose injections all had the same scheduled length.
func stepsOfFixedLength(trials []*analysis.Summary) map[int]bool {
	fixed := map[int]bool{}
	first := map[int]analysis.MS{}
	for _, t := range trials {
		for i := range t.Episodes {
			e := &t.Episodes[i]
			if length, seen := first[e.Step]; seen {
				fixed[e.Step] = fixed[e.Step] && e.For == length
				continue
			}
			first[e.Step] = e.For
			fixed[e.Step] = e.For > 0
		}
	}
	return fixed
}

func (in Injections) doubtPoint(length analysis.MS) DoubtPoint {
	longest := doubtMetric(metric.Milliseconds, func(e *metric.Episode) analysis.MS { return e.Orphaned.Max })
	locks := doubtMetric(metric.KeySeconds, func(e *metric.Episode) analysis.MS { return e.Orphaned.Locks / 1000 })
	others := doubtMetric(metric.Count, func(e *metric.Episode) int { return e.InDoubt.Txns - e.Orphaned.Txns })
	otherLocks := doubtMetric(metric.KeySeconds, func(e *metric.Episode) analysis.MS { return (e.InDoubt.Locks - e.Orphaned.Locks) / 1000 })

	p := DoubtPoint{Length: length, Longest: in.Value(longest)}
	p.Episodes, _ = in.Behind(longest)
	// The checks bound the error of a time, so the time decides for the values that derive from it.
	derived := func(m metric.Metric) Value {
		var all []metric.Sample
		for i := range p.Episodes {
			all = append(all, m.Episode(&p.Episodes[i]))
		}
		return MedianOfSamples(m.Unit, all, p.Longest.Validity)
	}
	p.Locks = derived(locks)
	p.Others = derived(others)
	p.OtherLocks = derived(otherLocks)
	return p
}

func doubtMetric[T ~float64 | ~int](unit metric.Unit, read func(*metric.Episode) T) metric.Metric {
	m := metric.InDoubt.Metric()
	m.Unit = unit
	m.Episode = func(e *metric.Episode) metric.Sample { return metric.Observed(read(e), e.InDoubt.Censored) }
	return m
}

// Status is the worst status of the sweep's values.
func (w DoubtSweep) Status() (worst Status) {
	for _, p := range w.Points {
		worst = max(worst, p.Longest.Validity.Status)
	}
	return worst
}

// CoordinatorsWereDown reports whether the sweeps have injections, and each stopped a node that coordinates
// transactions.
func CoordinatorsWereDown(sweeps []DoubtSweep) bool {
	var all []metric.Episode
	for _, w := range sweeps {
		for _, p := range w.Points {
			all = append(all, p.Episodes...)
		}
	}
	return len(all) > 0 && !slices.ContainsFunc(all, func(e metric.Episode) bool { return !e.LeaderDown })
}
