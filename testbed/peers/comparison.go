package main

import (
	"fmt"
	"runtime"
	"slices"

	"nines/analysis/stats"
)

// A comparison runs the same benchmark on several implementations in alternation, so that a change in
// machine speed affects all of them.
type comparison struct {
	metrics      []metric
	ours, theirs []candidate
}

// A metric is a quantity on which implementations are compared, such as throughput.
type metric struct {
	what          string // the quantity's name and unit
	lowerIsBetter bool
}

// A candidate runs the benchmark once, and returns a value for each metric.
type candidate struct {
	name string
	work func() ([]float64, error)
}

// A row compares two candidates on one metric.
type row struct {
	what         string
	ours, theirs side
	ratio        [3]float64 // factor by which ours is better: minimum, median and maximum over the rounds
	rounds       int
}

type side struct {
	name   string
	median float64
}

// run runs every candidate once per round.
func (c *comparison) run(rounds int) ([]row, error) {
	all := slices.Concat(c.ours, c.theirs)
	values := make([][][]float64, len(all)) // by candidate, metric and round
	for i := range all {
		values[i] = make([][]float64, len(c.metrics))
	}
	for range rounds {
		for i, e := range all {
			runtime.GC() // do not charge this candidate for the previous one's garbage
			got, err := e.work()
			if err != nil {
				return nil, fmt.Errorf("%s: %w", e.name, err)
			}
			for k, v := range got {
				values[i][k] = append(values[i][k], v)
			}
		}
	}
	var rows []row
	for k, f := range c.metrics {
		for j, their := range c.theirs {
			for i, our := range c.ours {
				rows = append(rows, f.row(our.name, values[i][k], their.name, values[len(c.ours)+j][k]))
			}
		}
	}
	return rows, nil
}

// row compares the values of two candidates round by round.
func (f metric) row(our string, ours []float64, their string, theirs []float64) row {
	ratios := make([]float64, len(ours))
	for i := range ours {
		ratios[i] = ours[i] / theirs[i]
		if f.lowerIsBetter {
			ratios[i] = theirs[i] / ours[i]
		}
	}
	return row{
		what: f.what,
		ours: side{our, stats.Median(ours)}, theirs: side{their, stats.Median(theirs)},
		ratio:  [3]float64{slices.Min(ratios), stats.Median(ratios), slices.Max(ratios)},
		rounds: len(ours),
	}
}
