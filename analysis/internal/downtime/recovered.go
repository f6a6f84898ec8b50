package downtime

import (
	"slices"

	"nines/analysis/internal/number"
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

// WaitedForHealing reports whether an SLO outage only appears to end before the healing. Such outages go by send times, and
// the gaps show whether the request that ended one still had no response when the fault was healed.
func WaitedForHealing(slo, gaps *Outages, injected, healed, slack number.MS) bool {
	slack = min(slack, (healed-injected)/2)
	i := slices.IndexFunc(gaps.List, func(g Outage) bool { return g.Start < healed && healed <= g.Start+g.Length })
	if i < 0 {
		return false
	}
	silentFrom := max(injected, gaps.List[i].Start)
	return slices.ContainsFunc(slo.List, func(x Outage) bool { return !x.since(healed, slack) && x.Start+x.Length > silentFrom })
}
