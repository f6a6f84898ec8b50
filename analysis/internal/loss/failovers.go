package loss

import (
	"cmp"
	"maps"
	"slices"
	"sort"
	"time"

	"nines/analysis/internal/number"
	"nines/analysis/internal/record"
	"nines/bench"
	"nines/results/measure/outage"
)

// A FailoverLoss counts the acknowledged writes that one failover of an existing cluster lost. A failover
// is an outage of writes, a change of leader, or both.
type FailoverLoss struct {
	Start    number.MS `json:"start_ms"`    // since the base instant
	Downtime number.MS `json:"downtime_ms"` // of writes; 0 if only the leader changed
	Lost     int       `json:"lost"`
	Unread   int       `json:"unread,omitempty"` // acknowledged writes whose fate is unknown, as in [Writes]
	Shard    string    `json:"shard,omitempty"`  // the shard with the most downtime, in a sharded system
}

// A Failover is a period with outages of writes or changes of leader.
type Failover struct {
	outage.Outage
	// Downtime has the write downtime of each shard that took part, by its index. A system that is not sharded
	// has the shard 0.
	Downtime map[int]time.Duration
}

// worstShard returns the first of the shards with the most downtime.
func (f Failover) worstShard() int {
	byDowntime := func(a, b int) int { return cmp.Compare(f.Downtime[a], f.Downtime[b]) }
	return slices.MaxFunc(slices.Sorted(maps.Keys(f.Downtime)), byDowntime)
}

// ByFailover attributes each lost write of an existing cluster to the failover of its shard that is nearest to its
// acknowledgment. A deposed primary may acknowledge writes after the failover, too. The failovers must be sorted
// and disjoint.
func (t *Fates) ByFailover(failovers []Failover) (all []FailoverLoss) {
	if t.once == nil || !t.Kind().OnExistingCluster() || len(failovers) == 0 {
		return nil
	}
	var periods []outage.Outage
	ofShard := map[int][]outage.Outage{}
	for _, f := range failovers {
		worst := f.worstShard()
		entry := FailoverLoss{Start: number.Millis(f.From), Downtime: number.Millis(f.Downtime[worst])}
		if record.HasShardGroups(&t.Facts) {
			entry.Shard = t.Facts.Shards[worst].Name
		}
		all = append(all, entry)
		periods = append(periods, f.Outage)
		for shard := range f.Downtime {
			ofShard[shard] = append(ofShard[shard], f.Outage)
		}
	}
	for f := range t.allFates {
		if f.acknowledged == bench.Never || f.end == present {
			continue
		}
		candidates := periods
		if shard, known := t.shardOf(f.write); known && len(ofShard[shard]) > 0 {
			candidates = ofShard[shard]
		}
		period := candidates[nearest(candidates, f.acknowledged)]
		failover := &all[nearest(periods, period.From)]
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
