package link

import (
	"cmp"
	"slices"
	"time"
)

const (
	maxSegmentSize = 1448 // the payload of a TCP packet with timestamps on Ethernet, in bytes
	ackSize        = 66   // the headers of such a packet
)

// A stream is one direction of a TCP connection, with the state of both ends. It models how Linux recovers from loss:
//
//   - A packet is lost once a later one is acknowledged (RACK, RFC 8985), or after a timeout; see stream_timer.go.
//   - During the recovery, only acknowledgements release further packets. A lost retransmission therefore usually
//     costs a timeout.
//   - The receiver holds back everything behind a missing message.
//
// There is no congestion window outside a recovery, and a message is never split into packets. Each packet gets one
// bare acknowledgement, and none rides on data, so the two directions are independent.
//
// The invariants beside the fields hold between events. [stream.check] verifies them after each one.
type stream struct {
	link       *link
	connection uint8
	state      streamState

	// The sender. Its segments are numbered without gaps: first unacked, then unsent, and the last is written.
	written uint64
	unsent  []*segment // never transmitted
	unacked []*segment // transmitted; the first is not acknowledged, although later ones may be
	lost    []*segment // those of unacked that await their retransmission, in order; empty outside a recovery
	sent    uint64     // the number of the last packet
	flight  []*packet  // neither acknowledged nor considered lost, oldest first; empty if unacked is, except for a SYN
	acked   int        // how many packets are known to have arrived

	window     int    // limits flight during a recovery, and is otherwise 0; unacked is not empty during a recovery
	recoveryTo uint64 // the recovery ends when all segments up to this one are acknowledged
	retransmissionTimer

	// The receiver.
	undelivered []*segment // transmitted, and not yet passed on; the first has not arrived
	arrived     []*packet  // in the order of arrival, without the first acked ones; acked + len(arrived) <= sent
}

// A streamState is the state of the sender. A stream starts as established, or as dialing if it replaces one that
// stalled. It never leaves closed.
type streamState uint8

const (
	established streamState = iota
	dialing                 // the handshake has not completed, so unacked is empty
	closed                  // the sender has stopped, but its packets in flight still arrive
)

// A segment is one message of a stream.
type segment struct {
	payload        any
	size           int
	adopted        bool // it was in flight before the stream began, and takes no room in a packet
	number         uint64
	last           *packet // its latest transmission
	arrived, acked bool
}

// room returns the bytes that the segment takes in a packet.
func (g *segment) room() int {
	if g.adopted {
		return 0
	}
	return g.size
}

// A packet is one transmission of some segments. A SYN has none.
type packet struct {
	stream   *stream
	segments []*segment
	number   uint64
	sentAt   time.Duration
}

// An ack acknowledges all packets that have arrived so far, as selective acknowledgements do.
type ack struct {
	stream  *stream
	packets int
}

// busy reports whether the sender waits for an acknowledgement. s may be nil.
func (s *stream) busy() bool { return s != nil && len(s.unacked)+len(s.unsent) > 0 }

func (s *stream) inRecovery() bool { return s.window > 0 }

func (s *stream) close() {
	s.state = closed
	s.link.streams = slices.DeleteFunc(s.link.streams, func(other *stream) bool { return other == s })
}

func (s *stream) newSegment(payload any, size int) *segment {
	s.written++
	return &segment{payload: payload, size: size, number: s.written}
}

// write sends a message as soon as the stream can.
func (s *stream) write(payload any, size int) {
	if f := s.link.f; len(s.unacked)+len(s.unsent) >= f.queue {
		f.overflow++
		return
	}
	s.unsent = append(s.unsent, s.newSegment(payload, size))
	switch {
	case s.state == established:
		s.flush()
	case len(s.unsent) == 1:
		s.link.transmit(s.newPacket(nil), ackSize)
		s.setDeadline(s.now() + synTimeout)
	}
	s.check()
}

// adopt returns the packet for a message that is already in flight.
func (s *stream) adopt(payload any, size int) *packet {
	g := s.newSegment(payload, size)
	g.adopted = true
	p := s.newPacket([]*segment{g})
	s.onTransmit(p)
	s.check()
	return p
}

// flush transmits what the window allows, starting with the retransmissions.
func (s *stream) flush() {
	for !s.inRecovery() || len(s.flight) < s.window {
		switch {
		case len(s.lost) > 0:
			s.lost = s.transmit(s.lost)
		case len(s.unsent) > 0:
			s.unsent = s.transmit(s.unsent)
		default:
			return
		}
	}
}

// transmit sends as many consecutive segments as fit in one packet, and returns the rest.
func (s *stream) transmit(segments []*segment) []*segment {
	n, size := 1, segments[0].room()
	for n < len(segments) && segments[n].number == segments[n-1].number+1 && size+segments[n].room() <= maxSegmentSize {
		size += segments[n].room()
		n++
	}
	p := s.newPacket(slices.Clone(segments[:n]))
	s.link.transmit(p, size)
	s.onTransmit(p)
	return segments[n:]
}

// newPacket records a transmission.
func (s *stream) newPacket(segments []*segment) *packet {
	s.sent++
	p := &packet{stream: s, segments: segments, number: s.sent, sentAt: s.now()}
	for _, g := range segments {
		if g.last == nil {
			s.unacked = append(s.unacked, g)
			s.undelivered = append(s.undelivered, g)
		}
		g.last = p
	}
	s.flight = append(s.flight, p)
	return p
}

// onPacket acknowledges a packet, and returns the messages that are now in order.
func (s *stream) onPacket(p *packet) (ready batch) {
	s.arrived = append(s.arrived, p)
	for _, g := range p.segments {
		g.arrived = true
	}
	for len(s.undelivered) > 0 && s.undelivered[0].arrived {
		ready = append(ready, s.undelivered[0])
		s.undelivered = s.undelivered[1:]
	}
	s.link.reverse().transmit(ack{s, s.acked + len(s.arrived)}, ackSize)
	s.check()
	return ready
}

// onAck handles the news that this many packets have arrived.
func (s *stream) onAck(packets int) {
	if s.state == closed || packets <= s.acked {
		return
	}
	news := s.arrived[:packets-s.acked]
	s.arrived = s.arrived[len(news):]
	s.acked = packets
	s.state = established
	s.sampleRTT(news)

	var newest uint64
	for _, p := range news {
		newest = max(newest, p.number)
		for _, g := range p.segments {
			g.acked = true
		}
	}
	advanced := false
	for len(s.unacked) > 0 && s.unacked[0].acked {
		s.unacked = s.unacked[1:]
		advanced = true
	}
	s.markLost(newest)

	recovering := len(s.unacked) > 0 && s.unacked[0].number <= s.recoveryTo
	switch {
	case recovering:
		s.window += len(news)
	case len(s.lost) > 0:
		s.startRecovery(len(s.flight) + len(news))
	default:
		s.window = 0
	}
	if advanced || len(s.unacked) == 0 {
		s.onProgress()
	}
	s.flush()
	s.check()
}

// markLost ends the flight of all packets up to a number. Their unacknowledged segments need a retransmission.
func (s *stream) markLost(upTo uint64) {
	for len(s.flight) > 0 && s.flight[0].number <= upTo {
		for _, g := range s.flight[0].segments {
			if g.last == s.flight[0] {
				s.lost = append(s.lost, g)
			}
		}
		s.flight = s.flight[1:]
	}
	s.lost = slices.DeleteFunc(s.lost, func(g *segment) bool { return g.acked })
	slices.SortFunc(s.lost, func(a, b *segment) int { return cmp.Compare(a.number, b.number) })
	if len(s.unacked) == 0 {
		s.flight = nil // only needless retransmissions remain
	}
}

func (s *stream) startRecovery(window int) {
	s.window = window
	s.recoveryTo = s.unacked[len(s.unacked)-1].number
}
