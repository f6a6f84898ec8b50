package view

import (
	"slices"

	"nines/analysis"
	"nines/analysis/internal/metric"
	"nines/analysis/scorecard"
)

// A ScoreSize is a system on some number of nodes, whose CPU time is modeled.
type ScoreSize struct {
	Nodes    int
	Capacity Value // the closed-loop throughput; a lower bound unless it kept some node busy
	Busiest  Value // the utilization of the busiest node, at a rate that all systems get
}

// saturated is the utilization from which further clients would not raise the throughput.
const saturated = 0.95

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
		size.Capacity.Value = size.Capacity.CensoredIf(closed.scored(metric.ModeledUtilization).Estimate < saturated)
		if slices.ContainsFunc(fixed.Trials, fellBehind) { // its nodes did less work than those of the other systems
			size.Busiest = Absent(metric.Overloaded)
			if size.Capacity.Estimate > fixed.Facts().Rate { // only clients that wait for it get that much
				size.Capacity = size.Busiest
			}
		}
		all = append(all, size)
	}
	return all
}

func fellBehind(t *analysis.Summary) bool { return t.Throughput < (1-Margin)*t.Facts.Rate }

// Size returns the results on that many nodes.
func (s *Score) Size(nodes int) ScoreSize {
	if i := slices.IndexFunc(s.Sizes, func(size ScoreSize) bool { return size.Nodes == nodes }); i >= 0 {
		return s.Sizes[i]
	}
	return ScoreSize{Nodes: nodes, Capacity: Absent(metric.NotApplicable), Busiest: Absent(metric.NotApplicable)}
}
