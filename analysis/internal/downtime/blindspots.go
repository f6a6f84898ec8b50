package downtime

import (
	"slices"
	"sort"
	"time"

	"nines/analysis/internal/number"
	"nines/bench"
	"nines/internal/radixsort"
	"nines/results"
	"nines/results/measure/outage"
)

// blindSpots returns the periods in which the prober was the reason for missing responses.
func (t *trial) blindSpots() *outage.BlindSpots {
	f := &t.Facts
	periods := func(list []results.Away) (out []outage.Outage) {
		for _, a := range list {
			out = append(out, outage.Outage{From: a.From, To: a.To})
		}
		return out
	}
	blind := &outage.BlindSpots{Unobserved: periods(f.Away), Stalls: periods(f.Stalls)}
	for _, i := range f.Incidents {
		if i.Kind == results.Reconnecting {
			blind.Reconnects = append(blind.Reconnects, outage.Outage{From: i.From, To: i.To})
		}
	}
	if t.Kind().HasScenario() { // a watch recorded its stalls
		t.addStalls(blind)
	}
	return blind
}

// addStalls adds the periods in which a probe was overdue and none was sent.
func (t *trial) addStalls(blind *outage.BlindSpots) {
	var late []*bench.Sample
	for i := range t.Samples {
		if s := &t.Samples[i]; s.Sent-s.Due > t.Facts.Probe && s.Sent != bench.Never && t.IsProbe(s) {
			late = append(late, s)
		}
	}
	radixsort.By(late, func(s *bench.Sample) time.Duration { return s.Sent })
	previous := -bench.Never
	for _, s := range late {
		stall := outage.Outage{From: s.Due, To: s.Sent}
		if previous > s.Due {
			stall.From = previous + t.Facts.Probe
		}
		if stall.Length() > t.Facts.Probe {
			blind.AddStall(stall)
		}
		previous = s.Sent
	}
}

// probePauses returns the unusually long periods in which an imported history has no probe of a stream in
// flight. A trial of nines records when it did not probe.
func (t *trial) probePauses(st *probeStream) (pauses []outage.Outage) {
	if !t.Kind().IsImported() || !t.Kind().HasTimes() {
		return nil
	}
	probes := slices.DeleteFunc(slices.Collect(st.inSendOrder(t.End)), func(p outage.Probe) bool { return p.Outcome == outage.Unsent })
	between := []time.Duration{0}
	for i := 1; i < len(probes); i++ {
		between = append(between, probes[i].Sent-probes[i-1].Sent)
	}
	radixsort.Times(between)
	maxIdle := outage.MaxIdle(max(st.Period, between[(len(between)-1)/2]))
	busyUntil, waitingUntil := time.Duration(0), -bench.Never
	for _, p := range append(probes, outage.Probe{Sent: t.End, Done: t.End}) {
		if sent := min(p.Sent, t.End); sent-busyUntil > maxIdle && sent > waitingUntil {
			pauses = append(pauses, outage.Outage{From: busyUntil, To: sent})
		}
		if p.Done == bench.Never { // the next probe may have waited for this one's timeout
			p.Done, waitingUntil = p.Sent, p.Sent+t.Facts.Abandon+maxIdle
		}
		busyUntil = max(busyUntil, p.Done)
	}
	return pauses
}

// addPauses lists the pauses of a stream as unobserved. The meter does not see a pause before the first
// probe, so that one is added to the uncounted gaps too.
func (st *probeStream) addPauses(to *Outages, pauses []outage.Outage, end time.Duration) {
	for _, pause := range pauses {
		gap := outage.Gap{Outage: pause, Upper: pause.Length()}
		to.Unobserved = append(to.Unobserved, st.summarize(outage.Clip([]outage.Gap{{Outage: pause}}, end), 0).List...)
		if gap.Verdict = outage.Unobserved; pause.From == 0 && st.probes.DueIn(-bench.Never, pause.To).Len() == 0 {
			to.Uncounted = append(st.summarize([]outage.Gap{gap}, 0).Uncounted, to.Uncounted...)
		}
	}
}

// covers reports whether one of the outages includes a time.
func (o *Outages) covers(at time.Duration) bool {
	i := sort.Search(len(o.List), func(i int) bool { return o.List[i].Start+o.List[i].Length > number.Millis(at) })
	return i < len(o.List) && o.List[i].Start <= number.Millis(at)
}

// doubtRecovery marks a gap that lasts from the last injection or healing until the end of the trial. Nothing shows
// that the service ever came back. spacing is that of the stream's requests.
func (t *trial) doubtRecovery(o *Outages, spacing time.Duration) {
	last := -bench.Never
	for _, f := range t.Spans {
		for _, at := range []time.Duration{f.Start, f.Injected, f.End} {
			if at < t.End {
				last = max(last, at)
			}
		}
	}
	o.openFrom(last+spacing, t.End-spacing)
}
