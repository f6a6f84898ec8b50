package view

import (
	"slices"

	"nines/analysis"
	"nines/analysis/internal/metric"
	"nines/analysis/rounds"
	"nines/analysis/scorecard"
	"nines/results"
)

// Rounds compares the throughput of systems with the same settings, repeat by repeat. It returns nil unless
// the repeats are interleaved rounds: closed loops of one run in real time, without faults, that had the machine to themselves.
func (r *Run) Rounds(systems []*System) *rounds.Comparison {
	unsuited := func(f *results.Facts) bool { return f.Arrivals != "closed" || f.Virtual || f.Shared != nil }
	if len(systems) < 2 || systems[0].Peers() != "" || r.Purpose != Measurement || len(r.Faults) > 0 || r.Any(unsuited) {
		return nil
	}
	var all []rounds.Series
	for _, s := range systems {
		all = append(all, rounds.Series{Name: s.Name, Trials: s.Trials, Violated: s.Verdict() == analysis.VerdictIllegal})
	}
	if c := rounds.Compare(all); c.Rounds >= rounds.Fewest {
		return c
	}
	return nil
}

// winnersOfRounds returns the systems than which all their competitors were slower in interleaved rounds.
func (r *Run) winnersOfRounds() (winners []Winner) {
	for _, group := range r.Comparable() {
		c := r.Rounds(group)
		if c == nil {
			continue
		}
		field := competing(group)
		for _, s := range field {
			unbeaten := func(other *System) bool {
				return other != s && !slices.Contains(c.Systems[slices.Index(group, other)].SlowerThan, s.Name)
			}
			if v := s.Value(metric.Throughput.Metric()); !v.Against && !slices.ContainsFunc(field, unbeaten) {
				winners = append(winners, Winner{System: s, Metric: metric.Throughput, Value: v})
			}
		}
	}
	return winners
}

// Comparisons returns the results of a scorecard's rounds, one for each class of systems.
func Comparisons(c *scorecard.Card) (all []*rounds.Comparison) {
	var classes []scorecard.Class
	trials := map[scorecard.Class][]analysis.Summary{}
	for i := range c.Rows {
		search := c.Rows[i].Steps.Search.Trials
		if len(search) == 0 {
			continue
		}
		class := classOf(&c.Rows[i], &search[0])
		class.OwnFiles = search[0].Facts.Implementation.OwnFiles // their fsyncs are real, and those of the others simulated
		if trials[class] == nil {
			classes = append(classes, class)
		}
		trials[class] = append(trials[class], search...)
	}
	for _, class := range classes {
		if found := rounds.OfSearch(trials[class]); found != nil {
			all = append(all, found)
		}
	}
	return all
}
