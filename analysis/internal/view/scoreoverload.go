package view

import (
	"nines/analysis"
	"nines/analysis/internal/metric"
	"nines/analysis/scorecard"
)

// A ScoreOverload is a step whose ordinary load a system did not carry.
type ScoreOverload struct {
	Step  string
	Trial *analysis.Summary
	Good  float64 // the fraction of the requests that succeeded within the deadline
}

// overloadOf looks at the steps with a low rate, no faults and hardly any conflicts. The faults have a still lower rate,
// so their results would hide that a system falls behind, or is late, in these.
func overloadOf(r *scorecard.Row) *ScoreOverload {
	for _, step := range []string{scorecard.CostStep, scorecard.ReadStep, scorecard.RegionStep, scorecard.RegionReadStep, scorecard.ProposerStep} {
		s := systemOf(r.Steps.ByName()[step].Trials)
		good := s.scored(metric.SuccessRatio)
		if good.Validity.Status == Valid && (s.overloaded() || good.Estimate < 1-scorecard.Margin) {
			return &ScoreOverload{Step: step, Trial: s.Trials[0], Good: good.Estimate}
		}
	}
	return nil
}
