package record

import (
	"math"
	"time"

	"nines/bench"
	"nines/results"
)

// An imported history usually has no probes. Its outages are then derived from the workload's own
// requests: see [outage.Traffic].

// A Request holds the part of an operation that outage detection needs, in a fifth of the space. All
// requests of a long log are kept in this form.
type Request struct {
	Sent          time.Duration
	micros        uint32 // its latency, capped at 71 minutes
	Group         uint16 // its node or, in a request log, its label
	Write, Failed bool
}

// Latency is the time until the response or, without one, 0.
func (r *Request) Latency() time.Duration { return time.Duration(r.micros) * time.Microsecond }

// appendRequest appends an operation if it is part of the workload and was sent.
func appendRequest(all []Request, s *bench.Sample, e *results.Elsewhere) []Request {
	if s.Class != bench.Main || s.Outcome == bench.Dropped {
		return all
	}
	sent, done, group := s.Sent, s.Done, s.Node
	if done == bench.Never { // the time at which the client gave up is unknown
		done = sent
	}
	if log := e.Log; log != nil {
		sent, group = s.Due, uint16(s.Label()) // the client was already connecting
		// Undo the spreading of rounded timestamps, which can move both ends of an outage.
		if stamp := sent; log.Precision > 0 && e.Names != nil {
			if log.StampsEnd {
				stamp = done
			}
			shift := log.Precision/2 - (stamp+e.Names.Clock.Base)%log.Precision
			sent, done = sent+shift, done+shift
		}
	}
	micros := min((done - sent).Microseconds(), math.MaxUint32)
	sent = done - time.Duration(micros)*time.Microsecond
	return append(all, Request{Sent: sent, micros: uint32(micros), Group: group, Write: !ChangesNothing(s), Failed: s.Outcome != bench.OK})
}

// Traffic returns all requests of an imported history, including those that a long log does not keep as samples.
func (t *Trial) Traffic() []Request {
	if t.Thinned != nil {
		return t.Thinned.requests
	}
	var all []Request
	for i := range t.Samples {
		all = appendRequest(all, &t.Samples[i], t.Facts.Elsewhere)
	}
	return all
}
