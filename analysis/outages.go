package analysis

import (
	"cmp"
	"slices"
	"time"

	"nines/internal/outage"
)

// notMeasured is the result for a stream without probes.
var notMeasured = Outages{Total: MS(nan), Max: MS(nan), Resolution: MS(nan), Threshold: MS(nan)}

// outages measures the outages of a probe stream over the measured period. If the stream is one kind of
// operation, whole holds the gaps of all probes.
func (t *trial) outages(st *probeStream, whole []outage.Gap) outages {
	if st.Period <= 0 || len(st.probes) == 0 || t.clientFailed() {
		return outages{gaps: notMeasured, slo: notMeasured}
	}
	rule := outage.RuleOfRun(st.Cadence)
	if t.kind().HasFixedMinOutage() {
		rule = outage.RuleOfWatch(st.Cadence, t.Facts.MinOutage)
	}
	blind, pauses := t.blind, t.probePauses(st)
	if len(pauses) > 0 {
		extended := *blind
		extended.Unobserved = slices.Concat(blind.Unobserved, pauses)
		blind = &extended
	}
	out := t.replay(st, rule, blind, whole)
	st.addPauses(&out.gaps, pauses, t.end)
	var slo []outage.Gap
	for _, o := range st.sloOutages(t.end) {
		for _, part := range blind.Remove(o, st.Period) {
			slo = append(slo, outage.Gap{Outage: part, Lower: max(0, part.Length()-st.Period), Upper: part.Length() + st.Period})
		}
	}
	out.slo = st.summarize(slo, st.Period)
	out.slo.Uncounted = out.gaps.unobserved()
	out.sloSlack = t.Facts.Deadline
	return out
}

// replay passes a stream through a meter, up to the end of the measured period.
func (t *trial) replay(st *probeStream, rule outage.Rule, blind *outage.BlindSpots, whole []outage.Gap) outages {
	meter := outage.NewMeter(rule, blind)
	found := outage.Including(meter.Replay(st.inSendOrder(t.end), t.end), whole)
	for _, a := range t.Facts.Away {
		if a.Slept > 0 { // the trial's clock stopped, so there is no gap
			found = append(found, outage.Gap{Outage: outage.Outage{From: a.From, To: a.To}, Upper: a.To - a.From + a.Slept, Verdict: outage.Unobserved})
		}
	}
	out := outages{stream: st, found: found, gaps: st.summarize(found, rule.Shortest()), gapSlack: rule.Shortest() + rule.Step}
	t.addOrdinaryPauses(&out.gaps, st, found, meter.Floor())
	if len(t.faults) > 0 {
		out.gapSlack += st.latencySpread(t.healthyUntil())
	}
	return out
}

// addOrdinaryPauses records the floor that the ordinary pause sets, and the time in the pauses below it. A
// service can have millions of those, so they get one entry for each period between faults.
func (t *trial) addOrdinaryPauses(to *Outages, st *probeStream, gaps []outage.Gap, floor time.Duration) {
	if ms(floor) > to.Threshold {
		to.Floor = ms(floor)
	}
	var limits []time.Duration
	for _, f := range t.faults {
		limits = append(limits, f.Start, f.limit)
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
		length := o.Length() - outage.Overlap(down, o)
		if o.Length() <= 0 || length <= 0 {
			continue
		}
		until = o.To
		if i, _ := slices.BinarySearch(limits, o.To); i != period {
			period = i
			to.Uncounted = append(to.Uncounted, Outage{Start: ms(o.From), Reason: reason(outage.Ordinary)})
		}
		entry := &to.Uncounted[len(to.Uncounted)-1]
		entry.Length = ms(o.To) - entry.Start
		entry.Upper += ms(length)
		entry.Lag = max(entry.Lag, ms(st.maxLag(o)))
	}
}

// sloOutages are the maximal periods, by due time, in which no probe was good: from the first
// probe that was not to the next that was. They last at least one period (less the rounding of
// due times), because in a shorter time not every node was probed.
func (st *probeStream) sloOutages(end time.Duration) []outage.Outage {
	least := st.Period - st.Period/100
	var out []outage.Outage
	var from time.Duration
	down := false
	upAgain := func(at time.Duration) {
		if at-from >= least && at > 0 {
			out = append(out, outage.Outage{From: max(0, from), To: at, Censored: at == end})
		}
		down = false
	}
	for i := 0; i < len(st.probes) && st.probes[i].due < end; {
		due, good := st.probes[i].due, false
		for ; i < len(st.probes) && st.probes[i].due == due; i++ {
			good = good || st.probes[i].good
		}
		switch {
		case good && down:
			upAgain(due)
		case !good && !down:
			from, down = due, true
		}
	}
	if down {
		upAgain(end)
	}
	return out
}

// summarize sums up a list of gaps. shortest is the shortest outage that could have been reported.
func (st *probeStream) summarize(list []outage.Gap, shortest time.Duration) Outages {
	out := Outages{Measured: true, Resolution: ms(st.Period), Threshold: ms(shortest)}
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
			out.NoiseFloor = max(out.NoiseFloor, ms(g.Upper))
		}
	}
	out.Count = len(out.List)
	out.Total = ms(total)
	out.Max = ms(longest)
	out.ShorterTotal = ms(shorter)
	return out
}

func (st *probeStream) outageOf(g outage.Gap) Outage {
	return Outage{
		Start:    ms(g.From),
		Length:   ms(g.Length()),
		Censored: g.Censored,
		Lag:      ms(st.maxLag(g.Outage)),
		Lower:    ms(g.Lower),
		Upper:    ms(g.Upper),
		Reason:   reason(g.Verdict),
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
	lo, _ := slices.BinarySearchFunc(st.probes, o.From, byDue)
	hi, _ := slices.BinarySearchFunc(st.probes, o.To, byDue)
	var worst time.Duration
	for _, p := range st.probes[lo:hi] {
		worst = max(worst, p.lag)
	}
	return worst
}
