package link

import (
	"fmt"
	"slices"
	"time"

	"nines/chaos"
)

// An activeFault is one fault on a link, and its effect so far.
type activeFault struct {
	chaos.LinkFault
	stats chaos.LinkHarm

	free  time.Duration // for Rate: when the last queued message is transmitted, since Fabric.start
	until time.Duration // for Reset: when the connection is up again
}

// HurtLink injects l into the link from one node to another, in addition to its active faults. It
// implements [chaos.Linker].
//
// Delays add up. Each fault decides independently whether to drop a message, so a message that two
// faults drop is counted by both. A cut also drops messages that arrive while it is active, but not
// those that arrive after it is healed. Healing a delay does not speed up messages in flight, and later
// messages queue behind them. Both copies of a duplicate arrive together, unless one is reordered, which
// is decided per copy. Healing a clog releases all messages that are due. A reset drops the messages in
// flight, and acts as a cut for one round trip plus [chaos.Reconnect].
func (f *Fabric) HurtLink(from, to string, l chaos.LinkFault) (heal func() chaos.LinkHarm, err error) {
	if err := check(l); err != nil {
		return nil, fmt.Errorf("injecting a fault into the link from %s to %s: %w", from, to, err)
	}
	if f.nodes[from] == nil || f.nodes[to] == nil || from == to {
		return nil, fmt.Errorf("injecting a fault into the link from %q to %q: no such link", from, to)
	}
	lk, y := f.nodes[from].to[to], &activeFault{LinkFault: l}
	f.mu.Lock()
	defer f.mu.Unlock()
	if l.Reset {
		y.until = f.now() + lk.base + f.nodes[to].to[from].base + chaos.Reconnect
		y.stats.Dropped += uint64(lk.purge())
	}
	if f.tcp {
		lk.startStreams()
		lk.reverse().startStreams()
	}
	lk.setFaults(append(lk.faults, y))
	if f.reschedule(lk) {
		f.waiter.wake()
	}
	return func() chaos.LinkHarm {
		f.mu.Lock()
		defer f.mu.Unlock()
		i := slices.Index(lk.faults, y)
		if i < 0 {
			return y.stats
		}
		if y.Clog {
			y.stats.Delayed += lk.overdue()
		}
		lk.setFaults(slices.Delete(lk.faults, i, i+1))
		if f.reschedule(lk) {
			f.waiter.wake()
		}
		return y.stats
	}, nil
}

// Hurts describes the active faults, as in "link n1 -> n2 (cut)".
func (f *Fabric) Hurts() (all []string) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, l := range f.links {
		for _, y := range l.faults {
			all = append(all, fmt.Sprintf("link %s -> %s (%v)", l.from.name, l.to.name, y.LinkFault))
		}
	}
	return all
}

func check(l chaos.LinkFault) error {
	for _, p := range []struct {
		name  string
		share float64
	}{
		{"loss", l.Loss}, {"duplicate", l.Duplicate}, {"reorder", l.Reorder},
	} {
		if !(p.share >= 0 && p.share <= 1) {
			return fmt.Errorf("%s %v, want a probability from 0 to 1", p.name, p.share)
		}
	}
	switch {
	case l.Delay < 0:
		return fmt.Errorf("delay %v is negative", l.Delay)
	case l.Jitter < 0 || l.Jitter > l.Delay:
		return fmt.Errorf("jitter %v, want 0 to the delay, %v", l.Jitter, l.Delay)
	case l.Late < 0 || l.Reorder > 0 && l.Late == 0:
		return fmt.Errorf("maximum delay of reordered messages is %v, want a positive duration", l.Late)
	case l.Rate < 0:
		return fmt.Errorf("rate %d is negative, want bytes per second, or 0 for no limit", l.Rate)
	}
	return nil
}

// setFaults replaces the active faults. Fabric.mu must be held once l is shared.
func (l *link) setFaults(faults []*activeFault) {
	l.faults = faults
	l.slowPath.Store(l.base > 0 || l.limited() || len(faults) > 0 || l.hadFault)
	l.clogged = slices.ContainsFunc(faults, func(y *activeFault) bool { return y.Clog })
}

// An outcome is a message's delay and the number of copies to deliver, which is 0 if it is dropped.
type outcome struct {
	delay  time.Duration
	copies int
}

// applyFaults decides the outcome of a message of size bytes that is sent now. Fabric.mu must be held.
func (l *link) applyFaults(payload any, size int) outcome {
	v := outcome{delay: l.leave(size) + l.base, copies: 1}
	if len(l.faults) == 0 {
		return v
	}
	now := l.f.now()
	for _, y := range l.faults {
		if y.cuts(now, payload) || l.chance(y.Loss) || y.Rate > 0 && y.free-now > chaos.Backlog {
			y.stats.Dropped++
			v.copies = 0
		}
		if y.Appends && appends(payload) {
			y.stats.Appends++
			v.copies = 0
		}
	}
	if v.copies == 0 {
		return v
	}
	for _, y := range l.faults {
		d := y.Delay
		if y.Jitter > 0 {
			d += time.Duration(l.rand.Int64N(int64(2*y.Jitter)+1)) - y.Jitter
		}
		d += y.transmit(now, size)
		if d > 0 {
			y.stats.Delayed++
			v.delay += d
		}
		if l.chance(y.Duplicate) {
			y.stats.Duplicated++
			v.copies++
		}
	}
	return v
}

// chance returns true with probability p. It draws no random number if p is 0, so that an unused setting
// does not change other faults' draws.
func (l *link) chance(p float64) bool { return p > 0 && l.rand.Float64() < p }

// cuts reports whether the fault currently blocks the link. As for real servers, a cut lets TCP's bare
// acknowledgements through, or else a one-way cut would stall the opposite direction too.
func (y *activeFault) cuts(now time.Duration, payload any) bool {
	_, bare := payload.(ack)
	return !bare && (y.Cut || y.Reset && now < y.until)
}

// transmit returns the queueing and transmission time of a message of size bytes under the fault's rate
// limit.
func (y *activeFault) transmit(now time.Duration, size int) time.Duration {
	if y.Rate == 0 {
		return 0
	}
	y.free = max(y.free, now) + transmission(size, y.Rate)
	return y.free - now
}

func transmission(size int, bytesPerSecond int64) time.Duration {
	return time.Duration(float64(size) / float64(bytesPerSecond) * float64(time.Second))
}

// limited reports whether the link's messages use up the bandwidth of their sender.
func (l *link) limited() bool { return l.f.bandwidth > 0 && l.from != l.to }

// leave returns how long a message of size bytes takes to leave its sender. One for a node that is down or cut off takes
// no bandwidth, because TCP would stop sending. Fabric.mu must be held.
func (l *link) leave(size int) time.Duration {
	if !l.limited() || l.to.attached.Load() == nil || slices.ContainsFunc(l.faults, func(y *activeFault) bool { return y.Cut }) {
		return 0
	}
	n, now, took := l.from, l.f.now(), transmission(size, int64(l.f.bandwidth))
	n.free = max(n.free, now) + took
	n.sending += took
	return n.free - now
}

// dropBacklog frees the bandwidth that a large message took, if that was for a node which has since stopped, or was down.
// A real connection would have been reset. A full queue of small messages stays, as in a router. Fabric.mu must be held.
func (l *link) dropBacklog() {
	for _, y := range l.faults {
		if beyondQueue := y.free - l.f.now() - chaos.Backlog; beyondQueue > chaos.Backlog {
			y.free = 0
		}
	}
}

// holdBack decides how long to hold back a message for reordering, and returns the fault responsible.
// Fabric.mu must be held.
func (l *link) holdBack() (by *activeFault, late time.Duration) {
	for _, y := range l.faults {
		if l.chance(y.Reorder) {
			by = y
			late += 1 + time.Duration(l.rand.Int64N(int64(y.Late)))
		}
	}
	return by, late
}

// overdue counts the queued messages that are already due. Fabric.mu must be held.
func (l *link) overdue() (n uint64) {
	now := l.f.now()
	for i := range l.queue.len() {
		if l.queue.at(i).due > now {
			break
		}
		n++
	}
	for _, s := range l.late.h {
		if s.due <= now {
			n++
		}
	}
	return n
}

// cutNow reports whether a cut drops a message that arrives now, and counts the drop. Fabric.mu must be
// held.
func (l *link) cutNow(payload any) (lost bool) {
	if len(l.faults) == 0 {
		return false
	}
	now := l.f.now()
	for _, y := range l.faults {
		if y.cuts(now, payload) {
			y.stats.Dropped++
			lost = true
		}
	}
	return lost
}
