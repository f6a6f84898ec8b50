package validity

import (
	"fmt"
	"math"
	"slices"

	"nines/analysis/internal/flaws"
	"nines/analysis/internal/number"
	"nines/analysis/internal/record"
	"nines/analysis/internal/speed"
	"nines/internal/humanize"
	"nines/results"
)

// remedy is the advice for a trial that did not settle.
func remedy(s *speed.Steady, f *results.Facts) string {
	steps := []string{"Lengthen the warm-up"}
	if s.To < number.Millis(f.Duration) { // a fault ended the baseline
		steps = append(steps, "schedule the first fault later")
	}
	if ProbesDominate(f) { // an overload does not settle either, and the user may not suspect one at a low rate
		steps = append(steps, "lower "+ProbeRateField)
	}
	switch {
	case results.KindOf(f).OnExistingCluster():
		steps = append(steps, "measure when the cluster's other traffic is steady")
	case f.CPULimit > 0:
		steps = append(steps, "raise cpu.limit")
	case !f.Virtual:
		steps = append(steps, "stop other work on the machine")
	}
	return humanize.Either(steps) + "."
}

// settled checks that the system had warmed up before the measured period.
func settled(s *speed.Steady, f *results.Facts) Gate {
	const name = GateSteady
	warmup := f.Warmup
	switch {
	case results.KindOf(f).OnlyObserves():
		return gate(name, true, "This was not checked, because a change in the latency of an observed service is a result.", "")
	case f.Profile != nil:
		return gate(name, true, "This was not checked, because the load is meant to change.", "")
	case s.Refused:
		return gate(name, false, fmt.Sprintf("Throughput or latency did not settle in the %s of load without faults, including the warm-up.", humanize.Millis(s.To+number.Millis(warmup))),
			remedy(s, f))
	case math.IsNaN(float64(s.Cut)):
		// Too little data is no reason to warn about every short trial. A separate check covers the
		// health before the first fault.
		return gate(name, true, fmt.Sprintf("This was not checked: there are %d time buckets of %s before the first fault, and the check needs %d.", s.Bins, humanize.Millis(s.BinMS), speed.SteadyBins), "")
	}
	saw := fmt.Sprintf("Throughput and latency settled %s into the warm-up of %v.", humanize.Millis(s.Cut+number.Millis(warmup)), warmup)
	if s.Cut > 0 {
		saw = fmt.Sprintf("Throughput and latency settled only %s after the warm-up of %v. The baseline begins there, but metrics of the whole trial include that time.", humanize.Millis(s.Cut), warmup)
	}
	return warning(name, s.Cut <= 0, saw, "Lengthen the warm-up.")
}

// unsettled is the scope of settled. If the system settled late, the baseline and the episodes
// already exclude the time before it settled, and that time affects only the metrics that it changes.
func (t *trial) unsettled(s *speed.Steady, p *metricPeriod) []flaws.Impact {
	switch {
	case s.Refused && p.kind == duringEpisode:
		return flaws.Unbounded(append(flaws.LatencyGroups(), flaws.Recovery)...)
	case s.Refused:
		return flaws.Unbounded(append(flaws.SpeedGroups(), flaws.SLO)...)
	case p.kind == wholeTrial:
		whole := record.Period{From: 0, To: number.Duration(s.To)}
		baseline := record.Period{From: number.Duration(s.From), To: whole.To}
		groups := speed.Differences(t.Load, whole, baseline)
		if !slices.ContainsFunc(groups, func(g flaws.MetricGroup) bool { return g != flaws.P99 && g != flaws.Tail }) {
			return flaws.Unbounded(groups...)
		}
		// Cost is not recorded over time. It is an average, so a few slow requests do not change it.
		return append(flaws.Unbounded(groups...), flaws.ByFraction(float64(s.Cut/p.length()), flaws.Cost)...)
	}
	return nil
}
