package section

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"nines/analysis/internal/metric"
	"nines/analysis/internal/view"
	"nines/analysis/rounds"
	"nines/analysis/saturation"
	"nines/analysis/scorecard"
)

// A goal is something for which a user may choose a system.
type goal struct {
	name string
	// result is absent for a system that does not compete. An overloaded one competes, and loses.
	result       func(*view.Score) view.Value
	moreIsBetter bool
	// ranking returns the test of a significant difference. Without it, the results must be clearly apart.
	ranking func(rivals []view.Score) (beats func(a, b *view.Score) bool)
	cell    func(*view.Score) Cell // the default shows the result
	// anyReplication lets unreplicated systems compete with replicated ones, whose speed they beat by doing less.
	anyReplication bool
	needsLeader    bool
}

// largestSize is the number of nodes at which the summary compares the capacity.
const largestSize = 9

func goalsOf(c *scorecard.Card, class *view.ScoreFaults) []goal {
	latency := goal{name: "Latency in 3 regions", result: func(s *view.Score) view.Value { return s.RegionP50 }}
	capacity := goal{name: fmt.Sprintf("Requests/s on %d nodes", largestSize), moreIsBetter: true,
		result: func(s *view.Score) view.Value { return s.Size(largestSize).Capacity },
		ranking: func([]view.Score) func(a, b *view.Score) bool {
			return func(a, b *view.Score) bool { return a.Size(largestSize).AlwaysAbove(b.Size(largestSize)) }
		}}
	if class.Commit {
		commits := goal{name: "Commits/s, few accounts", moreIsBetter: true,
			result: func(s *view.Score) view.Value { return s.Contention.FewAccounts }}
		return []goal{failoverGoal(), latency, commits, capacity, throughputGoal(c)}
	}
	return []goal{
		yearGoal(),
		failoverGoal(),
		{name: "Follower crash, hot key", result: func(s *view.Score) view.Value { return s.Contention.FollowerCrash }},
		{name: fmt.Sprintf("Sum of all %d faults", len(class.Rows)), needsLeader: true, result: (*view.Score).TotalOutage},
		latency,
		{name: "p99 at 10% conflicts", result: func(s *view.Score) view.Value { return s.Contention.SomeP99 }},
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
			return view.Exact(metric.Plain, float64(s.Steps.Year.Expected.Value))
		},
		cell: yearCell,
		ranking: func(rivals []view.Score) func(a, b *view.Score) bool {
			less := rankYears(projectionsOf(rivals))
			return func(a, b *view.Score) bool { return less(a.Steps.Year, b.Steps.Year) }
		},
	}
}

// yearCell is [expectedYearCell] without the interval.
func yearCell(s *view.Score) Cell {
	if s.Steps.Year == nil {
		return absent(metric.NotMeasured)
	}
	e := s.Steps.Year.Expected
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
			if c.Lost.Estimate > 0 {
				return view.Absent(metric.NotApplicable)
			}
			return c.Outage
		},
		ranking: func([]view.Score) func(a, b *view.Score) bool {
			return func(a, b *view.Score) bool {
				isA := func(column int) bool { return b.Faults.Columns[column].Name == a.Name }
				return slices.ContainsFunc(b.CellUnder(scorecard.Crash).WorseThan, isA)
			}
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
		name:         "Requests/s, one machine",
		moreIsBetter: true,
		result: func(s *view.Score) view.Value {
			if y := inRounds(s); y.Throughput > 0 && !s.Facts().Implementation.OwnFiles { // own files pay for real fsyncs
				v := view.Exact(metric.PerSecond, y.Throughput)
				v.Value = v.CensoredIf(lacksSessions(s.Steps.Found.Closed))
				return v
			}
			return view.Absent(metric.NotMeasured)
		},
		ranking: func([]view.Score) func(a, b *view.Score) bool {
			return func(a, b *view.Score) bool { return slices.Contains(inRounds(b).SlowerThan, a.Name) }
		},
	}
}

// lacksSessions reports whether more sessions might raise the throughput of a closed loop: it still followed them at
// the largest number, or the search had time for only one number.
func lacksSessions(closed []saturation.Closed) bool {
	if len(closed) < 2 {
		return true
	}
	fewer, most := closed[len(closed)-2], closed[len(closed)-1]
	return most.Throughput/fewer.Throughput > max(1.5, float64(most.Sessions)/float64(fewer.Sessions)/2)
}

// hiddenByBound reports whether a bound leaves open if a is better than b. The winner's worst possible value must beat
// the rival's best possible one, so the result that has to be the smaller one must not be a lower bound.
func (g goal) hiddenByBound(a, b *view.Score) bool {
	if g.moreIsBetter {
		return g.result(b).Censored
	}
	return g.result(a).Censored
}

func (g goal) clearlyBeats(a, b *view.Score) bool {
	x, y := g.result(a), g.result(b)
	switch {
	case !y.Present(): // it is overloaded
		return x.Present()
	case g.moreIsBetter:
		return view.ClearlyBelow(y, x)
	}
	return view.ClearlyBelow(x, y)
}

// beatsAmong returns the test of whether one of the rivals is better than another.
func (g goal) beatsAmong(rivals []view.Score) func(a, b *view.Score) bool {
	differs := g.clearlyBeats
	if g.ranking != nil {
		differs = g.ranking(rivals)
	}
	return func(a, b *view.Score) bool { return differs(a, b) && !g.hiddenByBound(a, b) }
}

// winners returns the fewest of the sorted rivals that each beat all the others. Without such a split, all are chosen.
func (g goal) winners(rivals []view.Score) (chosen, others []view.Score) {
	beats := g.beatsAmong(rivals)
	for n := 1; n < len(rivals); n++ {
		tiesWithAnother := func(a view.Score) bool {
			return slices.ContainsFunc(rivals[n:], func(b view.Score) bool { return !beats(&a, &b) })
		}
		if !slices.ContainsFunc(rivals[:n], tiesWithAnother) {
			return rivals[:n], rivals[n:]
		}
	}
	return rivals, nil
}

// eligible returns the systems of a class to which the goal applies.
func (g goal) eligible(class []view.Score) []view.Score {
	someReplicated := slices.ContainsFunc(class, func(s view.Score) bool { return s.Replicated() })
	return slices.DeleteFunc(slices.Clone(class), func(s view.Score) bool {
		doesLess := someReplicated && !s.Replicated() && !g.anyReplication
		return doesLess || g.needsLeader && s.CellUnder(scorecard.Crash).NoLeader
	})
}

// rivalsIn returns those of the systems that can be chosen and have a valid result, from the best result to the worst.
func (g goal) rivalsIn(eligible []view.Score) []view.Score {
	rivals := slices.DeleteFunc(slices.Clone(eligible), func(s view.Score) bool {
		v := g.result(&s)
		measured := v.Present() && v.Validity.Status == view.Valid || v.Missing == metric.Overloaded
		return !measured || !s.Choosable()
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
	v.Resolution = 0                                           // the table from which it comes states the accuracy
	return Cell{Value: &v, NoUnit: v.Unit == metric.PerSecond} // the name of the goal has that unit
}
