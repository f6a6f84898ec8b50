package speed

import (
	"time"

	"nines/analysis/internal/number"
	"nines/analysis/internal/record"
	"nines/bench"
)

// Under describes how the load was served before the first fault, or in the [record.Load.ActivePeriod] of one
// fault. It covers the operations that were due in that period, whenever they completed.
type Under struct {
	Fault   string        `json:"fault,omitempty"` // empty for the period before the first fault
	Number  int           `json:"number"`          // the fault's number, from 1; 0 before the first fault
	Seconds float64       `json:"seconds"`
	Counts  record.Counts `json:"counts"`
	Reads   Served        `json:"reads"`
	Others  Served        `json:"others"`
	P99     number.MS     `json:"p99_ms"` // response time
	Tries   uint64        `json:"tries"`  // requests sent, including retries and hedges
	Hedges  uint64        `json:"hedges"`
	OnHit   uint64        `json:"on_hit"` // operations whose last request went to a node that the fault hit
}

// Served counts the due and the good operations of one kind.
type Served struct {
	Due  uint64 `json:"due"`
	Good uint64 `json:"good"`
}

// perFaultService returns an entry for the period before the first fault, and one for each fault. It
// returns nil if there are no faults, or too many to report individually.
func (t *trial) perFaultService() []Under {
	if len(t.Spans) == 0 || len(t.Spans) > record.ManyFaults {
		return nil
	}
	out := []Under{t.servedIn(0, t.UnaffectedUntil(t.Spans[0].Start), nil)}
	for _, f := range t.Spans {
		active := t.ActivePeriod(f)
		u := t.servedIn(active.From, active.To, f.Nodes)
		u.Fault, u.Number = f.Fault, f.Index+1
		out = append(out, u)
	}
	return out
}

// servedIn summarizes the operations that were due in [from, to), while the fault affected the nodes in
// hit.
func (t *trial) servedIn(from, to time.Duration, hit []string) Under {
	ops := t.DueIn(from, to)
	u := Under{Seconds: max(0, to-from).Seconds(), Counts: record.CountsOf(ops, t.Facts.Deadline), P99: QuantilesOf(responses(ops)).P99}
	for s := range ops.All {
		kind := &u.Others
		if record.AvailabilityKind(s) == bench.Read {
			kind = &u.Reads
		}
		kind.Due++
		if s.Good(t.Facts.Deadline) {
			kind.Good++
		}
		u.Tries, u.Hedges = u.Tries+uint64(s.Tries), u.Hedges+uint64(s.Hedges)
		if s.Outcome != bench.Dropped && t.SentToAny(s, hit) {
			u.OnHit++
		}
	}
	return u
}
