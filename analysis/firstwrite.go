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
	for _, o := range shards {
		if !o.gaps.Measured {
			return Phase{After: MS(nan)}
		}
		parts, _ := o.gaps.during(f, ms(o.gapSlack))
		// An outage that healing caused may appear to start earlier, but not as early as a brief fault.
		slack := min(ms(o.gapSlack), (healed-ms(f.Start))/2)
		if len(parts) > 0 && !parts[0].since(healed, slack) && sum(parts).Longest > sum(worst).Longest {
			worst = parts
		}
	}
	if worst == nil {
		return Phase{}
	}
	return Phase{worst[0].Start + worst[0].Length - ms(f.Start), worst[0].Censored}
}
