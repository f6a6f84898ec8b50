package validity

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"nines/analysis/internal/impact"
	"nines/analysis/internal/number"
	"nines/analysis/internal/record"
	"nines/bench"
)

// baselineHealth checks the period before the first fault, without which episodes have no baseline.
func (t *trial) baselineHealth() (Gate, scope) {
	until := t.HealthyUntil()
	before := withoutAborts(t.DueIn(0, t.UnaffectedUntil(until)))
	c := record.CountsOf(before, t.Facts.Deadline)
	healthy, long := mostlyGood(c), until >= healthyTime
	do := "Stop other work on the machine, lower the rate, lengthen the warm-up, or raise the deadline."
	switch {
	case !long:
		do = "Schedule the first fault later."
	case t.Kind().OnExistingCluster():
		do = "Check the cluster's health and the network to it, lower the rate, or raise --deadline."
	}
	first := "fault"
	if t.Kind().IsWatch() {
		first = "annotation"
	}
	g := gate(GateBaseline, long && healthy,
		fmt.Sprintf("In the %v before the first %s, %d of %d requests succeeded within the deadline. At least %.0f%% must, over at least %v.",
			until.Round(time.Millisecond), first, c.Good, c.Due, 100*healthyRatio, healthyTime), do)
	if !t.Kind().KnowsFaults() {
		return watchBaseline(g)
	}
	return g, func(p *metricPeriod) []impact.Impact {
		switch {
		case p.kind == beforeFaults:
			return impact.Unbounded(impact.WorkloadGroups()...)
		case healthy:
			return impact.Unbounded(impact.Recovery)
		}
		return t.unhealthy(before, p)
	}
}

// mostlyGood reports whether healthyRatio of the requests were good, to the nearest whole request.
func mostlyGood(c record.Counts) bool {
	return c.Due > 0 && float64(c.Good) >= math.Round(healthyRatio*float64(c.Due))
}

// checkHealthBefore adds a check for each fault after the first, because an episode that begins
// unhealthy also measures the previous fault. That is no reason to fail the trial, so it only warns.
//
// The workload's requests show the health. If none was due, as in a closed loop whose sessions all
// wait, the probes do. If there are no probes either, the health is unknown.
func (t *trial) checkHealthBefore(c *checklist) {
	noun, do := "injection", "Leave more time between faults."
	if t.Kind().IsWatch() {
		noun, do = "annotation", "Annotate while the service is healthy."
	}
	for k := 1; k < len(t.Spans); k++ {
		f := t.Spans[k]
		start := f.Begins() // stage faults are meant to degrade the cluster
		from, to := max(0, start-healthyTime), min(start, t.End)
		what, ops := "requests", withoutAborts(t.DueIn(from, to))
		if len(ops) == 0 {
			what, ops = "probes", t.ProbesIn(from, to)
		}
		ops = slices.DeleteFunc(slices.Clone(ops), func(s *bench.Sample) bool { // ignore requests that the fault may have hit in flight
			return !s.Good(t.Facts.Deadline) && s.Done >= start && s.Due+t.Facts.Deadline >= start
		})
		n := record.CountsOf(ops, t.Facts.Deadline)
		unmeasured := from >= to // the window lies after the measured period
		saw := fmt.Sprintf("In the %v before %s %d, %d of %d %s succeeded within the deadline. At least %.0f%% should.", healthyTime, noun, f.Index+1, n.Good, n.Due, what, 100*healthyRatio)
		behind := len(f.Behind) > 0 && !t.Overlapped(f)
		if behind {
			saw += " Replication to " + strings.Join(f.Behind, ", ") + " had not caught up."
		}
		g := warning(HealthGate(f.Index), !behind && (unmeasured || n.Due > 0 && float64(n.Good) >= healthyRatio*float64(n.Due)), saw, do)
		c.add(g, func(p *metricPeriod) []impact.Impact {
			switch {
			case p.kind != duringEpisode || p.episode != f.Index:
				return nil
			case behind:
				return impact.Unbounded(append(impact.WorkloadGroups(), impact.OutageGroups()...)...)
			}
			return t.unhealthy(ops, p)
		})
	}
}

// HealthGate returns the name of the validity check of the system's health before an episode. Episodes
// are numbered from 0.
func HealthGate(episode int) string { return fmt.Sprintf("health before fault %d", episode+1) }

// unhealthy estimates how failures that began before a period affect it. It assumes that they continued
// at the rate seen in the given requests.
func (t *trial) unhealthy(before []*bench.Sample, p *metricPeriod) []impact.Impact {
	was, failedBefore, notGoodBefore := t.outcomes(before)
	if was.Due == 0 {
		return impact.Unbounded(append(impact.WorkloadGroups(), impact.OutageGroups()...)...)
	}
	if notGoodBefore == 0 {
		return nil
	}
	now, failed, notGood := t.outcomes(p.load)
	scale, bad := float64(now.Due)/float64(was.Due), notGoodBefore/float64(was.Due)
	return slices.Concat(
		impact.Unbounded(impact.P90, impact.P99, impact.Tail, impact.Recovery, impact.OutageCount),
		impact.ByFraction(bad, impact.P50, impact.Throughput, impact.Cost),
		impact.ByFraction(number.Ratio(scale*failedBefore, failed), impact.Errors),
		impact.ByFraction(number.Ratio(scale*notGoodBefore, notGood), impact.SLO),
		impact.ByTime(number.MS(bad)*p.length(), impact.Downtime, impact.Duration))
}
