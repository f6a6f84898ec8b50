package prober

import (
	"cmp"
	"slices"

	"nines/results"
	"nines/results/measure/outage"
)

// merge combines outages that overlap, so that one failover is one outage even if reads, writes and new
// connections fail at different times. The result is sorted.
func merge(parts []Outage) (merged []Outage) {
	parts = slices.SortedFunc(slices.Values(parts), func(a, b Outage) int {
		return cmp.Or(cmp.Compare(a.From, b.From), cmp.Compare(a.What, b.What))
	})
	for len(parts) > 0 {
		n, last := 1, parts[0]
		for ; n < len(parts) && parts[n].From < last.To; n++ {
			if parts[n].To > last.To {
				last = parts[n]
			}
		}
		merged, parts = append(merged, combine(parts[:n], last)), parts[n:]
	}
	return merged
}

// combine returns the union of outages that overlap and are sorted by start. last is the one that ends
// last.
func combine(parts []Outage, last Outage) Outage {
	if len(parts) == 1 {
		return last
	}
	o := slices.MaxFunc(parts, func(a, b Outage) int { return cmp.Compare(a.Length(), b.Length()) })
	longest := o.Length()
	o.From, o.To, o.Censored, o.Ongoing = parts[0].From, last.To, last.Censored, last.Ongoing
	o.Lower, o.Upper = o.Length()-max(parts[0].Length()-parts[0].Lower, last.Length()-last.Lower), o.Length()+max(parts[0].Upper-parts[0].Length(), last.Upper-last.Length())
	o.Resolution, o.Parts, o.Leader = max(parts[0].Resolution, last.Resolution), slices.Clone(parts), ""
	mostlyBoth := slices.ContainsFunc(parts, func(p Outage) bool { return p.What == ReadsAndWrites && p.Length() > o.Length()*3/4 })
	if (mostlyBoth || o.Length()-longest > o.Resolution) && (o.What == reads || o.What == writes) {
		o.What = ReadsAndWrites
	}
	for _, p := range parts {
		o.Cause, o.Lower = cmp.Or(o.Cause, p.Cause), max(o.Lower, p.Lower)
		if p.Leader != "" {
			o.Leader, o.LeaderAfter = p.Leader, p.From+p.LeaderAfter-o.From
			o.LeaderLate = p.LeaderLate
		}
	}
	return o
}

// refusesAll reports whether new connections to every node failed in an incident.
func refusesAll(i results.Incident) bool { return i.Kind == results.NewConnectionsDown && i.Node == "" }

// connectionOutage converts such an incident to an outage. Every shard has it.
func connectionOutage(i results.Incident, shard string) Outage {
	gap := outage.Gap{From: i.From, To: i.To, Censored: i.Ongoing, Lower: max(0, i.Length()-i.Within), Upper: i.Length() + i.Within}
	return Outage{Gap: gap, Resolution: i.Within, What: newConnections, Shard: shard, Ongoing: i.Ongoing, Cause: i.Error}
}
