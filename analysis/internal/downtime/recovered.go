package downtime

import (
	"slices"

	"nines/analysis/internal/number"
	"nines/results/measure/outage"
)

// RecoveredBy reports whether the outages that followed an injection had stopped before the fault was healed. If
// outages kept recurring, the time since the last must exceed every interval between them. An outage may appear to
// start up to slack too early, so one that starts that close to the healing is attributed to the healing.
func RecoveredBy(o *Outages, injected, healed, slack number.MS) bool {
	slack = min(slack, (healed-injected)/2)
	var back, longestUp number.MS
	count := 0
	for _, x := range o.List {
		if x.Start+x.Length <= injected || x.since(healed, slack) {
			continue
		}
		if count > 0 {
			longestUp = max(longestUp, x.Start-back)
		}
		back = x.Start + x.Length
		count++
	}
	switch {
	case count == 0:
		return true
	case count >= intermittentOutages:
		return healed-back > max(longestUp, o.Resolution)
	}
	return healed-back > o.Resolution
}

// AreRegular reports whether several outages overlap a period, of which none is unusually long among them.
func AreRegular(o *Outages, from, to number.MS) bool {
	var lengths []number.MS
	for _, x := range o.overlapping(from, to) {
		lengths = append(lengths, x.Length)
	}
	slices.Sort(lengths)
	n := len(lengths)
	return n >= intermittentOutages && lengths[n-1] <= outage.Factor*lengths[(n-1)/2]
}
