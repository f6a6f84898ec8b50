package downtime

import (
	"math"

	"nines/analysis/internal/record"
	"nines/bench"
	"nines/results/measure/outage"
)

// degraded reports whether more requests were late, or more failed, during a fault than the time before the first
// fault explains.
func (t *trial) degraded(f record.Span) bool {
	active := t.ActivePeriod(f)
	if t.isInstant(f) {
		active = record.Period{From: f.Start, To: f.Limit}
	}
	before := t.DueIn(t.settledAt, t.UnaffectedUntil(t.HealthyUntil()))
	// A node that is down refuses its own clients, whatever the system does.
	failedElsewhere := func(s *bench.Sample) bool {
		return s.Outcome != bench.OK && !t.SentToAny(s, f.Nodes)
	}
	worse := func(during record.Ops) bool {
		return moreFrequent(t.late, before, during) || moreFrequent(failedElsewhere, before, during)
	}
	// The healing may do harm of its own, but must not dilute that of the fault.
	return worse(t.DueIn(active.From, active.To)) || worse(t.DueIn(f.Start, f.End))
}

// late reports whether the system held a request beyond the deadline. The stalls of nines do not count.
func (t *trial) late(s *bench.Sample) bool {
	if s.Sent == bench.Never || s.Done <= s.Sent+t.Facts.Deadline {
		return false
	}
	inFlight := outage.Outage{From: s.Sent, To: s.Done}
	return inFlight.Length()-outage.Overlap(t.blind.Stalls, inFlight) > t.Facts.Deadline
}

// moreFrequent reports whether a property is more frequent in the second sample than in the first, by over three
// standard errors. If the first sample never has it, one occurrence is enough.
func moreFrequent(has func(*bench.Sample) bool, first, second record.Ops) bool {
	fraction := func(all record.Ops) (fraction, size float64) {
		var n float64
		for s := range all.All {
			if has(s) {
				n++
			}
		}
		size = float64(max(1, all.Len()))
		return n / size, size
	}
	p, n := fraction(first)
	q, m := fraction(second)
	return q > p+3*math.Sqrt(p*(1-p)*(1/n+1/m))
}
