package analysis

import (
	"cmp"
	"slices"
	"time"

	"nines/bench"
	"nines/internal/outage"
)

// A FailoverLoss counts the acknowledged writes that one failover of an existing cluster lost. A failover
// is an outage of writes, a change of leader, or both.
type FailoverLoss struct {
	Start    MS  `json:"start_ms"`    // since the base instant
	Downtime MS  `json:"downtime_ms"` // of writes; 0 if only the leader changed
	Lost     int `json:"lost"`
	Unread   int `json:"unread,omitempty"` // acknowledged writes whose fate is unknown, as in [Writes]
}

// failoverLosses attributes each lost write to the failover that is nearest to its acknowledgment. A
// deposed primary may acknowledge writes after the failover, too.
func (t *trial) failoverLosses(p probeOutages) (all []FailoverLoss) {
	if t.fates == nil || !t.kind().OnExistingCluster() {
		return nil
	}
	failovers := t.failoverPeriods(p)
	for _, f := range failovers {
		all = append(all, FailoverLoss{Start: ms(f.From), Downtime: ms(f.Length())})
	}
	for f := range t.allFates {
		if len(all) == 0 || f.acknowledged == bench.Never || f.end == present {
			continue
		}
		i, _ := slices.BinarySearchFunc(failovers, f.acknowledged, func(o outage.Outage, at time.Duration) int { return cmp.Compare(o.To, at) })
		if i == len(all) || i > 0 && f.acknowledged-failovers[i-1].To < failovers[i].From-f.acknowledged {
			i--
		}
		if f.end == missing {
			all[i].Lost++
		} else {
			all[i].Unread++
		}
	}
	return all
}

// failoverPeriods returns the write outages and the leader changes outside them, sorted and disjoint.
func (t *trial) failoverPeriods(p probeOutages) (merged []outage.Outage) {
	var all []outage.Outage
	for _, o := range slices.Concat(worstOf(p.cluster).gaps.List, worstOf(p.writes).gaps.List) {
		all = append(all, outage.Outage{From: o.Start.duration(), To: (o.Start + o.Length).duration()})
	}
	const pollingDelay = time.Second // how much later or earlier than its outage a new leader may be seen
	for _, at := range t.leaderStarts[min(1, len(t.leaderStarts)):] {
		if at > 0 && !slices.ContainsFunc(all, func(o outage.Outage) bool { return o.From-pollingDelay <= at && at <= o.To+pollingDelay }) {
			all = append(all, outage.Outage{From: at, To: at})
		}
	}
	slices.SortFunc(all, func(a, b outage.Outage) int { return cmp.Compare(a.From, b.From) })
	for _, o := range all {
		if n := len(merged); n > 0 && o.From <= merged[n-1].To {
			merged[n-1].To = max(merged[n-1].To, o.To)
		} else {
			merged = append(merged, o)
		}
	}
	return merged
}
