package analysis

// firstWrite returns the time from the injection until a write succeeded again: the end of the first
// outage of writes, however long the later ones are. It is 0 if no such outage began while the fault was
// active. In a sharded system, it uses the shard with the longest outage.
func (t *trial) firstWrite(f span, shards []outages) Phase {
	healed := ms(f.HealFrom)
	if f.HealFrom-f.Injected <= t.Facts.Probe { // an annotation, or another fault without a duration, has its effect later
		healed = ms(f.limit)
	}
	var worst []Outage
	var first Outage
	for _, o := range shards {
		if !o.gaps.Measured {
			return Phase{After: MS(nan)}
		}
		parts, _ := o.gaps.during(f, ms(o.gapSlack))
		// An outage that healing caused may appear to start earlier, but not as early as a brief fault.
		slack := min(ms(o.gapSlack), (healed-ms(f.Start))/2)
		if len(parts) > 0 && !parts[0].since(healed, slack) && sum(parts).Longest > sum(worst).Longest {
			worst = parts
			first = o.firstEnded(f, parts)
		}
	}
	if worst == nil {
		return Phase{}
	}
	return Phase{first.Start + first.Length - ms(f.Start), first.Censored}
}

// firstEnded returns the first of an episode's outages that did not end merely with a late response to a request
// from before the fault.
func (o outages) firstEnded(f span, parts []Outage) Outage {
	if o.stream == nil {
		return parts[0]
	}
	resumed := o.stream.firstResponse(f.Start, parts[0].Start.duration())
	for len(parts) > 1 && (parts[1].Start+parts[1].Length).duration()-o.stream.Period <= resumed {
		parts = parts[1:]
	}
	return parts[0]
}
