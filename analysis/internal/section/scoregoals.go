package section

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"nines/analysis"
	"nines/analysis/internal/metric"
	"nines/analysis/internal/view"
	"nines/internal/comparison/rounds"
	"nines/internal/comparison/scorecard"
)

// A goal is something for which a user may choose a system.
type goal struct {
	name string
	// result is absent for a system that does not compete. An overloaded one competes, and loses.
	result       func(*view.Score) view.Value
	moreIsBetter bool
	// best returns the names of the winners. The default is those whose result no other is clearly better than.
	best func(rivals []view.Score) []string
	cell func(*view.Score) Cell // the default shows the result
	// anyReplication lets unreplicated systems compete with replicated ones, whose speed they beat by doing less.
	anyReplication bool
	needsLeader    bool // its result is absent for a system without one
}

// largestSize is the number of nodes at which the summary compares the capacity.
const largestSize = 9

func goalsOf(c *scorecard.Card, class *view.ScoreFaults) []goal {
	latency := goal{name: "Latency in 3 regions", result: func(s *view.Score) view.Value { return s.RegionP50 }}
	capacity := goal{name: fmt.Sprintf("Capacity of %d nodes", largestSize), moreIsBetter: true,
		result: func(s *view.Score) view.Value { return s.Size(largestSize).Capacity }}
	if class.Commit {
		commits := goal{name: "Commits on few accounts", moreIsBetter: true,
			result: func(s *view.Score) view.Value { return s.Contention.FewAccounts }}
		return []goal{failoverGoal(), latency, commits, capacity, throughputGoal(c)}
	}
	return []goal{
		yearGoal(),
		failoverGoal(),
		{name: "Follower crash, hot key", result: func(s *view.Score) view.Value { return s.Contention.FollowerCrash }},
		{name: fmt.Sprintf("Sum of all %d faults", len(class.Rows)), needsLeader: true, result: (*view.Score).TotalOutage},
		latency,
		{name: "Latency on a hot key", result: func(s *view.Score) view.Value { return s.Contention.P50 }},
		capacity,
		throughputGoal(c),
	}
}

func yearGoal() goal {
	return goal{
		name:           "Downtime, no conflicts",
		anyReplication: true,
		result: func(s *view.Score) view.Value {
			if s.Steps.Year == nil {
				return view.Absent(metric.NotMeasured)
			}
			return view.Exact(metric.Plain, float64(s.Steps.Year.Expectation().Value))
		},
		cell: yearCell,
		best: func(rivals []view.Score) []string {
			less := rankYears(projectionsOf(rivals))
			return unbeaten(rivals, func(a, b *view.Score) bool { return less(a.Steps.Year, b.Steps.Year) })
		},
	}
}

// yearCell is [expectedYearCell] without the interval.
func yearCell(s *view.Score) Cell {
	if s.Steps.Year == nil {
		return absent(metric.NotMeasured)
	}
	e := s.Steps.Year.Expectation()
	return text(estimateText(e.Value, e.Extrapolated))
}

// failoverGoal follows the ranking in the table of faults.
func failoverGoal() goal {
	return goal{
		name:           "Failover after a crash",
		anyReplication: true,
		needsLeader:    true,
		result: func(s *view.Score) view.Value {
			c := s.CellUnder(scorecard.Crash)
			if c.NoLeader || c.Lost.Estimate > 0 {
				return view.Absent(metric.NotApplicable)
			}
			return c.Outage
		},
		best: func(rivals []view.Score) []string {
			return unbeaten(rivals, func(a, b *view.Score) bool {
				isA := func(column int) bool { return b.Faults.Columns[column].Name == a.Name }
				return slices.ContainsFunc(b.CellUnder(scorecard.Crash).WorseThan, isA)
			})
		},
	}
}

// throughputGoal follows the ranking of the interleaved rounds.
func throughputGoal(c *scorecard.Card) goal {
	inRounds := func(s *view.Score) (y rounds.System) {
		for _, compared := range c.Comparisons {
			if i := slices.IndexFunc(compared.Systems, func(y rounds.System) bool { return y.Name == s.Name }); i >= 0 {
				return compared.Systems[i]
			}
		}
		return y
	}
	return goal{
		name:         "Measured throughput",
		moreIsBetter: true,
		result: func(s *view.Score) view.Value {
			if y := inRounds(s); y.Throughput > 0 && !s.Facts().Implementation.OwnFiles { // own files pay for real fsyncs
				return view.Exact(metric.PerSecond, y.Throughput)
			}
			return view.Absent(metric.NotMeasured)
		},
		best: func(rivals []view.Score) []string {
			var systems []rounds.System
			for i := range rivals {
				systems = append(systems, inRounds(&rivals[i]))
			}
			return fastestSystems(systems)
		},
	}
}

// fastestSystems returns those of the systems that none of them beats, and those that tie with all such systems.
func fastestSystems(systems []rounds.System) (fastest []string) {
	competes := func(name string) bool {
		return slices.ContainsFunc(systems, func(y rounds.System) bool { return y.Name == name })
	}
	var unbeaten []string
	for _, y := range systems {
		beatsOne := slices.ContainsFunc(systems, func(o rounds.System) bool { return slices.Contains(o.SlowerThan, y.Name) })
		ranked := beatsOne || slices.ContainsFunc(y.TiesWith, competes)
		if ranked && !slices.ContainsFunc(y.SlowerThan, competes) {
			unbeaten = append(unbeaten, y.Name)
		}
	}
	for _, y := range systems {
		noTie := func(name string) bool { return !slices.Contains(y.TiesWith, name) }
		tiesWithAll := len(unbeaten) > 0 && !slices.ContainsFunc(unbeaten, noTie)
		if tiesWithAll || slices.Contains(unbeaten, y.Name) {
			fastest = append(fastest, y.Name)
		}
	}
	return fastest
}

func unbeaten(rivals []view.Score, beats func(a, b *view.Score) bool) (names []string) {
	for i := range rivals {
		if !slices.ContainsFunc(rivals, func(other view.Score) bool { return beats(&other, &rivals[i]) }) {
			names = append(names, rivals[i].Name)
		}
	}
	return names
}

func (g goal) winners(rivals []view.Score) []string {
	if g.best != nil {
		return g.best(rivals)
	}
	return unbeaten(rivals, func(a, b *view.Score) bool {
		x, y := g.result(a), g.result(b)
		switch {
		case y.Missing == metric.Overloaded && !y.Present():
			return x.Present()
		case g.moreIsBetter:
			y.Censored = false // it reached no more with the clients that all systems had
			return view.ClearlyBelow(y, x)
		}
		return view.ClearlyBelow(x, y)
	})
}

// rivalsIn returns the systems that compete for the goal, from the best result to the worst.
func (g goal) rivalsIn(class []view.Score) []view.Score {
	someReplicated := slices.ContainsFunc(class, func(s view.Score) bool { return s.Replicated() })
	rivals := slices.DeleteFunc(slices.Clone(class), func(s view.Score) bool {
		v := g.result(&s)
		measured := v.Present() && v.Validity.Status == view.Valid || v.Missing == metric.Overloaded
		doesLess := someReplicated && !s.Replicated() && !g.anyReplication
		return !measured || doesLess || s.Verdict != analysis.VerdictOK
	})
	rank := func(s *view.Score) float64 {
		switch v := g.result(s); {
		case !v.Present():
			return math.Inf(1)
		case g.moreIsBetter:
			return -v.Estimate
		default:
			return v.Estimate
		}
	}
	slices.SortStableFunc(rivals, func(a, b view.Score) int { return cmp.Compare(rank(&a), rank(&b)) })
	return rivals
}

func (g goal) cellOf(s *view.Score) Cell {
	if g.cell != nil {
		return g.cell(s)
	}
	v := g.result(s)
	v.Resolution = 0 // the table from which it comes states the accuracy
	return value(v)
}
