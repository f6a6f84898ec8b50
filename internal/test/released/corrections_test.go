package released

import (
	"regexp"
	"slices"
	"strings"
)

// A correction reports whether a change is a wrong result of the last release that has been corrected.
type correction func(change) bool

// corrections lists the results that may differ from those of the last release. Keep each entry as narrow as its
// reason, and describe it in docs/upgrading.md.
func corrections() []correction {
	return []correction{
		// Each part of a trial was judged as a trial, or the lead-in of each part improved the values of the whole. The
		// values of injections and the exit codes were right.
		func(c change) bool { return c.inParts && c.metric != "" && c.fault == "" },
		// An SLO outage could be shorter than its downtime, or count the rounds of write probes while reads were served.
		func(c change) bool { return strings.Contains(c.metric, "slo_outage") || c.metric == "out_slo_ms" },
		// A leader that was elected again counted as a new one.
		func(c change) bool { return c.metric == "detect_ms" },
		// An outage that only the workload saw was no downtime, but part of a partial outage.
		func(c change) bool { return c.workloadOutage && c.derivesFromOutages() },
		// A bound on downtime passed although the probes had seen a longer pause, which counted as latency.
		func(c change) bool {
			return c.isBelowShortSilence() && c.was == string(pass) && c.is == string(inconclusive)
		},
	}
}

// derivesFromOutages reports whether a bound is on a metric that is computed from outages.
func (b bound) derivesFromOutages() bool {
	return regexp.MustCompile(`^(gap|out_|outcome$|partial_outage|on_inject_|on_heal_|first_write_|all_serve_)|downtime|availability`).MatchString(b.metric)
}

// isBelowShortSilence reports whether a bound limits the length of outages to less than 100 ms.
func (b bound) isBelowShortSilence() bool {
	return regexp.MustCompile(`^(gap|out|\w*downtime)\w* .*<= \d?\d\.\d+ms$`).MatchString(b.metric + " " + b.text)
}

func withoutCorrected(changes []change, corrected []correction) []change {
	return slices.DeleteFunc(changes, func(c change) bool {
		return slices.ContainsFunc(corrected, func(covers correction) bool { return covers(c) })
	})
}
