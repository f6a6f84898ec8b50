package section

import (
	"nines/analysis/internal/metric"
	"nines/analysis/internal/view"
	"nines/results"
)

// hasHolders reports whether all trials ran the workload leader-election.
func hasHolders(run *view.Run) bool {
	return len(run.Trials) > 0 && run.EveryKind(results.TrialKind.ElectsHolder)
}

// holderMetrics are the columns that an election adds to a table of downtime.
func holderMetrics() []metric.Metric {
	return metrics(metric.Handovers, metric.NeedlessHandovers, metric.HolderOverlap)
}

// holderDefinition returns the definition of a column of an election, or "" if the usual one applies.
func holderDefinition(id metric.ID) string {
	switch id {
	case metric.WriteDowntime:
		return "Write downtime: time without a working holder, in which no guarded write succeeded."
	case metric.Downtime, metric.TotalDowntime:
		return "Downtime: time without a working holder, in which no guarded write succeeded."
	case metric.NeedlessHandovers:
		return "Needless handovers: the holder lost the lock although it was running and connected."
	case metric.HolderOverlap:
		return "Holder overlap: time in which two contenders believed that they held the lock."
	}
	return ""
}
