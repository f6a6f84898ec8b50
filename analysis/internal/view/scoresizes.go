package view

import (
	"slices"
	"time"

	"nines/analysis"
	"nines/analysis/internal/metric"
	"nines/analysis/scorecard"
	"nines/results"
)

// A ScoreSize is a system on some number of nodes, whose CPU time is modeled.
type ScoreSize struct {
	Nodes    int
	Capacity Value // the closed-loop throughput; a lower bound unless it saturated a node
	Busiest  Value // the utilization of the busiest node, at a rate that all systems get

	// Varied is the capacity with each modeled cost halved, and doubled.
	Varied []Value
	// Unmetered means that the nodes reported no commands, so they paid less than those of other systems.
	Unmetered bool
}

// sizesOf returns the sizes in ascending order.
func sizesOf(r *scorecard.Row) (all []ScoreSize) {
	var sizes []int
	for _, t := range slices.Concat(r.Steps.NodeLoad.Trials, r.Steps.Capacity.Trials) {
		sizes = append(sizes, len(t.Facts.Nodes))
	}
	slices.Sort(sizes)
	for _, nodes := range slices.Compact(sizes) {
		otherSize := func(t analysis.Summary) bool { return len(t.Facts.Nodes) != nodes }
		closed := systemOf(slices.DeleteFunc(slices.Clone(r.Steps.Capacity.Trials), otherSize))
		fixed := systemOf(slices.DeleteFunc(slices.Clone(r.Steps.NodeLoad.Trials), otherSize))
		size := ScoreSize{Nodes: nodes, Capacity: closed.scored(metric.Throughput), Busiest: fixed.scored(metric.ModeledUtilization)}
		if size.Capacity.Present() {
			size.addModel(closed.Trials[0])
		}
		if slices.ContainsFunc(fixed.Trials, scorecard.FellBehind) { // its nodes did less work than those of the other systems
			size.Busiest = Absent(metric.Overloaded)
			if size.Capacity.Estimate > fixed.Facts().Rate { // only clients that wait for it get that much
				size.Capacity = size.Busiest
			}
		}
		all = append(all, size)
	}
	return all
}

// addModel adds what the modeled work of the nodes says about the capacity that a trial measured.
func (s *ScoreSize) addModel(t *analysis.Summary) {
	s.Capacity.Value = s.Capacity.CensoredIf(!scorecard.Saturated(t))
	m := t.Facts.CPUModel
	s.Unmetered = m == nil || !slices.ContainsFunc(m.Nodes, func(n results.NodeCPU) bool { return n.Work.Commands > 0 })
	if m == nil {
		return
	}
	for i := range m.All() {
		for _, factor := range []float64{0.5, 2} {
			costs := m.CPUCosts
			cost := costs.All()[i].Time
			*cost = time.Duration(float64(*cost) * factor)
			// The same work for each request saturates the busiest node sooner or later. Cheaper work raises no lower bound.
			gain := m.Bottleneck(m.CPUCosts) / m.Bottleneck(costs)
			if s.Capacity.Censored {
				gain = min(1, 1/m.Bottleneck(costs))
			}
			v := Exact(metric.PerSecond, s.Capacity.Estimate*gain)
			v.Value = v.CensoredIf(s.Capacity.Censored)
			s.Varied = append(s.Varied, v)
		}
	}
}

// AlwaysAbove reports whether the capacity is clearly above the other one even if any modeled cost is halved or doubled.
func (s ScoreSize) AlwaysAbove(other ScoreSize) bool {
	if s.Unmetered || !s.Capacity.Present() {
		return false
	}
	if !other.Capacity.Present() { // it is overloaded
		return true
	}
	return ClearlyBelow(other.Capacity, s.Capacity) && slices.EqualFunc(other.Varied, s.Varied, ClearlyBelow)
}

// Size returns the results on that many nodes.
func (s *Score) Size(nodes int) ScoreSize {
	if i := slices.IndexFunc(s.Sizes, func(size ScoreSize) bool { return size.Nodes == nodes }); i >= 0 {
		return s.Sizes[i]
	}
	return ScoreSize{Nodes: nodes, Capacity: Absent(metric.NotApplicable), Busiest: Absent(metric.NotApplicable)}
}
