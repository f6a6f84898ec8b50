package analysis

import (
	"cmp"
	"slices"
	"time"

	"nines/internal/outage"
	"nines/internal/radixsort"
)

// notMeasured is the result for a stream without probes.
var notMeasured = Outages{Total: MS(nan), Max: MS(nan), Resolution: MS(nan), Threshold: MS(nan)}

// outages measures the outages of a probe stream over the measured period. The argument checked has the
// meaning of the field of [streamSet].
func (t *trial) outages(st *probeStream, checked bool) outages {
	if st.Period <= 0 || len(st.probes) == 0 || t.clientFailed() {
		return outages{gaps: notMeasured, slo: notMeasured}
	}
	rule := t.rule(st, checked)
	blind, pauses := t.blind, t.probePauses(st)
	if len(pauses) > 0 {
		blind = &outage.BlindSpots{Unobserved: slices.Concat(blind.Unobserved, pauses), Stalls: blind.Stalls}
	}
	gaps := t.gaps(st, rule, blind)
	st.addPauses(&gaps, pauses, t.end)
	var slo []outage.Gap
	for _, o := range st.sloOutages(t.end) {
		for _, part := range blind.Remove(o, st.Period) {
			slo = append(slo, outage.Gap{Outage: part, Lower: max(0, part.Length()-st.Period), Upper: part.Length() + st.Period})
		}
	}
	slack := rule.Shortest() + rule.Step
	if len(t.faults) > 0 {
		slack += st.latencySpread(t.healthyUntil())
	}
	out := outages{gaps: gaps, gapSlack: slack, slo: st.summarize(slo, st.Period), sloSlack: t.Facts.Deadline}
	out.slo.Uncounted = slices.DeleteFunc(slices.Clone(gaps.Uncounted), func(o Outage) bool { return o.Reason != reason(outage.Unobserved) })
	return out
}

// rule returns the rule for a stream. A watch has a fixed minimum length, which its live output used too.
// Any other trial takes the threshold from the time before its first fault.
func (t *trial) rule(st *probeStream, checked bool) outage.Rule {
	if t.Facts.MinOutage > 0 {
		return outage.FixedRule(st.Cadence, t.Facts.MinOutage)
	}
	var usual time.Duration
	if len(t.faults) > 0 { // without faults, no part of the trial is known to be healthy
		usual = usualPause(st.successes(), t.healthyUntil())
	}
	if !checked {
		usual = min(usual, t.Facts.Deadline)
	}
	return outage.NewRule(st.Cadence, usual)
}

// usualPause is the 99.9th percentile (nearest rank) of the times between consecutive successes in
// [0, until).
func usualPause(successes []time.Duration, until time.Duration) time.Duration {
	lo, _ := slices.BinarySearch(successes, 0)
	hi, _ := slices.BinarySearch(successes, until)
	if hi-lo < 2 {
		return 0
	}
	between := make([]time.Duration, 0, hi-lo-1)
	for i := lo + 1; i < hi; i++ {
		between = append(between, successes[i]-successes[i-1])
	}
	radixsort.Times(between)
	return between[rank(0.999, len(between))-1]
}

// gaps replays a stream through a meter, up to the end of the measured period.
func (t *trial) gaps(st *probeStream, rule outage.Rule, blind *outage.BlindSpots) Outages {
	gaps := outage.NewMeter(rule, blind).Replay(st.inSendOrder(), t.end)
	for _, a := range t.Facts.Away {
		if a.Slept > 0 { // the trial's clock stopped, so there is no gap
			gaps = append(gaps, outage.Gap{Outage: outage.Outage{From: a.From, To: a.To}, Upper: a.To - a.From + a.Slept, Verdict: outage.Unobserved})
		}
	}
	return st.summarize(gaps, rule.Shortest())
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
		o := Outage{Start: ms(g.From), Length: ms(g.Length()), Lower: ms(g.Lower), Upper: ms(g.Upper), Censored: g.Censored, Reason: reason(g.Verdict)}
		o.Lag = ms(st.maxLag(g.Outage))
		switch g.Verdict {
		case outage.Down:
			total, longest = total+g.Length(), max(longest, g.Length())
			out.List = append(out.List, o)
		case outage.Short:
			out.Shorter, shorter = out.Shorter+1, shorter+g.Length()
		case outage.Noise:
			out.NoiseFloor = max(out.NoiseFloor, o.Upper)
		default:
			out.Uncounted = append(out.Uncounted, o)
		}
	}
	out.Count, out.Total, out.Max, out.ShorterTotal = len(out.List), ms(total), ms(longest), ms(shorter)
	return out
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
	byDue := func(p probeResult, t time.Duration) int { return cmp.Compare(p.due, t) }
	lo, _ := slices.BinarySearchFunc(st.probes, o.From, byDue)
	hi, _ := slices.BinarySearchFunc(st.probes, o.To, byDue)
	var worst time.Duration
	for _, p := range st.probes[lo:hi] {
		worst = max(worst, p.lag)
	}
	return worst
}
