package downtime

import (
	"cmp"
	"slices"
	"time"
)

// In a sharded system a key is available as long as its owner is, whatever the other nodes do. All
// probes together would hide a dead shard behind the others. Each shard's probes are therefore a
// separate stream, and the cluster's metrics come from the worst shard.

// worstOf returns the stream with the most downtime.
func worstOf(list []outages) outages {
	return slices.MaxFunc(list, func(a, b outages) int {
		if a.gaps.Total != b.gaps.Total {
			return cmp.Compare(a.gaps.Total, b.gaps.Total)
		}
		return cmp.Compare(a.slo.Total, b.slo.Total)
	})
}

// window returns the longest outages of any shard.
func window(list []outages, from, to time.Duration) Window {
	worst := noWindow
	for i, o := range list {
		w := o.window(from, to)
		if i == 0 || w.Gap.Length > worst.Gap.Length {
			worst.Gap = w.Gap
		}
		if i == 0 || w.SLO.Length > worst.SLO.Length {
			worst.SLO = w.SLO
		}
	}
	return worst
}
