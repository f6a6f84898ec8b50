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
	SomeP50, SomeP99     Value // when 10% of the writes go to one key
	P50, P99             Value // on a hot key
	Crash, FollowerCrash Value // write downtime on a hot key
	HotKey, FewAccounts  Value
}

func contentionOf(r *scorecard.Row) ScoreContention {
	none := Absent(metric.NotApplicable)
	if r.Commit {
		return ScoreContention{
			SomeP50: none, SomeP99: none, P50: none, P99: none, Crash: none, FollowerCrash: none,
			HotKey:      commitsIn(r, scorecard.HotKeyStep),
			FewAccounts: commitsIn(r, scorecard.FewAccountsStep),
		}
	}
	return ScoreContention{
		SomeP50:       stepValue(r, scorecard.ConflictStep, metric.ResponseP50),
		SomeP99:       stepValue(r, scorecard.ConflictStep, metric.ResponseP99),
		P50:           stepValue(r, scorecard.HotKeyStep, metric.ResponseP50),
		P99:           stepValue(r, scorecard.HotKeyStep, metric.ResponseP99),
		Crash:         hotKeyDowntime(r, scorecard.Crash),
		FollowerCrash: hotKeyDowntime(r, scorecard.FollowerCrash),
		HotKey:        none, FewAccounts: none,
	}
}

// commitsIn returns the throughput of a step at a fixed rate. It is a lower bound if the system kept up with that rate.
func commitsIn(r *scorecard.Row, step string) Value {
	v := stepValue(r, step, metric.Throughput)
	v.Value = v.CensoredIf(v.Present() && !slices.ContainsFunc(systemOf(r.Steps.ByName()[step].Trials).Trials, scorecard.FellBehind))
	return v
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
	return []Value{c.SomeP50, c.SomeP99, c.P50, c.P99, c.Crash, c.FollowerCrash, c.HotKey, c.FewAccounts}
}
