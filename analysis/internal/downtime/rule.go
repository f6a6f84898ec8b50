package downtime

import (
	"nines/bench"
	"nines/results/measure/outage"
)

// rule returns the rule by which the pauses of a stream of probes are outages.
func (t *trial) rule(c outage.Cadence) outage.Rule {
	if t.Kind().HasFixedMinOutage() {
		return outage.RuleOfWatch(c, t.Facts.MinOutage)
	}
	return t.ruleOfRun(c)
}

func (t *trial) ruleOfRun(c outage.Cadence) outage.Rule {
	rule := outage.RuleOfRun(c)
	rule.Faults = t.faultPeriods()
	rule.MinSilence = min(outage.ShortSilence, t.Facts.Deadline)
	for _, e := range t.Events {
		if e.Kind == bench.EventLeader {
			rule.Elections = outage.Merge(rule.Elections, outage.Outage{From: e.At - e.Within, To: e.At})
		}
	}
	return rule
}

// faultPeriods returns when a fault was active, if the trial knows that.
func (t *trial) faultPeriods() (periods []outage.Outage) {
	if !t.Kind().KnowsFaults() {
		return nil
	}
	for _, f := range t.Spans {
		periods = outage.Merge(periods, outage.Outage{From: f.Begins(), To: f.End})
	}
	return periods
}
