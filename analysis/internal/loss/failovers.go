package loss

import (
	"sort"
	"time"

	"nines/analysis/internal/number"
	"nines/bench"
	"nines/internal/outage"
)

// A FailoverLoss counts the acknowledged writes that one failover of an existing cluster lost. A failover
// is an outage of writes, a change of leader, or both.
type FailoverLoss struct {
	Start    number.MS `json:"start_ms"`    // since the base instant
	Downtime number.MS `json:"downtime_ms"` // of writes; 0 if only the leader changed
	Lost     int       `json:"lost"`
	Unread   int       `json:"unread,omitempty"` // acknowledged writes whose fate is unknown, as in [Writes]
}

// ByFailover attributes each lost write of an existing cluster to the failover that is nearest to its
// acknowledgment. A deposed primary may acknowledge writes after the failover, too. The failovers must be sorted
// and disjoint.
func (t *Fates) ByFailover(failovers []outage.Outage) (all []FailoverLoss) {
	if t.fates == nil || !t.Kind().OnExistingCluster() || len(failovers) == 0 {
		return nil
	}
	for _, f := range failovers {
		all = append(all, FailoverLoss{Start: number.Millis(f.From), Downtime: number.Millis(f.Length())})
	}
	for f := range t.allFates {
		if f.acknowledged == bench.Never || f.end == present {
			continue
		}
		failover := &all[nearest(failovers, f.acknowledged)]
		if f.end == missing {
			failover.Lost++
		} else {
			failover.Unread++
		}
	}
	return all
}

// nearest returns the index of the period that is nearest to a time.
func nearest(periods []outage.Outage, at time.Duration) int {
	next := sort.Search(len(periods), func(i int) bool { return periods[i].To >= at })
	if next == len(periods) || next > 0 && at-periods[next-1].To < periods[next].From-at {
		return next - 1
	}
	return next
}
