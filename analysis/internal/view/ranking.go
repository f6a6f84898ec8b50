package view

import (
	"slices"

	"nines/analysis"
	"nines/analysis/internal/bounded"
	"nines/analysis/internal/metric"
	"nines/analysis/stats"
	"nines/results"
	"nines/results/measure/faultexpr"
)

// A Winner is a system that is significantly better in a metric than every system that it competes
// with. Systems compete if they have the same matrix settings and valid values. A single node does
// not compete with replicated systems, and a system that lost writes does not compete on downtime. Nor does
// a leaderless system under a fault of the leader. A system cannot win if one of its trials did not recover,
// or if the leaders were in different locations.
type Winner struct {
	System *System
	Metric metric.ID
	Fault  Fault // the zero value for a metric of whole trials
	Value  Value
}

// Winners lists the significant results among the metrics of the summary.
func (r *Run) Winners() []Winner { return r.winners() }

// Wins reports whether a system is among the winners.
func (r *Run) Wins(s *System, id metric.ID, f Fault) bool {
	return slices.ContainsFunc(r.Winners(), func(w Winner) bool { return w.System == s && w.Metric == id && w.Fault == f })
}

// HasBaseline reports whether the summary shows speed before the first fault. It does not for a run without
// faults, for one that starts with a fault, or for a watch that was annotated in its first second.
func (r *Run) HasBaseline() bool {
	const shortest = 1000 // ms
	annotatedEarly := func(t *analysis.Summary) bool {
		return !results.KindOf(&t.Facts).KnowsFaults() && t.Steady.To < shortest
	}
	hasRequests := func(t *analysis.Summary) bool { return t.Steady.Response.N > 0 }
	return len(r.Faults) > 0 && slices.ContainsFunc(r.Trials, hasRequests) && !slices.ContainsFunc(r.Trials, annotatedEarly)
}

// SpeedMetrics are the metrics by which the summary compares speed: before the first fault, or
// over the whole trial if there is no baseline. Throughput counts only in a closed loop, because an open
// loop fixes it.
func (r *Run) SpeedMetrics() []metric.ID {
	ids := []metric.ID{metric.BaselineThroughput, metric.BaselineP50, metric.BaselineP99}
	if !r.HasBaseline() {
		ids = []metric.ID{metric.Throughput, metric.LatencyP50, metric.LatencyP99}
	}
	if !r.Any(func(f *results.Facts) bool { return f.Arrivals == "closed" }) {
		return ids[1:]
	}
	return ids
}

// rank tests every pair of competitors in every contest. The apparent best is chosen after seeing
// the data, so the adjustment must cover all pairs and not only those that include it.
func (r *Run) rank() (winners []Winner) {
	var candidates []Winner
	var pairs [][2]Value
	var decisive [][]int // for each candidate, the pairs that it must win
	for _, field := range slices.DeleteFunc(r.contests(), leadersDiffer) {
		better := field[0].Metric.Metric().Better
		slices.SortStableFunc(field, func(a, b Winner) int { return compareValues(a.Value, b.Value, better) })
		var own []int
		for i := range field {
			for j := i + 1; j < len(field); j++ {
				if i == 0 {
					own = append(own, len(pairs))
				}
				pairs = append(pairs, [2]Value{field[i].Value, field[j].Value})
			}
		}
		tied := compareValues(field[0].Value, field[1].Value, better) == 0 || slices.ContainsFunc(field[1:], field[0].failsLike)
		if !tied && !field[0].Value.Against {
			candidates, decisive = append(candidates, field[0]), append(decisive, own)
		}
	}
	differ := Differ(pairs)
	for i, c := range candidates {
		if !slices.ContainsFunc(decisive[i], func(pair int) bool { return !differ[pair] }) {
			winners = append(winners, c)
		}
	}
	return append(r.winnersOfRounds(), winners...)
}

// failsLike reports whether neither competitor ever recovered during the fault, and the worse took no longer after it.
func (w Winner) failsLike(worse Winner) bool {
	if w.Fault == (Fault{}) {
		return false
	}
	// Downtime does not count late responses, so a system that was only slow has recovered.
	recovered := func(e metric.Episode) bool {
		return e.ConditionAtHealing() == metric.Serving || !endedByHealing(&e, metric.Sample{})
	}
	both := slices.Concat(w.System.Under(w.Fault).Episodes, worse.System.Under(w.Fault).Episodes)
	return !slices.ContainsFunc(both, recovered) && !longerAfterHealing(w.Value, worse.Value, w.Fault)
}

// lacksLeader reports whether a fault is aimed at a leader, which the system does not have and some of the others do.
// It then hits an arbitrary node, and is not the same fault.
func (s *System) lacksLeader(f Fault, others []*System) bool {
	leaderless := func(t *analysis.Summary) bool { return t.Facts.Guarantees.Leaderless }
	led := func(o *System) bool { return len(o.Trials) > 0 && !leaderless(o.Trials[0]) }
	return slices.ContainsFunc(s.Trials, leaderless) && slices.ContainsFunc(others, led) && faultexpr.HasRole(f.Spec, "leader", "with-leader")
}

// CanDiffer reports whether the run has enough samples for a difference to be significant, if it is large
// enough. The more pairs are tested, the more samples that takes.
func (r *Run) CanDiffer() bool {
	if slices.ContainsFunc(r.Comparable(), func(group []*System) bool { return r.Rounds(group) != nil }) {
		return true
	}
	pairs := r.comparedPairs()
	tests := 0
	for _, p := range pairs {
		if _, tested := familyOf(p[0], p[1]); tested {
			tests++
		}
	}
	return slices.ContainsFunc(pairs, func(p [2]Value) bool {
		return bounded.Attainable(p[0].comparedSamples(), p[1].comparedSamples(), tests)
	})
}

// ComparedSamples is the largest number of samples that both of two competing systems have.
func (r *Run) ComparedSamples() (most int) {
	for _, p := range r.comparedPairs() {
		most = max(most, min(p[0].comparedSamples(), p[1].comparedSamples()))
	}
	return most
}

// comparedSamples includes the samples that the estimate leaves out, which a test takes with their bounds.
func (v Value) comparedSamples() int { return len(v.Evidence.ForComparison()) }

// comparedPairs returns the values of every two competitors in every contest.
func (r *Run) comparedPairs() (pairs [][2]Value) {
	for _, field := range r.contests() {
		for i, a := range field {
			for _, b := range field[i+1:] {
				pairs = append(pairs, [2]Value{a.Value, b.Value})
			}
		}
	}
	return pairs
}

func compareValues(a, b Value, better results.Wish) int {
	switch {
	case a.Estimate == b.Estimate:
		return 0
	case (a.Estimate < b.Estimate) == (better != results.More):
		return -1
	}
	return 1
}

// contests returns the sets of systems to rank: one for each metric, fault and matrix setting in which
// at least two systems compete.
func (r *Run) contests() (all [][]Winner) {
	add := func(systems []*System, id metric.ID, f Fault, value func(*System) (Value, bool)) {
		var field []Winner
		for _, s := range systems {
			if v, competes := value(s); competes && v.Present() && v.Validity.Status == Valid {
				field = append(field, Winner{s, id, f, v})
			}
		}
		if len(field) > 1 {
			all = append(all, field)
		}
	}
	downtime, lost := r.DowntimeMetric().Metric(), metric.LostWrites.Metric()
	for _, systems := range r.Comparable() {
		systems = competing(systems)
		for _, id := range r.SpeedMetrics() {
			if id == metric.Throughput && r.Rounds(systems) != nil {
				continue // see winnersOfRounds
			}
			add(systems, id, Fault{}, func(s *System) (Value, bool) { return s.Value(id.Metric()), true })
		}
		for _, f := range r.Faults {
			add(systems, downtime.ID, f, func(s *System) (Value, bool) {
				in := s.Under(f)
				return in.Value(downtime), !(in.Value(lost).Estimate > 0) && !s.lacksLeader(f, systems)
			})
		}
	}
	return all
}

// competing leaves out single nodes if several systems are replicated.
func competing(systems []*System) []*System {
	replicated := slices.DeleteFunc(slices.Clone(systems), func(s *System) bool { return len(s.Facts().Nodes) < 2 })
	if len(replicated) > 1 {
		return replicated
	}
	return systems
}

// Comparable groups the systems that have the same matrix settings and, if they come from several runs, the same conditions.
func (r *Run) Comparable() (groups [][]*System) {
	for _, s := range r.Systems {
		at := slices.IndexFunc(groups, func(g []*System) bool {
			return slices.Equal(g[0].Variant(), s.Variant()) && g[0].Peers() == s.Peers()
		})
		if at < 0 {
			at, groups = len(groups), append(groups, nil)
		}
		groups[at] = append(groups[at], s)
	}
	return groups
}

// Differ reports for each pair whether its values differ significantly, adjusting for all pairs.
// It takes the upper bounds of the lower value and the lower bounds of the higher one, so neither
// censoring nor a sample that is left out can create a difference.
func Differ(pairs [][2]Value) []bool {
	var families []stats.Family
	var tested []int
	for i, p := range pairs {
		if f, ok := familyOf(p[0], p[1]); ok {
			families = append(families, f)
			tested = append(tested, i)
		}
	}
	// The adjustment is slow and has a sampling error. Its result lies between the raw p-value and Bonferroni's bound,
	// so it is needed only where those disagree.
	differ := make([]bool, len(pairs))
	undecided := false
	for i, f := range families {
		raw := stats.MannWhitney(f.Figures[0][:f.N], f.Figures[0][f.N:])
		differ[tested[i]] = raw*float64(len(families)) <= bounded.Alpha
		undecided = undecided || raw <= bounded.Alpha && !differ[tested[i]]
	}
	if undecided {
		for i, p := range bounded.AdjustedP(families) {
			differ[tested[i]] = differ[tested[i]] || p[0] <= bounded.Alpha
		}
	}
	return differ
}

// familyOf returns the samples by which two values are compared, and whether a test could tell them apart.
func familyOf(a, b Value) (f stats.Family, testable bool) {
	if a.Estimate > b.Estimate {
		a, b = b, a
	}
	lower := bounded.Uppers(a.Evidence.ForComparison())
	upper := bounded.Lowers(b.Evidence.ForComparison())
	all := slices.Concat(lower, upper)
	if !bounded.Testable(len(lower), len(upper)) || slices.Min(all) == slices.Max(all) || stats.Median(lower) > stats.Median(upper) {
		return stats.Family{}, false
	}
	return stats.Family{N: len(lower), Figures: [][]float64{all}}, true
}
