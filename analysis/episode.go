package analysis

import (
	"math"
	"slices"
	"time"

	"nines/bench"
	"nines/internal/base/faultnodes"
)

// episodes returns one episode for each fault interval, in the same order.
func (t *trial) episodes(p probeOutages) []Episode {
	out := make([]Episode, len(t.Faults))
	for i, f := range t.Faults {
		out[i] = Episode{
			Step: f.Step, Fault: f.Fault, NA: f.NA, Error: f.Error, Nodes: f.Nodes, Evidence: f.Evidence, Failed: f.Failed,
			Start: ms(f.Start), HealFrom: ms(f.HealFrom), End: ms(f.End), Until: MS(nan),
			Detect: MS(nan), Back95: MS(nan), HealBack: MS(nan), Baseline: nan, LostOps: nan,
			Inject: noWindow, Heal: noWindow, InDoubt: t.inDoubt(nil), Orphaned: t.inDoubt(nil),
			For: plannedDuration(f), Out: noStretches, OutSLO: noStretches, OutReads: noStretches, OutWrites: noStretches, InjectReach: noReach, HealReach: noReach, Lasting: noLasting,
			Outcome: Outcome{After: MS(nan), Timeouts: MS(nan)},
			Targets: faultnodes.Describe(&f),
		}
	}
	base, application := t.baseline(), []outages{t.application()}
	doubts := t.byFault(t.doubts())
	for k, f := range t.faults {
		e := &out[f.index]
		if f.Start >= t.end { // the fault started after the load had ended
			continue
		}
		e.Until = ms(f.limit)
		if !t.overlapped(f) {
			e.Behind = f.Behind
		}
		e.InDoubt, e.Orphaned = t.inDoubt(doubts[k]), t.inDoubt(orphaned(doubts[k], f.Nodes))
		e.Inject = window(p.cluster, f.Start, f.HealFrom)
		e.Heal = window(p.cluster, f.HealFrom, f.limit)
		for i, node := range p.nodes {
			out, _, _ := downtimeOf(node, f)
			e.ByNode = append(e.ByNode, EpNode{
				Node:   t.Facts.Nodes[i],
				Inject: window(node, f.Start, f.HealFrom),
				Heal:   window(node, f.HealFrom, f.limit),
				Out:    out,
			})
		}
		e.Out, e.OutSLO, e.Unready = downtimeOf(p.cluster, f)
		for _, shard := range p.cluster {
			e.Unobserved = max(e.Unobserved, shard.gaps.unobservedIn(e.Start, e.Until))
		}
		e.ByKind = []EpKind{epKind(bench.Read, p.reads, f), epKind(bench.Write, p.writes, f)}
		e.OutReads, _, _ = downtimeOf(p.reads, f)
		e.OutWrites, _, _ = downtimeOf(p.writes, f)
		e.Writes = t.writesOf(k)
		requests := countsOf(phase{ranges: []stretch{{f.Start, min(f.End, t.end)}}}.of(t), t.Facts.Deadline)
		e.Requests = &requests
		if application[0].gaps.Measured {
			out, _, _ := downtimeOf(application, f)
			e.OutApplication = &out
		}
		e.InjectReach, e.HealReach = p.reach(f)
		t.recover(f, base, e)
		if !t.clientFailed() {
			e.Lasting = t.lasting(f, base, e)
		}
		e.Failover, e.Detect = t.failover(f, p)
		e.Outcome = t.outcome(f, p)
	}
	return out
}

func epKind(kind bench.Kind, owners []outages, f span) EpKind {
	k := EpKind{Kind: kind.String(), Inject: window(owners, f.Start, f.HealFrom), Heal: window(owners, f.HealFrom, f.limit)}
	_, k.OutSLO, _ = downtimeOf(owners, f)
	return k
}

// overlapped reports whether another fault was active when f started.
func (t *trial) overlapped(f span) bool {
	return slices.ContainsFunc(t.faults, func(o span) bool { return o.index != f.index && o.Start <= f.Start && o.End > f.Start })
}

// plannedDuration returns how long a fault was meant to last. For records without that value, it rounds
// the actual duration to two digits, which hides timer delays. It returns 0 if the fault was healed when
// the failover was complete, or was never healed.
func plannedDuration(f bench.Interval) MS {
	if f.Held > 0 || f.HealFrom == bench.Never {
		return 0
	}
	if f.For > 0 || f.HealFrom <= f.Injected {
		return ms(f.For)
	}
	lasted := float64(ms(f.HealFrom - f.Injected))
	digit := math.Pow(10, math.Floor(math.Log10(lasted))-1)
	return MS(math.Round(lasted/digit) * digit)
}

// noWindow is the [Window] of a trial without probes, in which nothing is measured.
var noWindow = Window{Gap: Outage{Start: MS(nan), Length: MS(nan), Lag: MS(nan)}, SLO: Outage{Start: MS(nan), Length: MS(nan), Lag: MS(nan)}}

// window returns the longest outages that started in [from, to).
func (o outages) window(from, to time.Duration) Window {
	if !o.gaps.Measured {
		return noWindow
	}
	return Window{
		Gap: o.gaps.longest(ms(from), ms(to), ms(o.gapSlack)),
		SLO: o.slo.longest(ms(from), ms(to), ms(o.sloSlack)),
	}
}

func (o Outages) longest(from, to, slack MS) Outage {
	var worst Outage
	for _, x := range o.List {
		if x.since(from, slack) && !x.since(to, slack) && x.Length > worst.Length {
			worst = x
		}
	}
	return worst
}

// since reports whether the outage started at or after t. One that lasted beyond t may appear to start
// up to slack earlier.
func (o Outage) since(t, slack MS) bool {
	return o.Start >= t || o.Start >= t-slack && o.Start+o.Length > t
}

// Recovery of throughput.
//
// Throughput has recovered when, over recoveryBins consecutive bins, it is at least 95% of the expected
// value, and no bin is below half of it. A single bin is too noisy: with Poisson arrivals at 2000 op/s,
// a healthy bin of 100 ms has 200 ± 14 arrivals, and one in four is below 95%. The burst of responses
// at the end of an outage must not make up for the deficit. Therefore only good completions count, by
// completion time, which excludes all but the last Deadline of the backlog, and the limit per bin keeps
// that remainder from hiding an empty bin.
//
// In an open loop, the expected value of a bin is its arrivals times the fraction that was served in the
// baseline, so the noise of the arrivals cancels. In a closed loop, where a stalled system gets no
// requests, it is the baseline's rate. The baseline lasts from when the system settled ([Steady]) to the
// first fault.
const (
	recoveryBins = 5
	recovered    = 0.95
	collapsed    = 0.5
	// minPerBin is the number of operations that a bin must hold. Bins are widened at low rates.
	minPerBin = 20
)

type baseline struct {
	rate  float64 // good completions per second; NaN if there is no baseline
	share float64 // good completions per arrival
	bin   time.Duration
}

func (t *trial) baseline() baseline {
	from, until := t.settledAt, t.healthyUntil()
	good := float64(countBetween(t.good, from, until))
	b := baseline{
		rate:  ratio(good, (until - from).Seconds()),
		share: ratio(good, float64(countBetween(t.due, from, until))),
		bin:   t.timelineBin,
	}
	if wide := minPerBin / b.rate; wide > b.bin.Seconds() && !math.IsInf(wide, 1) {
		b.bin = time.Duration(wide * float64(time.Second)).Round(TimelineBin)
	}
	return b
}

// recover fills in the episode's throughput metrics.
func (t *trial) recover(f span, base baseline, e *Episode) {
	e.Baseline = base.rate
	if !(base.rate > 0) || t.clientFailed() { // the negated form also catches a NaN rate
		return
	}
	c := throughputCurve{t, base, f.limit}
	if !c.fits(f.Start, 0) {
		return
	}
	inject, lost, censored := c.dip(f.Start, f.HealFrom)
	e.Back95, e.LostOps, e.Censored = ms(inject), lost, censored
	if back := f.Start + inject; back > f.HealFrom {
		e.HealBack = ms(back - f.HealFrom)
		return
	}
	if censored || !c.fits(f.HealFrom, 0) { // no full window after healing was observed
		return
	}
	// Any effect of healing shows within one window after it.
	heal, lost, censored := c.dip(f.HealFrom, f.End+recoveryBins*base.bin)
	e.HealBack, e.LostOps, e.Censored = ms(heal), e.LostOps+lost, censored
}

// A throughputCurve is the throughput from one fault to the next.
type throughputCurve struct {
	*trial
	base  baseline
	limit time.Duration
}

// dip finds the first window in [from, until) in which throughput was down. It always examines the
// window that starts at from. back is the time from from until recovery, or 0 if there was no dip, and
// lost is the integral of the deficit. If throughput did not recover by the limit, back is a lower bound
// and censored is true.
func (c throughputCurve) dip(from, until time.Duration) (back time.Duration, lost float64, censored bool) {
	i, found := 0, false
	for ; (i == 0 || c.at(from, i+recoveryBins) <= until) && c.fits(from, i); i++ {
		if !c.recoveredAt(from, i) {
			found = true
			break
		}
	}
	if !found {
		return 0, 0, false
	}
	for ; c.fits(from, i); i++ {
		if c.recoveredAt(from, i) {
			return c.at(from, i) - from, c.lost(from, i), false
		}
	}
	return c.at(from, i) - from, c.lost(from, i+recoveryBins-1), true
}

func (c throughputCurve) at(from time.Duration, i int) time.Duration {
	return from + time.Duration(i)*c.base.bin
}

// fits reports whether the window that starts at bin i ends by the limit.
func (c throughputCurve) fits(from time.Duration, i int) bool {
	return c.at(from, i+recoveryBins) <= c.limit
}

func (c throughputCurve) recoveredAt(from time.Duration, i int) bool {
	var served, expected float64
	for k := i; k < i+recoveryBins; k++ {
		s, e := c.bin(from, k)
		if s < collapsed*e {
			return false
		}
		served += s
		expected += e
	}
	return served >= recovered*expected
}

// lost integrates the deficit over the first n bins.
func (c throughputCurve) lost(from time.Duration, n int) (sum float64) {
	for i := range n {
		s, e := c.bin(from, i)
		sum += max(0, e-s)
	}
	return sum
}

// bin returns the good completions in a bin, and the expected number.
func (c throughputCurve) bin(from time.Duration, i int) (served, expected float64) {
	a, b := c.at(from, i), c.at(from, i+1)
	served = float64(countBetween(c.good, a, b))
	if c.Facts.Arrivals == closedLoop {
		return served, c.base.rate * c.base.bin.Seconds()
	}
	return served, c.base.share * float64(countBetween(c.due, a, b))
}

// closedLoop is the value of Facts.Arrivals for a closed loop.
const closedLoop = "closed"
