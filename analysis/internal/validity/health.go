package validity

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"nines/analysis/internal/downtime"
	"nines/analysis/internal/flaws"
	"nines/analysis/internal/number"
	"nines/analysis/internal/record"
	"nines/analysis/internal/speed"
	"nines/bench"
	"nines/internal/humanize"
)

// checkHealth checks the time before each fault.
func (t *trial) checkHealth(c *checklist) {
	before := t.baseline()
	deadline := t.usableDeadline(before, c.measured)
	c.add(t.baselineHealth(deadline))
	if deadline > t.Facts.Deadline {
		c.add(t.shortDeadline(before, deadline), always(flaws.SLO, flaws.Recovery))
	}
	t.checkHealthBefore(c, deadline)
}

// baseline returns the requests that show the health before the first fault.
func (t *trial) baseline() record.Ops {
	return withoutAborts(t.DueIn(0, t.UnaffectedUntil(t.HealthyUntil())))
}

// usableDeadline returns the latency up to which a request shows that the system is healthy. That is the trial's
// deadline, unless the system missed it before the first fault without having an outage. To be slow is a result, and
// not a flaw of the measurement.
func (t *trial) usableDeadline(before record.Ops, s *Measured) time.Duration {
	until := t.HealthyUntil()
	endedEarly := func(o downtime.Outage) bool { return o.Start+o.Length <= number.Millis(until) }
	if !t.Kind().KnowsFaults() || slices.ContainsFunc(s.Gaps.List, endedEarly) {
		return t.Facts.Deadline
	}
	// The requests in flight at the first fault belong to that fault.
	finished := before.Where(func(s *bench.Sample) bool { return s.Done <= until })
	latency := speed.LatencyOf(finished)
	if !(latency.P99 > number.Millis(t.Facts.Deadline)) {
		return t.Facts.Deadline
	}
	return number.Duration(number.MS(humanize.RoundUp(2*float64(latency.P99), 1)))
}

// shortDeadline warns that the healthy system misses the deadline.
func (t *trial) shortDeadline(before record.Ops, usable time.Duration) Gate {
	c := record.CountsOf(before, t.Facts.Deadline)
	saw := fmt.Sprintf("Before the first fault, only %d of %d requests succeeded within the deadline of %v.", c.Good, c.Due, t.Facts.Deadline)
	do := "Requests miss the deadline even without a fault. Raise load.deadline, or lower " + rateToLower(&t.Facts) + " if the system is overloaded."
	return warning("deadline", false, fmt.Sprintf("%s A deadline of %v would suit this system.", saw, usable), do)
}

// baselineHealth checks the period before the first fault, without which episodes have no baseline.
func (t *trial) baselineHealth(deadline time.Duration) (Gate, scope) {
	until := t.HealthyUntil()
	before := withoutInFlight(t.baseline(), until, deadline)
	c := record.CountsOf(before, deadline)
	healthy, long := mostlyGood(c), until >= healthyTime
	do := "Stop other work on the machine, lower " + rateToLower(&t.Facts) + ", lengthen the warm-up, or raise load.deadline."
	switch {
	case !long:
		do = "Schedule the first fault later."
	case t.Facts.Scenario.Changes("load.forward") && !strings.HasPrefix(t.Facts.Policy, "leader"):
		do = "Set load.policy: leader, because followers reject requests while load.forward is off."
	case t.Facts.CPULimit > 0:
		do = "Raise cpu.limit, lower " + rateToLower(&t.Facts) + ", lengthen the warm-up, or raise load.deadline."
	case t.Facts.Virtual:
		do = "Lower " + rateToLower(&t.Facts) + ", lengthen the warm-up, or raise load.deadline or timing.election."
	case t.Kind().OnExistingCluster():
		do = "Check the cluster's health and the network to it, lower " + rateToLower(&t.Facts) + ", or raise --deadline."
	}
	first := "fault"
	if t.Kind().IsWatch() {
		first = "annotation"
	}
	g := gate(GateBaseline, long && healthy,
		fmt.Sprintf("In the %v before the first %s, %d of %d requests succeeded within %v. At least %.0f%% must, over at least %v.",
			until.Round(time.Millisecond), first, c.Good, c.Due, deadline, 100*healthyRatio, healthyTime), do)
	if !t.Kind().KnowsFaults() {
		return watchBaseline(g)
	}
	return g, func(p *metricPeriod) []flaws.Impact {
		switch {
		case p.kind == beforeFaults:
			return flaws.Unbounded(flaws.WorkloadGroups()...)
		case healthy:
			return flaws.Unbounded(flaws.Recovery)
		}
		return t.unhealthy(before, withoutInFlight(t.Probes.DueIn(0, until), until, deadline), deadline, p)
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
func (t *trial) checkHealthBefore(c *checklist, deadline time.Duration) {
	noun, do := "injection", "Leave more time between faults."
	if t.Kind().IsWatch() {
		noun, do = "annotation", "Annotate while the service is healthy."
	}
	for k := 1; k < len(t.Spans); k++ {
		f := t.Spans[k]
		start := f.Begins() // stage faults are meant to degrade the cluster
		from, to := max(0, start-healthyTime), min(start, t.End)
		what, ops := "requests", withoutAborts(t.DueIn(from, to))
		if ops.Len() == 0 {
			what, ops = "probes", t.Probes.DueIn(from, to)
		}
		ops = withoutInFlight(ops, start, deadline)
		n := record.CountsOf(ops, deadline)
		unmeasured := from >= to // the window lies after the measured period
		saw := fmt.Sprintf("In the %v before %s %d, %d of %d %s succeeded within %v. At least %.0f%% should.", healthyTime, noun, f.Index+1, n.Good, n.Due, what, deadline, 100*healthyRatio)
		behind := len(f.Behind) > 0 && !t.Overlapped(f)
		if behind {
			saw += " Replication to " + strings.Join(f.Behind, ", ") + " had not caught up."
		}
		g := warning(HealthGate(f.Index), !behind && (unmeasured || n.Due > 0 && float64(n.Good) >= healthyRatio*float64(n.Due)), saw, do)
		c.add(g, func(p *metricPeriod) []flaws.Impact {
			switch {
			case p.kind != duringEpisode || p.episode != f.Index:
				return nil
			case behind:
				return flaws.Unbounded(append(flaws.WorkloadGroups(), flaws.OutageGroups()...)...)
			}
			return t.unhealthy(ops, withoutInFlight(t.Probes.DueIn(from, to), start, deadline), deadline, p)
		})
	}
}

// withoutInFlight leaves out the requests that a fault may have hit in flight.
func withoutInFlight(ops record.Ops, fault, deadline time.Duration) record.Ops {
	return ops.Where(func(s *bench.Sample) bool {
		return s.Good(deadline) || s.Done < fault || s.Due+deadline < fault
	})
}

// HealthGate returns the name of the validity check of the system's health before an episode. Episodes
// are numbered from 0.
func HealthGate(episode int) string { return fmt.Sprintf("health before fault %d", episode+1) }

// unhealthy estimates how failures that began before a period affect it. It assumes that they continued
// at the rate seen in the given requests. An application can fail beside a healthy database, so only the probes of the
// same time then cast doubt on the outages.
func (t *trial) unhealthy(before, probes record.Ops, deadline time.Duration, p *metricPeriod) []flaws.Impact {
	was := record.CountsOf(before, deadline)
	failedBefore := float64(was.Due - was.OK)
	notGoodBefore := float64(was.Due - was.Good)
	if was.Due == 0 {
		return flaws.Unbounded(append(flaws.WorkloadGroups(), flaws.OutageGroups()...)...)
	}
	if notGoodBefore == 0 {
		return nil
	}
	now, failed, notGood := t.outcomes(p.load)
	scale, bad := float64(now.Due)/float64(was.Due), notGoodBefore/float64(was.Due)
	down := bad
	if c := record.CountsOf(probes, deadline); t.Kind().HasApplication() && c.Due > 0 {
		down = float64(c.Due-c.Good) / float64(c.Due)
	}
	return slices.Concat(
		flaws.Unbounded(flaws.P90, flaws.P99, flaws.Tail, flaws.Recovery, flaws.OutageCount),
		flaws.ByFraction(bad, flaws.P50, flaws.Throughput, flaws.Cost),
		flaws.ByFraction(number.Ratio(scale*failedBefore, failed), flaws.Errors),
		flaws.ByFraction(number.Ratio(scale*notGoodBefore, notGood), flaws.SLO),
		flaws.ByTime(number.MS(down)*p.length(), flaws.Downtime, flaws.Duration))
}
