package loss

import (
	"iter"
	"time"

	"nines/bench"
)

// This file compares the messages that a broker confirmed with those that it delivered.
//
// It makes two passes over a history, and a third if a message is missing. It keeps 16 bytes for each
// message.

// A deliveryResult is what became of the messages.
type deliveryResult struct {
	Confirmed, Delivered int // each message counts once
	// Missing are the confirmed publishes whose messages no consumer received.
	Missing []bench.Sample
	// Duplicated has the time of each further delivery of a message.
	Duplicated []time.Duration
	// Reordered has the time of each first delivery to a consumer that had already received a later message of
	// the same publisher. Deliveries to different consumers have no order.
	Reordered []time.Duration
	// Unexpected are the deliveries of messages that were rejected, or had not been published.
	Unexpected []bench.Sample

	pages map[uint64]*[pageSize]message // by ID divided by pageSize; a source of IDs counts upwards
}

const pageSize = 256

// A message is the state of one ID.
type message struct {
	due     time.Duration
	latency float32 // nanoseconds until the first delivery
	state   uint32  // the flags below, and above them the low bits of the publisher's session ID
}

const (
	possible  = 1 << iota // the publish was confirmed, or its outcome is unknown
	confirmed             // the broker confirmed it
	delivered             // a consumer received it
	flagBits  = iota
)

func (r *deliveryResult) find(id uint64) *message {
	if page := r.pages[id/pageSize]; page != nil {
		return &page[id%pageSize]
	}
	return nil
}

// checkDelivery examines a history, in which the deliveries of each consumer must be in order.
func checkDelivery(history iter.Seq[*bench.Sample]) deliveryResult {
	r := deliveryResult{pages: make(map[uint64]*[pageSize]message)}
	for s := range history {
		if s.Kind == bench.Write && (s.Outcome == bench.OK || s.Outcome == bench.Unknown) {
			r.publish(s)
		}
	}
	if r.receive(history) < r.Confirmed {
		for s := range history {
			if s.Kind == bench.Write && s.Outcome == bench.OK && r.find(s.Arg).state&delivered == 0 {
				r.Missing = append(r.Missing, *s)
			}
		}
	}
	return r
}

func (r *deliveryResult) publish(s *bench.Sample) {
	if r.find(s.Arg) == nil {
		r.pages[s.Arg/pageSize] = new([pageSize]message)
	}
	m := r.find(s.Arg)
	*m = message{due: s.Due, state: uint32(s.Session)<<flagBits | possible}
	if s.Outcome == bench.OK {
		m.state |= confirmed
		r.Confirmed++
	}
}

// receive returns the number of confirmed messages that were delivered.
func (r *deliveryResult) receive(history iter.Seq[*bench.Sample]) (n int) {
	type pair struct{ publisher, consumer uint32 }
	latest := make(map[pair]uint64) // a session publishes its IDs in increasing order
	for s := range history {
		if s.Kind != bench.Receive || s.Outcome != bench.OK {
			continue
		}
		switch m := r.find(s.Result); {
		case m == nil || m.state&possible == 0 || s.Done < m.due:
			r.Unexpected = append(r.Unexpected, *s)
		case m.state&delivered != 0:
			r.Duplicated = append(r.Duplicated, s.Done)
		default:
			m.state, m.latency = m.state|delivered, float32(s.Done-m.due)
			if r.Delivered++; m.state&confirmed != 0 {
				n++
			}
			if p := (pair{m.state >> flagBits, uint32(s.Session)}); s.Result < latest[p] {
				r.Reordered = append(r.Reordered, s.Done)
			} else {
				latest[p] = s.Result
			}
		}
	}
	return n
}

// A firstDelivery is the first delivery of a message.
type firstDelivery struct {
	Due, Latency time.Duration // when its publish was due, and the time from then
	Confirmed    bool
}

// Arrivals yields one for each delivered message, in no particular order.
func (r *deliveryResult) Arrivals(yield func(firstDelivery) bool) {
	for _, page := range r.pages {
		for i := range page {
			if m := &page[i]; m.state&delivered != 0 && !yield(firstDelivery{m.due, time.Duration(m.latency), m.state&confirmed != 0}) {
				return
			}
		}
	}
}
