package link

import (
	"slices"
	"time"
)

// This file connects the model of TCP in stream.go to the links. With Config.TCP, a link that has a fault in either
// direction carries packets in place of messages, and its faults apply to those. A healthy link loses nothing, so it
// bypasses the model. Fabric.mu guards all of it.

// A multiplexed payload chooses one of several connections between two nodes. Other payloads use connection 0.
type multiplexed interface{ Connection() uint8 }

// A redundant payload only stands in for TCP's retransmission on links that lack it. It is dropped while its connection
// has unacknowledged data, because any additional packet lets TCP detect a loss sooner.
type redundant interface{ RedundantOverTCP() }

func connectionOf(payload any) uint8 {
	if m, ok := payload.(multiplexed); ok {
		return m.Connection()
	}
	return 0
}

// A batch is the messages that one packet releases to the receiver.
type batch []*segment

func (l *link) reverse() *link { return l.to.to[l.from.name] }

// stream returns the link's direction of a connection, or nil if it is not being modeled.
func (l *link) stream(connection uint8) *stream {
	for _, s := range l.streams {
		if s.connection == connection {
			return s
		}
	}
	return nil
}

func (l *link) openStream(connection uint8) *stream {
	s := l.stream(connection)
	if s == nil {
		s = &stream{link: l, connection: connection}
		s.deadline, s.wakeUp = forever, forever
		s.rtt.mean = l.base + l.reverse().base
		l.streams = append(l.streams, s)
	}
	return s
}

// closeStreams discards what the link's streams have not yet transmitted successfully.
func (l *link) closeStreams() {
	for len(l.streams) > 0 {
		l.streams[0].close()
	}
}

// startStreams prepares the link for a fault. The messages in flight become packets, which are retransmitted if it
// drops them.
func (l *link) startStreams() {
	l.hadFault = true
	l.slowPath.Store(true)
	if l.from.attached.Load() == nil {
		return
	}
	for i := range l.queue.len() {
		m := l.queue.at(i)
		switch m.payload.(type) {
		case *packet, ack:
		default:
			m.payload = l.openStream(connectionOf(m.payload)).adopt(m.payload, m.size)
		}
	}
}

// sendTCP passes a message to its stream, and reports whether it needs one.
func (l *link) sendTCP(e *Endpoint, payload any, size int) bool {
	if l.to.attached.Load() == nil || l.f.closed || !e.live() || l.dropsAboveTCP(payload) {
		return false
	}
	connection := connectionOf(payload)
	s := l.stream(connection)
	if _, ok := payload.(redundant); ok && (s.busy() || l.reverse().stream(connection).busy()) {
		return true
	}
	if healthy := len(l.faults)+len(l.reverse().faults) == 0; healthy && !s.busy() {
		if s != nil {
			s.close() // its estimate of the round-trip time would go stale
		}
		return false
	}
	l.openStream(connection).write(payload, size)
	return true
}

// dropsAboveTCP reports whether a fault drops the message in a way that no retransmission repairs.
func (l *link) dropsAboveTCP(payload any) bool {
	return slices.ContainsFunc(l.faults, func(y *activeFault) bool {
		return y.Appends && appends(payload) || y.Reset && l.f.now() < y.until
	})
}

// transmit sends a packet or an acknowledgement through the link's faults. The receiver would discard a duplicate, so
// there is none.
func (l *link) transmit(payload any, size int) {
	fate := l.applyFaults(payload, size)
	to := l.to.attached.Load()
	if fate.copies == 0 || to == nil {
		return
	}
	l.sent++
	m := message{due: l.f.now() + fate.delay, to: to, payload: payload, number: l.sent}
	if by, late := l.holdBack(); late > 0 {
		m.due += late
		l.late.push(lateMessage{m, by})
	} else {
		l.pending.Add(1)
		l.queue.push(m)
	}
	if l.f.reschedule(l) {
		l.f.waiter.wake()
	}
}

// drained returns when the link's rate limits and its sender will have transmitted their backlog.
func (l *link) drained() time.Duration {
	at := max(l.f.now(), l.from.free)
	for _, y := range l.faults {
		at = max(at, y.free)
	}
	return at
}

// wakeAt schedules a call of [stream.onWakeUp].
func (f *Fabric) wakeAt(at time.Duration, s *stream) {
	f.timers.sent++
	f.timers.late.push(lateMessage{due: at, payload: s, number: f.timers.sent})
	if f.reschedule(f.timers) {
		f.waiter.wake()
	}
}

// receiveTCP handles an arrival, and reports whether m then has something for the receiver's handler.
func receiveTCP(m *message) bool {
	switch p := m.payload.(type) {
	case ack:
		p.stream.onAck(p.packets)
		return false
	case *packet:
		m.payload = p.stream.onPacket(p)
	}
	return true
}
