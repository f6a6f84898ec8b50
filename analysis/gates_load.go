package analysis

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"nines/analysis/stats"
	"nines/bench"
	"nines/internal/base/humanize"
	"nines/results"
)

// Validity checks of whether the system got the load that the scenario specifies.

// Thresholds of these checks.
const (
	// unsentShare is the fraction of operations that may be dropped before the first fault.
	unsentShare = 0.01
	// lagOfResponse is the ratio of p99 send lag to p99 response time above which the results describe
	// the load generator as much as the system.
	lagOfResponse = 0.5
	// busyShare is the fraction of time for which the single-threaded load generator may be busy. Above
	// it, arrivals queue up.
	busyShare = 0.8
	// Thresholds for CPU pressure, steal time and other processes, as fractions of the machine's time.
	stalledShare, stealShare, othersShare = 0.25, 0.02, 0.1
	// The index of dispersion of arrivals may deviate by this much, plus twice the width that chance
	// explains at 95% confidence.
	dispersionSlack = 0.25
	// perArrivalBin is the mean number of arrivals per bin that the chi-squared approximation needs.
	// leastArrivalBins is the minimum number of bins.
	perArrivalBin, leastArrivalBins = 5, 30
	arrivalBin                      = 10 * time.Millisecond
)

// warning returns a check that warns instead of failing.
func warning(name string, ok bool, saw, do string) Gate {
	g := gate(name, ok, saw, do)
	g.Pass, g.Warn = true, !ok
	return g
}

// checkLoad adds the checks of the load generator and the machine.
func (t *trial) checkLoad(c *checklist, late *lateness) {
	s := c.summary
	lag := t.generator(s)
	if t.kind().OnlyProbesService() {
		c.add(t.skippedProbes())
	} else {
		c.add(t.sent(s))
	}
	c.add(lag, late.all)
	if !t.Facts.Virtual {
		t.checkLagInLatency(c, lag.Pass, late)
	}
	if g, affects, ok := t.arrivals(lag.Pass, late); ok {
		c.add(g, affects)
	}
	if g, ok := t.agentsGate(); ok {
		groups := workloadGroups()
		if s.Application != nil { // the application's outages are measured from the agents' requests
			groups = append(groups, outageGroups()...)
		}
		c.add(g, always(groups...))
	}
	u := t.usage()
	if u == nil || t.end <= 0 {
		return
	}
	c.add(t.busy(u), late.all)
	c.add(t.collector(u), func(p *metricPeriod) []Impact { return slices.Concat(late.all(p), byTime(ms(u.PauseMax), groupTail)) })
	if u.Machine != nil {
		c.add(t.noise(u.Machine, lag.Pass, late))
	}
}

// sent checks that the scheduled requests were sent. Sessions may run out during a fault, and the
// requests that are dropped then count as failed. Drops before the first fault mean that the load was
// not the scenario's.
func (t *trial) sent(s *Summary) (Gate, scope) {
	before := countsOf(t.dueIn(0, t.healthyUntil()), t.Facts.Deadline)
	saw := fmt.Sprintf("%d of %d requests were never sent because no client session was free. Before the first fault, it was %d of %d.",
		s.Counts.Dropped, s.Counts.Due, before.Dropped, before.Due)
	do := "Raise load.max_in_flight, or lower the rate."
	if float64(before.Dropped) > unsentShare*float64(before.Due) {
		return gate(GateSent, false, fmt.Sprintf("%s The threshold is %.0f%%.", saw, 100*unsentShare), do), always(append(workloadGroups(), outageGroups()...)...)
	}
	return warning(GateSent, s.Counts.Dropped == 0, saw, do), func(p *metricPeriod) []Impact {
		c, failed, notGood := t.outcomes(p.load)
		dropped := float64(c.Dropped)
		return slices.Concat(
			byFraction(ratio(dropped, failed), groupErrors),
			byFraction(ratio(dropped, notGood), groupSLO, groupRecovery),
			byFraction(ratio(dropped, float64(c.Due)), speedGroups()...))
	}
}

// skippedProbes warns of probes that had no free connection outside an outage. They were due while the
// service was slow, so they count against the slowest requests. A single gap that they leave is covered by
// the bounds of the outages.
func (t *trial) skippedProbes() (Gate, scope) {
	saw := fmt.Sprintf("Outside the outages, nines skipped %s because all its connections were waiting for responses. That does not count as an error.", humanize.Count(len(t.unsent), "probe"))
	return warning(GateSent, len(t.unsent) == 0, saw, "Probe less often, or lower --timeout if requests hang."), func(p *metricPeriod) []Impact {
		c, failed, notGood := t.outcomes(p.load)
		skipped := float64(countBetween(t.unsent, p.from, p.to))
		share := ratio(skipped, skipped+float64(c.Due))
		return slices.Concat(
			byFraction(ratio(skipped, skipped+failed), groupErrors),
			byFraction(ratio(skipped, skipped+notGood), groupSLO, groupRecovery),
			byFraction(share/(1-0.5), groupP50), byFraction(share/(1-0.9), groupP90),
			byFraction(share/(1-0.99), groupP99), byFraction(share/(1-0.999), groupTail),
			hiding(byFraction(share, append(outageGroups(), groupThroughput, groupCost)...)))
	}
}

// lagging compares the p99 of the send lag with the p99 of the response time, which includes it.
func lagging(s *Summary, late *lateness) (Gate, scope) {
	lag, response := float64(s.Lag.P99), float64(s.Response.P99)
	saw := fmt.Sprintf("The p99 of the send lag is %s, and the p99 of the response time, which includes it, is %s.", humanize.Millis(s.Lag.P99), humanize.Millis(s.Response.P99))
	ok := math.IsNaN(lag) || math.IsNaN(response) || lag <= lagOfResponse*response
	return warning("lag against response", ok, saw, "Compare service times, which exclude the lag, or stop other work on the machine."),
		func(p *metricPeriod) []Impact { return latencyImpacts(late.lag(p), 0) }
}

// arrivals checks that the scheduled and the actual send times are as regular or as random as the
// scenario specifies. Wrong scheduled times are a bug in the load generator. Bursty send times are only
// a warning if the lag is within its threshold. ok is false if the arrival process is unknown or there
// are too few arrivals.
func (t *trial) arrivals(punctual bool, late *lateness) (g Gate, affects scope, ok bool) {
	want, known := map[string]float64{"poisson": 1, "constant": 0}[t.Facts.Arrivals]
	stopped := t.Facts.Interrupted != nil && t.Facts.Interrupted.Why != ""                                 // a killed watch lacks the probes that were in flight
	if !known || len(t.load) == 0 || t.Facts.Cut || stopped || t.Thinned != nil || len(t.Facts.Away) > 0 { // thinned arrivals look random whatever the arrival process
		return Gate{}, nil, false
	}
	b := t.arrivalBins()
	due, chance := t.dispersion(b, func(s *bench.Sample) time.Duration { return s.Due })
	sent, _ := t.dispersion(b, func(s *bench.Sample) time.Duration { return s.Sent })
	if b.n < leastArrivalBins || math.IsNaN(due) || math.IsNaN(sent) {
		return Gate{}, nil, false
	}
	slack := dispersionSlack
	if want > 0 {
		slack += 2 * (chance.Hi - 1)
	}
	off := func(index float64) bool { return math.Abs(index-want) > slack }
	const name = GateArrivals
	saw := fmt.Sprintf("The burstiness of the load (variance over mean, in buckets of %s) was %.2f as scheduled and %.2f as sent. For %s arrivals it should be %.0f ± %.2f.",
		b.width, due, sent, t.Facts.Arrivals, want, slack)
	miscounted := false
	if b.expected > 0 {
		bound := 2 + 4*math.Sqrt(want*b.expected)
		miscounted = math.Abs(float64(len(t.load))-b.expected) > bound
		saw += fmt.Sprintf(" The load had %d requests, and should have %.0f ± %.0f.", len(t.load), b.expected, bound)
	}
	if off(due) || miscounted {
		if !t.kind().HasScenario() { // a watch skips probes while the service is slow
			return Gate{}, nil, false
		}
		return gate(name, false, saw, "The load generator did not schedule the arrivals that the scenario asks for. Report this as a bug."), nil, true
	}
	if off(sent) && !punctual {
		return gate(name, false, saw, relieveMachine), late.all, true
	}
	return warning(name, !off(sent), saw, relieveMachine), late.all, true
}

// arrivalBins are the bins in which arrivals are counted.
type arrivalBins struct {
	n        int
	of       func(at time.Duration) int // returns the bin of a time
	width    string                     // the bin width, as worded in the check's message
	expected float64                    // total arrivals; 0 for a steady rate, which is estimated from the data
}

// arrivalBins returns bins of equal length or, if the rate varies, of equal expected arrivals. On the
// time scale of the cumulative rate, the intended process has rate 1 (Cox and Lewis, The Statistical
// Analysis of Series of Events, 1966, §2.3), so these bins have the dispersion of a steady process.
func (t *trial) arrivalBins() arrivalBins {
	width := max(arrivalBin, t.end*perArrivalBin/time.Duration(len(t.load)))
	p := t.Facts.Profile
	if p == nil {
		return arrivalBins{n: int(t.end / width), of: func(at time.Duration) int { return int(at / width) }, width: width.Round(time.Millisecond).String()}
	}
	expected := p.Expected(t.end)
	all := expected(t.end)
	if !(all > 0) {
		return arrivalBins{}
	}
	each := math.Ceil(all * width.Seconds() / t.end.Seconds())
	return arrivalBins{
		n: int(all / each), of: func(at time.Duration) int { return int(expected(at) / each) },
		width: fmt.Sprintf("%.0f expected arrivals", each), expected: all,
	}
}

// dispersion returns the index of dispersion of the operations per bin, and its range for a Poisson
// process. at selects each operation's time, which may be [bench.Never].
func (t *trial) dispersion(b arrivalBins, at func(*bench.Sample) time.Duration) (float64, stats.Interval) {
	counts := make([]int, b.n)
	for _, s := range t.load {
		if x := at(s); x >= 0 && x < t.end {
			if i := b.of(x); i < len(counts) {
				counts[i]++
			}
		}
	}
	return stats.Dispersion(counts)
}

// busy checks the load generator's utilization. A saturated generator cannot send on time.
func (t *trial) busy(u *results.Usage) Gate {
	share := u.Generator.Seconds() / t.end.Seconds()
	return gate(GateBusy, share <= busyShare,
		fmt.Sprintf("The load generator was busy for %.1f%% of the time. The threshold is %.0f%%. Together with the nodes, it used %.0f%% of %d cores.",
			100*share, 100*busyShare, 100*ratio(t.Facts.CPU.Seconds(), t.end.Seconds()*float64(u.Cores)), u.Cores),
		"The load generator is at its limit. Lower the rate, or use load agents.")
}

// collector checks the garbage collector's pauses. They stop the load generator and in-process nodes
// alike, and must not be mistaken for stalls of the system.
func (t *trial) collector(u *results.Usage) Gate {
	bound := time.Duration(lagShare * float64(t.Facts.Deadline))
	return gate(GatePauses, u.PauseMax <= bound,
		fmt.Sprintf("The garbage collector paused nines %d times, for %v in total and at most %v at once. The threshold is %v.", u.Pauses, u.PauseTotal.Round(time.Microsecond), u.PauseMax.Round(time.Microsecond), bound),
		relieveMachine)
}

// noise checks competition for CPU time. It fails the trial if the load was late too, and otherwise
// warns.
//
// The three signals differ in what they can affect. CPU pressure counts the trial's own threads, and the
// hypervisor stops the load generator together with the nodes, so the send lag measures the stalls of
// both. Other processes can also delay the nodes alone, which only their latency shows.
func (t *trial) noise(m *results.Noise, punctual bool, late *lateness) (Gate, scope) {
	cores := t.end.Seconds() * float64(max(1, m.Cores))
	stalled, steal, others := m.Stalled.Seconds()/t.end.Seconds(), m.Steal.Seconds()/cores, m.Others.Seconds()/cores
	saw := fmt.Sprintf("Other processes used %.1f%% of the CPU time (threshold %.0f%%), the hypervisor took %.1f%% (threshold %.0f%%), and a thread was waiting for a CPU %.1f%% of the time (threshold %.0f%%).",
		100*others, 100*othersShare, 100*steal, 100*stealShare, 100*stalled, 100*stalledShare)
	do := relieveMachine
	switch {
	case t.Facts.Shared != nil && steal <= stealShare:
		saw, do = saw+" The other trials of this run count as other processes.", "Lower --jobs."
	case others > othersShare:
	case steal > stealShare:
		saw, do = saw+" The host of this virtual machine is busy.", "Repeat the trial, or use dedicated CPU cores."
	case stalled > stalledShare:
		saw, do = saw+" The trial's own threads competed for the CPU.", "Lower the rate, or use more CPU cores."
	}
	g := gate(GateNoise, others <= othersShare && steal <= stealShare && stalled <= stalledShare, saw, do)
	if punctual {
		g = warned(g)
	}
	return g, func(p *metricPeriod) []Impact {
		out := slices.Concat(late.all(p), byFraction(steal, latencyGroups()...))
		if t.Facts.Arrivals == closedLoop { // closed-loop throughput depends on the available CPU time
			out = append(out, byFraction(steal+others, groupThroughput)...)
		}
		if others > othersShare {
			baseline := late.summary.Steady.Response.ofSuccessful()
			delay := baseline.P99
			if math.IsNaN(float64(delay)) {
				delay = baseline.Max
			}
			out = slices.Concat(out, unbounded(latencyGroups()...), byTime(2*min(delay, p.length()), groupDowntime, groupDuration))
		}
		return out
	}
}

// independents checks that each percentile rests on enough independent requests.
func independents(s *Summary) (Gate, scope) {
	var weak []string
	var groups []MetricGroup
	for _, x := range s.Independent {
		if s.Weak(x.Of, x.Q) {
			weak = append(weak, fmt.Sprintf("%s p%.6g has %.0f of %d", x.Of, 100*x.Q, x.N, x.Need))
			groups = append(groups, latencyGroups()[min(3, slices.Index(shownQuantiles, x.Q))])
		}
	}
	saw := "Every percentile has enough independent requests for a confidence interval."
	if len(weak) > 0 {
		saw = "Some percentiles have fewer independent requests than a 95% confidence interval needs: " + strings.Join(weak, ", ") + "."
	}
	g := warning(GateIndependent, len(weak) == 0, saw, "Slow requests came in clusters, as in an outage. Repeat the trial to see how much these percentiles vary.")
	return g, func(p *metricPeriod) []Impact {
		if p.kind != wholeTrial {
			return nil
		}
		return unbounded(groups...)
	}
}

// checkHealthBefore adds a check for each fault after the first, because an episode that begins
// unhealthy also measures the previous fault. That is no reason to fail the trial, so it only warns.
//
// The workload's requests show the health. If none was due, as in a closed loop whose sessions all
// wait, the probes do. If there are no probes either, the health is unknown.
func (t *trial) checkHealthBefore(c *checklist) {
	noun, do := "injection", "Leave more time between faults."
	if t.kind().IsWatch() {
		noun, do = "annotation", "Annotate while the service is healthy."
	}
	for k := 1; k < len(t.faults); k++ {
		f := t.faults[k]
		start := f.begins() // stage faults are meant to degrade the cluster
		from, to := max(0, start-healthyTime), min(start, t.end)
		what, ops := "requests", withoutAborts(t.dueIn(from, to))
		if len(ops) == 0 {
			what, ops = "probes", t.probesIn(from, to)
		}
		ops = slices.DeleteFunc(slices.Clone(ops), func(s *bench.Sample) bool { // ignore requests that the fault may have hit in flight
			return !s.Good(t.Facts.Deadline) && s.Done >= start && s.Due+t.Facts.Deadline >= start
		})
		n := countsOf(ops, t.Facts.Deadline)
		unmeasured := from >= to // the window lies after the measured period
		saw := fmt.Sprintf("In the %v before %s %d, %d of %d %s succeeded within the deadline. At least %.0f%% should.", healthyTime, noun, f.index+1, n.Good, n.Due, what, 100*healthyRatio)
		behind := len(f.Behind) > 0 && !t.overlapped(f)
		if behind {
			saw += " Replication to " + strings.Join(f.Behind, ", ") + " had not caught up."
		}
		g := warning(HealthGate(f.index), !behind && (unmeasured || n.Due > 0 && float64(n.Good) >= healthyRatio*float64(n.Due)), saw, do)
		c.add(g, func(p *metricPeriod) []Impact {
			switch {
			case p.kind != duringEpisode || p.episode != f.index:
				return nil
			case behind:
				return unbounded(append(workloadGroups(), outageGroups()...)...)
			}
			return t.unhealthy(ops, p)
		})
	}
}

// HealthGate returns the name of the validity check of the system's health before an episode. Episodes
// are numbered from 0.
func HealthGate(episode int) string { return fmt.Sprintf("health before fault %d", episode+1) }

// probesIn returns the probes that were due in [from, to).
func (t *trial) probesIn(from, to time.Duration) []*bench.Sample {
	var out []*bench.Sample
	for i := range t.Samples {
		if s := &t.Samples[i]; t.isProbe(s) && s.Due >= from && s.Due < to {
			out = append(out, s)
		}
	}
	return out
}
