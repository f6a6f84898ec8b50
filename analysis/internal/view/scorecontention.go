package view

import (
	"slices"

	"nines/analysis"
	"nines/analysis/internal/metric"
	"nines/analysis/internal/validity"
	"nines/analysis/scorecard"
)

// ScoreContention is a system's results when its requests conflict. A consensus protocol has the times, and a commit
// protocol the commits per second.
type ScoreContention struct {
	P50, P99             Value // on a hot key
	Crash, FollowerCrash Value // write downtime on a hot key
	HotKey, FewAccounts  Value
}

func contentionOf(r *scorecard.Row) ScoreContention {
	none := Absent(metric.NotApplicable)
	if r.Commit {
		return ScoreContention{
			P50: none, P99: none, Crash: none, FollowerCrash: none,
			HotKey:      stepValue(r, scorecard.HotKeyStep, metric.Throughput),
			FewAccounts: stepValue(r, scorecard.FewAccountsStep, metric.Throughput),
		}
	}
	return ScoreContention{
		P50:           stepValue(r, scorecard.HotKeyStep, metric.ResponseP50),
		P99:           stepValue(r, scorecard.HotKeyStep, metric.ResponseP99),
		Crash:         hotKeyDowntime(r, scorecard.Crash),
		FollowerCrash: hotKeyDowntime(r, scorecard.FollowerCrash),
		HotKey:        none, FewAccounts: none,
	}
}

// hotKeyDowntime has no value for a system that does not sustain the load even before the first fault.
func hotKeyDowntime(r *scorecard.Row, fault string) Value {
	if !r.Plans(scorecard.HotKeyFaultsStep) {
		return Absent(metric.NotApplicable)
	}
	s := systemOf(r.Steps.HotKeyFaults.Trials)
	if slices.ContainsFunc(s.Trials, hadUnhealthyBaseline) {
		return Absent(metric.Overloaded)
	}
	return s.scoredUnder(fault, censoredIf(metric.WriteDowntime, endedByHealing))
}

func hadUnhealthyBaseline(t *analysis.Summary) bool {
	return slices.ContainsFunc(t.Gates, func(g analysis.Gate) bool { return g.Name == validity.GateBaseline && !g.Pass })
}

func (c ScoreContention) values() []Value {
	return []Value{c.P50, c.P99, c.Crash, c.FollowerCrash, c.HotKey, c.FewAccounts}
}
