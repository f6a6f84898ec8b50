package downtime

import (
	"nines/analysis/internal/number"
	"nines/analysis/internal/record"
)

// firstWrite returns the time from the injection until a write succeeded again: the end of the first
// outage of writes, however long the later ones are. It is 0 if no such outage began while the fault was
// active. In a sharded system, it uses the shard with the longest outage.
func (t *trial) firstWrite(f record.Span, shards []outages) Phase {
	healed := number.Millis(f.HealFrom)
	if f.HealFrom-f.Injected <= t.Facts.Probe { // an annotation, or another fault without a duration, has its effect later
		healed = number.Millis(f.Limit)
	}
	var worst []Outage
	var first Outage
	for _, o := range shards {
		if !o.gaps.Measured {
			return Phase{After: number.NaN()}
		}
		parts, _ := o.gaps.during(f, number.Millis(o.gapSlack))
		// An outage that healing caused may appear to start earlier, but not as early as a brief fault.
		slack := min(number.Millis(o.gapSlack), (healed-number.Millis(f.Start))/2)
		if len(parts) > 0 && !parts[0].since(healed, slack) && Sum(parts).Longest > Sum(worst).Longest {
			worst = parts
			first = o.firstEnded(f, parts)
		}
	}
	if worst == nil {
		return Phase{}
	}
	return Phase{first.Start + first.Length - number.Millis(f.Start), first.Censored}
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
