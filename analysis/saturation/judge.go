package saturation

import (
	"fmt"
	"math"
	"slices"
	"time"

	"nines/analysis"
	"nines/analysis/internal/number"
	"nines/internal/humanize"
	"nines/results"
)

// A Judgement is the outcome of an open-loop trial at one rate.
type Judgement struct {
	Outcome Outcome `json:"outcome"`
	Why     string  `json:"why,omitempty"` // why the rate was not sustained

	// Growth is the backlog's growth in operations per second, or NaN if unknown.
	Growth float64 `json:"-"`
}

// Judge checks whether a trial sustained its rate: the p99 response time over all scheduled operations
// is within slo, and the backlog does not grow. The outcome is [Unfit] if a validity check that these
// metrics depend on failed.
//
// An unknown consistency verdict does not fail a rate. Its causes, such as a history that is too large
// or a guarantee without a checker, are unrelated to whether the system kept up, and would recur in the
// next trial. The knee is marked as unverified instead.
func Judge(s *analysis.Summary, slo time.Duration) Judgement {
	j := Judgement{Growth: Growth(s.Timeline, number.Duration(s.BinMS))}
	j.Outcome, j.Why = judge(s, j.Growth, slo)
	return j
}

func judge(s *analysis.Summary, growth float64, slo time.Duration) (Outcome, string) {
	f := &s.Facts
	switch {
	case s.Verdict == analysis.VerdictIllegal:
		return Wrong, "its history has a consistency violation"
	case f.Failure != "":
		return Failed, "the trial ended early: " + f.Failure
	}
	if o, why, found := firstFailedCheck(s, false); found {
		return o, why
	}
	switch {
	case math.IsNaN(float64(s.Response.P99)):
		return Unfit, fmt.Sprintf("%d operations are too few for a p99", s.Counts.Due)
	case math.IsNaN(growth):
		return Unfit, "the measured period is too short to estimate backlog growth"
	}
	if why := brokenLimit(s, growth, slo); why != "" {
		return Failed, why
	}
	if o, why, found := firstFailedCheck(s, true); found {
		return o, why
	}
	return Held, ""
}

// judgeDespiteNoise is like Judge, but uses the trials that a late load generator or a busy machine made
// invalid. Response times count from the scheduled send time, so such flaws only add to them: a trial that
// kept both limits has sustained its rate. One that broke a limit is the system's failure if the system
// was too slow even when counted from the actual send time.
func judgeDespiteNoise(s *analysis.Summary, slo time.Duration) Judgement {
	j := Judge(s, slo)
	if j.Outcome != Unfit || !measurable(s, j.Growth) {
		return j
	}
	broken := brokenLimit(s, j.Growth, slo)
	switch {
	case broken == "":
		return Judgement{Outcome: Held, Growth: j.Growth}
	case s.Service.P99 > millis(slo):
		return Judgement{Outcome: Failed, Why: broken, Growth: j.Growth}
	}
	return Judgement{Outcome: Unfit, Why: broken + "; " + j.Why, Growth: j.Growth}
}

// measurable reports whether a trial's record is enough for its p99 and its backlog.
func measurable(s *analysis.Summary, growth float64) bool {
	incomplete := slices.ContainsFunc(s.Gates, func(g analysis.Gate) bool {
		return !g.Pass && (g.Name == analysis.GateAccounting || g.Name == analysis.GateEnough)
	})
	return !incomplete && !math.IsNaN(float64(s.Response.P99)) && !math.IsNaN(growth)
}

// brokenLimit describes the limit that a trial broke, or returns "".
func brokenLimit(s *analysis.Summary, growth float64, slo time.Duration) string {
	switch {
	case math.IsInf(float64(s.Response.P99), 1) && s.Counts.OK < s.Counts.Due:
		failed := 100 * float64(s.Counts.Due-s.Counts.OK) / float64(s.Counts.Due)
		return fmt.Sprintf("%s%% of the requests failed, were aborted or timed out, and a p99 allows 1%%", humanize.Digits(failed))
	case s.Response.P99 > millis(slo):
		return fmt.Sprintf("the p99 was %s, over the SLO of %s", humanize.Millis(s.Response.P99), humanize.Millis(millis(slo)))
	case Grows(growth, s.Facts.Rate, s.Facts.Duration):
		return fmt.Sprintf("the backlog grew by %.0f op/s", growth)
	}
	return ""
}

func millis(d time.Duration) analysis.MS { return analysis.MS(d.Seconds() * 1000) }

// firstFailedCheck returns the effect of the first failed validity check among those that apply before
// the metrics or, if after is set, after them.
func firstFailedCheck(s *analysis.Summary, after bool) (o Outcome, why string, found bool) {
	for _, g := range s.Gates {
		if b := checkEffectOf(g.Name); !g.Pass && b.outcome != Held && b.after == after {
			return b.outcome, results.CheckFlaw(g.Name) + ": " + g.Saw, true
		}
	}
	return Held, "", false
}

// A checkEffect is what a failed validity check means for a trial's outcome.
type checkEffect struct {
	outcome Outcome // Held means no effect: the metrics decide
	after   bool    // the failed check matters only if the trial's p99 and backlog are acceptable
}

// checkEffects lists the validity checks that a search trial can fail. Any other failed check makes the
// trial unfit.
var checkEffects = map[string]checkEffect{
	// Operations are missing from the record, or there are too few, so p99 and the backlog are
	// unreliable.
	analysis.GateAccounting: {Unfit, false},
	analysis.GateEnough:     {Unfit, false},
	// The load generator, the garbage collector or another process delayed or distorted the load. That
	// inflates response times, and a delayed load may also be an easier one.
	analysis.GateLag:      {Unfit, false},
	analysis.GateBusy:     {Unfit, false},
	analysis.GatePauses:   {Unfit, false},
	analysis.GateNoise:    {Unfit, false},
	analysis.GateArrivals: {Unfit, false},
	// Throughput or latency had not stabilized. An overloaded system never does, and then fails on its
	// metrics. If the metrics pass, they are still drifting, so the rate has neither held nor failed.
	analysis.GateSteady: {Unfit, true},
	// There are enough sessions to keep up the rate even if every request times out (bench.MaxInFlight).
	// If all were busy, the system is at fault, and the unsent operations have an infinite response
	// time.
	analysis.GateSent: {Failed, true},
	// Probes measure outages, which a search does not use. Their lag does not affect its metrics.
	analysis.GateProbes: {Held, false},
}

func checkEffectOf(gate string) checkEffect {
	if b, ok := checkEffects[gate]; ok {
		return b
	}
	return checkEffect{Unfit, false}
}
