package released

import (
	"regexp"
	"slices"
	"strings"
)

// A correction reports whether a change is a wrong result of the last release that has been corrected.
type correction func(change) bool

// corrections lists the results that may differ from those of the last release. Keep each entry as narrow as its
// reason. If users must act on it, give the step in docs/upgrading.md.
func corrections() []correction {
	untilHealed := regexp.MustCompile(`downtime|outage|gap_|availability|goodput_recovery|first_write|^detect|in_doubt|locked_key`)
	ofRequests := regexp.MustCompile(`latency_|_rate$|_ratio$`)
	return []correction{
		// A flaw that affected no threshold gave exit code 4.
		func(c change) bool { return c.text == "" && c.was == "4" && c.is == "0" },
		// Too few requests for a p99 invalidated metrics that are no percentiles.
		func(c change) bool {
			return c.was == string(inconclusive) && slices.Contains([]string{"leader_changes", "in_doubt_txns", "in_doubt_total_ms", "locked_key_seconds"}, c.metric)
		},
		// A replica that could not acknowledge counted as redundant, and a fault that set no replica back had a catch-up.
		func(c change) bool {
			return strings.HasPrefix(c.metric, "full_redundancy") || strings.HasPrefix(c.metric, "catch_up")
		},
		// The lead-in of each part of a trial improved the values of the whole. The values of injections and the exit
		// codes were right.
		func(c change) bool { return c.inParts && c.metric != "" && c.fault == "" },
		// A time that ran until a fault was healed had an upper bound.
		func(c change) bool { return c.is == string(inconclusive) && untilHealed.MatchString(c.metric) },
		// A success of the workload did not divide an outage.
		func(c change) bool {
			shortens := c.was == string(inconclusive) && (c.metric == "gap_max_ms" || c.metric == "first_write_ms")
			return shortens || c.metric == "gaps"
		},
		// in_doubt_max had a sample for each trial, and missed_reads one for each injection.
		func(c change) bool {
			return c.metric == "in_doubt_max_ms" || c.metric == "missed_reads" && (c.was == string(absent) || c.is == string(absent))
		},
		// The ratios and percentiles of a fault included the requests of its healing.
		func(c change) bool {
			return strings.HasPrefix(c.metric, "fault_") || c.fault != "" && ofRequests.MatchString(c.metric)
		},
	}
}

func withoutCorrected(changes []change, corrected []correction) []change {
	return slices.DeleteFunc(changes, func(c change) bool {
		return slices.ContainsFunc(corrected, func(covers correction) bool { return covers(c) })
	})
}
