package project

import (
	"slices"

	"nines/analysis"
	"nines/analysis/internal/metric"
)

// metric returns the metric of the outage.
func (o Outage) metric() metric.ID {
	if o == Gap {
		return metric.Downtime
	}
	return metric.SLOOutage
}

// failedChecks returns the failed validity checks that could have changed one of the values of an episode's metric.
func failedChecks(t *analysis.Summary, e *analysis.Episode, id metric.ID, values ...float64) (checks []string) {
	if t.Valid {
		return nil
	}
	for _, value := range values {
		for _, g := range id.Metric().ChecksAffecting(t, e, value) {
			if !g.Pass && !slices.Contains(checks, g.Name) {
				checks = append(checks, g.Name)
			}
		}
	}
	return checks
}

// downtimeFlaws returns the flaws of an episode's downtime, for all requests and for each kind.
func downtimeFlaws(t *analysis.Summary, e *analysis.Episode, which Outage) []string {
	if which == Gap {
		return failedChecks(t, e, which.metric(), float64(e.Out.Total), float64(e.OutReads.Total), float64(e.OutWrites.Total))
	}
	values := []float64{float64(e.OutSLO.Total)}
	for _, k := range e.ByKind {
		values = append(values, float64(k.OutSLO.Total))
	}
	return failedChecks(t, e, which.metric(), values...)
}

// hasValidDowntime reports whether the trial is valid, or its failed checks spare the downtime of some episode.
func hasValidDowntime(t *analysis.Summary, which Outage) bool {
	namesItsFlaws := slices.ContainsFunc(t.Gates, func(g analysis.Gate) bool { return !g.Pass })
	spared := func(e analysis.Episode) bool { return e.NA == "" && downtimeFlaws(t, &e, which) == nil }
	return t.Valid || namesItsFlaws && slices.ContainsFunc(t.Episodes, spared)
}

// whyNoEvidence returns the reason to exclude all episodes of a trial, or "". stuck says that its service never came
// back, which leaves the trial without a verdict.
func whyNoEvidence(t *analysis.Summary, which Outage, stuck bool) string {
	forDowntime := *t
	forDowntime.Valid = hasValidDowntime(t, which)
	if stuck && forDowntime.Valid && t.Verdict == analysis.VerdictUnknown {
		forDowntime.Verdict = analysis.VerdictNA
	}
	why := forDowntime.NoEvidence()
	if why == "" && t.Facts.PartialView != "" {
		return "the probes did not cover every shard: " + t.Facts.PartialView
	}
	return why
}
