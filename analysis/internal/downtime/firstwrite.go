package downtime

import (
	"slices"

	"nines/analysis/internal/number"
	"nines/analysis/internal/record"
	"nines/bench"
	"nines/results/measure/faultrecord"
)

// firstWrite returns the time from the injection until a write succeeded again: the end of the first
// outage of writes, however long the later ones are. It is 0 if no such outage began while the fault was
// active. In a sharded system, it uses the shard with the longest outage.
func (t *trial) firstWrite(f record.Span, shards []outages) Phase {
	healed := number.Millis(f.HealFrom)
	if t.isInstant(f) {
		healed = number.Millis(f.Limit)
	}
	var worst []Outage
	var first Phase
	for _, o := range shards {
		if !o.gaps.Measured {
			return Phase{After: number.NaN()}
		}
		parts, _ := o.gaps.during(f, number.Millis(o.gapSlack))
		// An outage that healing caused may appear to start earlier, but not as early as a brief fault.
		slack := min(number.Millis(o.gapSlack), (healed-number.Millis(f.Start))/2)
		if len(parts) > 0 && !parts[0].since(healed, slack) && Sum(parts).Longest > Sum(worst).Longest {
			worst = parts
			first = t.writesResumed(f, o, o.firstEnded(f, parts))
		}
	}
	return first
}

// isInstant reports whether a fault has no duration, like an annotation, and so has its effect later.
func (t *trial) isInstant(f record.Span) bool { return f.HealFrom-f.Injected <= t.Facts.Probe }

// writesResumed returns the end of the first outage of a fault. A failover can begin late, as when a partitioned
// leader serves until its lease ends. Under a fault that only slows the system, an outage that is shorter than the
// service before it did not delay the first write.
func (t *trial) writesResumed(f record.Span, o outages, first Outage) Phase {
	served := first.Start - number.Millis(max(f.Start, f.Injected))
	if served > first.Length && o.stream != nil && t.onlySlows(f) {
		if at := o.stream.firstResponse(f.Start, f.Start); number.Millis(at) <= first.Start {
			return Phase{After: number.Millis(at - f.Start)}
		}
	}
	return Phase{first.Start + first.Length - number.Millis(f.Start), first.Censored}
}

// onlySlows reports whether every node and the holder of a lock keep running under a fault, and no link is cut.
func (t *trial) onlySlows(f record.Span) bool {
	mayStop := func(p bench.FaultPart) bool {
		return p.Kind == "" || p.Class() != bench.FaultClass{} || p.ContenderEffect != ""
	}
	return !t.isInstant(f) && !slices.ContainsFunc(faultrecord.Own(&f.Interval), mayStop) && len(f.Cuts)+len(f.Sides) == 0
}

// firstEnded returns the first of an episode's outages that did not end merely with a late response to a request
// from before the fault.
func (o outages) firstEnded(f record.Span, parts []Outage) Outage {
	if o.stream == nil {
		return parts[0]
	}
	resumed := o.stream.firstResponse(f.Start, number.Duration(parts[0].Start))
	for len(parts) > 1 && number.Duration(parts[1].Start+parts[1].Length)-o.stream.Period <= resumed {
		parts = parts[1:]
	}
	return parts[0]
}
