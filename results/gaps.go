package results

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"nines/internal/humanize"
)

// A Gap is a trial that a run should have results of, and does not.
type Gap struct {
	Trial  string
	Damage string // what is wrong with its files, or "" if it never finished
}

// SetGaps sets [Manifest].Gaps, without storing them.
func (r *Run) SetGaps(gaps []Gap) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.manifest.Gaps = gaps
}

// Incomplete says why the results cover only a part of the run: they are one slice of it, they were merged without some
// slices, or they have gaps. Otherwise it returns "".
func (m *Manifest) Incomplete() string {
	lacks := append(m.missingSlices(), m.describeGaps()...)
	if !m.Slice.IsZero() {
		only := fmt.Sprintf("this is only slice %s of a run: nines merge combines the slices, and evaluates thresholds and claims", m.Slice)
		return strings.Join(append(lacks, only), "; ")
	}
	if lacks == nil {
		return ""
	}
	return "these results cover only a part of the run: " + strings.Join(lacks, "; ")
}

// Damage returns an error if a gap is a trial that had finished, and so may have had a failure.
func (m *Manifest) Damage() error {
	if slices.ContainsFunc(m.Gaps, func(g Gap) bool { return g.Damage != "" }) {
		return errors.New(m.DescribeGaps())
	}
	return nil
}

// DescribeGaps names the gaps, or returns "" if there are none.
func (m *Manifest) DescribeGaps() string { return strings.Join(m.describeGaps(), "; ") }

func (m *Manifest) describeGaps() (clauses []string) {
	const named = 5 // more would push the results off the screen
	var unfinished, damaged []string
	for _, g := range m.Gaps {
		if g.Damage == "" {
			unfinished = append(unfinished, g.Trial)
		} else if damaged = append(damaged, g.Trial); len(damaged) <= named {
			clauses = append(clauses, fmt.Sprintf("trial %s is left out (%s)", g.Trial, g.Damage))
		}
	}
	if len(damaged) > named {
		clauses = append(clauses, fmt.Sprintf("in all, %d of the %d trials have missing or damaged files", len(damaged), len(m.Trials)))
	}
	switch n := len(unfinished); {
	case n > named:
		clauses = append(clauses, fmt.Sprintf("%d of the %d trials did not finish, beginning with %s", n, len(m.Trials), unfinished[0]))
	case n > 1:
		clauses = append(clauses, "trials "+humanize.All(unfinished)+" did not finish")
	case n == 1:
		clauses = append(clauses, "trial "+unfinished[0]+" did not finish")
	}
	return clauses
}
