package view

import (
	"cmp"
	"slices"

	"nines/analysis"
	"nines/analysis/internal/metric"
	"nines/analysis/scorecard"
)

// ScoreFaults is a scorecard's table of faults for one class of systems. Classes differ in their faults and deadlines.
type ScoreFaults struct {
	scorecard.Class
	*FaultTable
	Dirs map[*analysis.Summary]StepDir // where each trial is
}

// A StepDir names a results directory within a scorecard.
type StepDir struct{ System, Step string }

func classOf(r *scorecard.Row, trial *analysis.Summary) scorecard.Class {
	return scorecard.Class{Commit: r.Commit, InProcess: trial.Facts.Host == "inproc"}
}

// tabulateFaults sets the Faults of the scores.
func tabulateFaults(c *scorecard.Card, scores []Score) {
	classes := map[scorecard.Class][]*scorecard.Row{}
	identities := map[*scorecard.Row]Identity{}
	for i := range c.Rows {
		identities[&c.Rows[i]] = scores[i].Identity
		if r := &c.Rows[i]; len(r.Steps.Faults.Trials) > 0 {
			class := classOf(r, &r.Steps.Faults.Trials[0])
			class.RealTime = leftVirtualTime(&r.Steps.Faults.Trials[0].Facts)
			classes[class] = append(classes[class], r)
		}
	}
	for class, rows := range classes {
		slices.SortStableFunc(rows, func(a, b *scorecard.Row) int { return identities[a].CompareOrigin(identities[b]) })
		t := newScoreFaults(class, rows, identities)
		for i := range scores {
			if slices.Contains(rows, &c.Rows[i]) {
				scores[i].Faults = t
			}
		}
	}
}

func newScoreFaults(class scorecard.Class, systems []*scorecard.Row, identities map[*scorecard.Row]Identity) *ScoreFaults {
	t := &ScoreFaults{Class: class, Dirs: map[*analysis.Summary]StepDir{}}
	var columns []FaultColumn
	for _, r := range systems {
		column := FaultColumn{Name: r.System, Identity: identities[r]}
		for _, step := range []string{scorecard.FaultStep, scorecard.ThrottleStep, scorecard.MoreFaultsStep} {
			for _, trial := range systemOf(r.Steps.ByName()[step].Trials).Trials {
				column.Trials = append(column.Trials, trial)
				t.Dirs[trial] = StepDir{r.System, step}
			}
		}
		columns = append(columns, column)
	}
	t.FaultTable = NewFaultTable(columns)
	t.markMismatches(scorecard.Mismatches())
	for _, row := range t.Rows {
		step := scorecard.FaultStep
		for _, c := range row.Cells {
			step = cmp.Or(t.Dirs[c.Trial].Step, step)
		}
		for i, r := range systems {
			if cell := &row.Cells[i]; cell.Trial == nil && !r.Plans(step) {
				cell.Outage = Absent(metric.NotApplicable)
				cell.Good = cell.Outage
				cell.Unsupported = "the system or its settings do not support this fault"
			}
		}
	}
	return t
}

// FaultTables returns the distinct tables of the scores.
func FaultTables(scores []Score) (all []*ScoreFaults) {
	for i := range scores {
		if t := scores[i].Faults; t != nil && !slices.Contains(all, t) {
			all = append(all, t)
		}
	}
	return all
}

// FaultCells returns the system's cell in each row of its table.
func (s *Score) FaultCells() (cells []FaultCell) {
	if s.Faults == nil {
		return nil
	}
	column := slices.IndexFunc(s.Faults.Columns, func(c FaultColumn) bool { return c.Name == s.Name })
	for _, row := range s.Faults.Rows {
		cells = append(cells, row.Cells[column])
	}
	return cells
}

// Outages returns the values of those of its cells whose fault was injected.
func (s *Score) Outages() (all []Value) {
	for _, c := range s.FaultCells() {
		if c.Unsupported == "" && len(c.Trials) > 0 {
			all = append(all, c.Outage)
		}
	}
	return all
}

// CellUnder returns the system's cell in the row of a fault. Its outage is a lower bound if the healing ended it.
func (s *Score) CellUnder(fault string) FaultCell {
	for row, c := range s.FaultCells() {
		if s.Faults.Rows[row].Fault.Spec == fault {
			c.Outage.Value = c.Outage.CensoredIf(c.Injections > 0 && c.neverGood())
			return c
		}
	}
	return FaultCell{Outage: Absent(metric.NotMeasured)}
}

// TotalOutage adds up the system's column in the table of faults. The ends of its interval are the sums of those of the
// cells, which makes it wider than a confidence interval. It is absent unless every cell can be ranked. It is the sum for
// faults of the scheduled lengths, so an outage that the healing ended does not make it a bound: few systems recover from all.
func (s *Score) TotalOutage() Value {
	total := Exact(metric.Milliseconds, 0)
	total.Lo, total.Hi = 0, 0
	for _, c := range s.FaultCells() {
		v := c.scheduled
		unranked := c.NoLeader || c.Status() != Valid || c.Lost.Estimate > 0
		if unranked || !v.Present() || !v.HasInterval() {
			return Absent(metric.NotApplicable)
		}
		total.Value = total.Map(func(sum float64) float64 { return sum + v.Estimate }).CensoredIf(v.Censored)
		total.Lo += v.Lo
		total.Hi += v.Hi
	}
	return total
}
