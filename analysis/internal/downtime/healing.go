package downtime

import (
	"slices"

	"nines/analysis/internal/number"
	"nines/analysis/internal/record"
	"nines/bench"
	"nines/results/measure/faultexpr"
	"nines/results/measure/faultrecord"
	"nines/results/measure/nodestate"
	"nines/results/measure/quorum"
)

// persists reports whether a fault stays in effect until it is healed. If it does not, the time of its healing says
// nothing about the end of an outage.
func (t *trial) persists(f record.Span) bool {
	calls := faultexpr.Calls(faultexpr.Parse(f.Fault))
	lasts := func(p bench.FaultPart) bool {
		harms := p.Effect != bench.EffectUnknown && p.Effect != bench.EffectUnharmed || p.ContenderEffect != ""
		isUndone := func(c faultexpr.Call) bool { return c.Kind == p.Kind && !c.EndsByItself() }
		return harms && p.To >= f.HealFrom && (!bench.FaultSignatureOf(p.Kind).EndsByItself || slices.ContainsFunc(calls, isUndone))
	}
	return t.Kind().KnowsFaults() && !t.isInstant(f) && (len(f.Sides) > 0 || slices.ContainsFunc(faultrecord.Parts(&f.Interval), lasts))
}

// plansOutage reports whether an outage until healing is what the scenario asks for: the fault has a fixed duration,
// and no system could serve at its end. The nodes that all faults leave must lack both the system's quorum and a
// majority, so that a system gains nothing from a stricter quorum. With hold, the scenario waits for a recovery.
func (t *trial) plansOutage(f record.Span, faults *nodestate.Timeline) bool {
	left := nodestate.RemainderIn(&t.Facts, &f.Interval, faults.At(f.HealFrom-1))
	return f.Held == 0 && left.LosesQuorum(record.QuorumOf(&t.Facts)) && left.LosesQuorum(quorum.Majority())
}

// LastedUntil reports whether an outage that began before an episode's end lasted until its fault was healed, or until
// at most margin before. An outage that the healing caused may appear to start up to slack too early.
func (e *Episode) LastedUntil(healed number.MS, list []Outage, slack, margin number.MS) bool {
	slack = min(slack, (healed-e.Start)/2)
	return slices.ContainsFunc(list, func(o Outage) bool {
		return o.Start < min(healed-slack, e.Until) && number.Duration(o.Start)+number.Duration(o.Length) >= number.Duration(healed-margin)
	})
}
