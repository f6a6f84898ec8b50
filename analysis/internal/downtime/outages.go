package downtime

import (
	"cmp"
	"slices"
	"time"

	"nines/analysis/internal/number"
	"nines/analysis/internal/record"
	"nines/bench"
	"nines/results/measure/outage"
)

// notMeasured is the result for a stream without probes.
var notMeasured = Outages{Total: number.NaN(), Max: number.NaN(), Resolution: number.NaN(), Threshold: number.NaN()}

// outages measures the outages of a probe stream over the measured period. If the stream is one kind of
// operation, whole holds the gaps of all probes.
func (t *trial) outages(st *probeStream, whole []outage.Gap) outages {
	if st.Period <= 0 || st.probes.Len() == 0 || t.ClientFailed() {
		return outages{gaps: notMeasured, slo: notMeasured}
	}
	blind, pauses := t.blind, t.probePauses(st)
	if len(pauses) > 0 {
		extended := *blind
		extended.Unobserved = slices.Concat(blind.Unobserved, pauses)
		blind = &extended
	}
	out := t.replay(st, t.rule(st.Cadence), blind, whole)
	st.addPauses(&out.gaps, pauses, t.End)
	t.doubtRecovery(&out.gaps, st.Period)
	slo := st.sloGaps(blind, t.End)
	out.slo = st.summarize(slo, st.Period)
	out.slo.Uncounted = Unobserved(&out.gaps)
	t.addOrdinaryPauses(&out.slo, st, slo, 0)
	out.sloSlack = t.Facts.Deadline + st.Period - st.Step
	out.latency = min(t.Facts.Deadline, t.usualLatency(st.probes.DueIn(-bench.Never, time.Minute)))
	return out
}

// usualLatency estimates the median latency of a healthy service, from the requests that succeeded before the first
// fault. It takes the best group of them, because an outage may have delayed most. It is 0 if none succeeded.
func (t *trial) usualLatency(all record.Ops) time.Duration {
	const groupSize = 100
	var group []time.Duration
	lowest := bench.Never
	for s := range all.DueIn(-bench.Never, t.HealthyUntil()).All {
		if s.Outcome == bench.OK {
			group = append(group, s.Service())
		}
		if len(group) == groupSize {
			lowest = min(lowest, outage.Median(group))
			group = group[:0]
		}
	}
	if lowest == bench.Never {
		return outage.Median(group)
	}
	return lowest
}

// replay passes a stream through a meter, up to the end of the measured period.
func (t *trial) replay(st *probeStream, rule outage.Rule, blind *outage.BlindSpots, whole []outage.Gap) outages {
	meter := outage.NewMeter(rule, blind)
	meter.Others = st.othersBetween
	found := outage.Including(meter.Replay(st.inSendOrder(t.End), t.End), whole)
	for _, a := range t.Facts.Away {
		if a.Slept > 0 { // the trial's clock stopped, so there is no gap
			found = append(found, outage.Gap{From: a.From, To: a.To, Upper: a.To - a.From + a.Slept, Verdict: outage.Unobserved})
		}
	}
	out := outages{stream: st, found: found, gaps: st.summarize(found, rule.Shortest())}
	// The last success can precede the cause of an outage by an ordinary pause, which is at least a period, and the
	// scheduler can add to that. A gap that starts any earlier has another cause, such as an earlier fault.
	ordinary := (meter.Floor() + rule.Step) / outage.Factor
	out.gapSlack = min(rule.Shortest()+rule.Step, ordinary+outage.ShortSilence)
	t.addOrdinaryPauses(&out.gaps, st, found, meter.Floor())
	if excused := number.Millis(meter.LongestExcused()); excused > out.gaps.Threshold { // Threshold alone is no bound then
		out.gaps.NoiseFloor = max(out.gaps.NoiseFloor, excused)
	}
	if len(t.Spans) > 0 {
		out.gapSlack += st.latencySpread(t.HealthyUntil())
	}
	return out
}

// addOrdinaryPauses records the floor that the ordinary pause sets, and the time in the pauses below it. A
// service can have millions of those, so they get one entry for each period between faults.
func (t *trial) addOrdinaryPauses(to *Outages, st *probeStream, gaps []outage.Gap, floor time.Duration) {
	if number.Millis(floor) > to.Threshold {
		to.Floor = number.Millis(floor)
	}
	var limits []time.Duration
	for _, f := range t.Spans {
		limits = append(limits, f.Start, f.Limit)
	}
	slices.Sort(limits)
	var down, ordinary []outage.Outage
	for _, g := range gaps {
		switch g.Verdict {
		case outage.Down:
			down = append(down, g.Outage)
		case outage.Ordinary:
			ordinary = append(ordinary, outage.Outage{From: g.To - g.Upper, To: g.To})
		}
	}
	slices.SortFunc(ordinary, func(a, b outage.Outage) int { return cmp.Compare(a.From, b.From) })
	period := -1
	var until time.Duration
	for _, o := range ordinary {
		o.From = max(o.From, until) // both views may have the same pause
		counted := outage.Overlap(down, o)
		length := o.Length() - counted
		if length <= 0 || counted > 0 && length <= st.Period { // the two views of an outage end up to a period apart
			continue
		}
		until = o.To
		if i, _ := slices.BinarySearch(limits, o.To); i != period {
			period = i
			to.Uncounted = append(to.Uncounted, Outage{Start: number.Millis(o.From), Reason: reason(outage.Ordinary)})
		}
		entry := &to.Uncounted[len(to.Uncounted)-1]
		entry.Length = number.Millis(o.To) - entry.Start
		entry.Upper += number.Millis(length)
		entry.Lag = max(entry.Lag, number.Millis(st.maxLag(o)))
	}
}

// summarize sums up a list of gaps. shortest is the shortest outage that could have been reported.
func (st *probeStream) summarize(list []outage.Gap, shortest time.Duration) Outages {
	out := Outages{Measured: true, Resolution: number.Millis(st.Period), Threshold: number.Millis(shortest)}
	var total, longest, shorter time.Duration
	for _, g := range list {
		switch g.Verdict {
		case outage.Down:
			total += g.Length()
			longest = max(longest, g.Length())
			out.List = append(out.List, st.outageOf(g))
		case outage.Unobserved:
			out.Uncounted = append(out.Uncounted, st.outageOf(g))
		case outage.Short:
			out.Shorter++
			shorter += g.Length()
		default:
			out.NoiseFloor = max(out.NoiseFloor, number.Millis(g.Upper))
		}
	}
	out.Count = len(out.List)
	out.Total = number.Millis(total)
	out.Max = number.Millis(longest)
	out.ShorterTotal = number.Millis(shorter)
	return out
}

func (st *probeStream) outageOf(g outage.Gap) Outage {
	return Outage{
		Start:    number.Millis(g.From),
		Length:   number.Millis(g.Length()),
		Censored: g.Censored,
		Lag:      number.Millis(st.maxLag(g.Outage)),
		Lower:    number.Millis(g.Lower),
		Upper:    number.Millis(g.Upper),
		Reason:   reason(g.Verdict),

		PartlyUnobserved: g.PartlyUnobserved,
	}
}

// reason returns the value of [Outage].Reason.
func reason(v outage.Verdict) string {
	if v == outage.Down {
		return ""
	}
	return v.String()
}

// maxLag is the largest send lag of the probes that were due during an outage.
func (st *probeStream) maxLag(o outage.Outage) time.Duration {
	var worst time.Duration
	for p := range st.dueIn(o.From, o.To) {
		worst = max(worst, p.lag)
	}
	return worst
}
