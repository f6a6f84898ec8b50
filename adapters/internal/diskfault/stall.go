package diskfault

import (
	"slices"
	"time"

	"nines/internal/eventloop"
)

// Pass blocks while a fault stalls fsync. It returns false if dead is closed first, which means that the
// writer was killed.
func (f *Faults) Pass(dead <-chan struct{}) bool {
	for {
		y, which := f.hold()
		if y == nil {
			return true
		}
		if !f.await(y.healed, dead) {
			f.abandon(y, which)
			return false
		}
	}
}

// recheck is how often a process on an event loop checks whether it was killed during a stall.
const recheck = 10 * time.Millisecond

// await blocks until healed is closed, or returns false when dead is.
func (f *Faults) await(healed, dead <-chan struct{}) bool {
	if f.Agenda != nil {
		wake := f.Agenda.NewSignal()
		timer := f.Agenda.NewTimer(wake.Notify)
		defer timer.Stop()
		for timer.TriggerOnClose(healed); !closed(healed) && !closed(dead); wake.Wait() {
			timer.Reset(recheck)
		}
		return closed(healed)
	}
	select {
	case <-healed:
		return true
	case <-dead:
		return false
	}
}

func closed(c <-chan struct{}) bool {
	select {
	case <-c:
		return true
	default:
		return false
	}
}

// hold registers an fsync with the first active stall, and returns the fault and the index of the fsync
// in it. It returns nil if no stall is active.
func (f *Faults) hold() (y *fault, which int) {
	f.mu.Lock()
	defer f.mu.Unlock()
	i := slices.IndexFunc(f.list, func(y *fault) bool { return y.Stall })
	if i < 0 {
		return nil, 0
	}
	y = f.list[i]
	y.effects.Syncs++
	y.stalledSince = append(y.stalledSince, f.Agenda.Now())
	return y, len(y.stalledSince) - 1
}

// abandon ends the stall of one fsync whose writer was killed, unless healing has already ended it.
func (f *Faults) abandon(y *fault, which int) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if slices.Contains(f.list, y) {
		y.release(f.Agenda, y.stalledSince[which])
		y.stalledSince[which] = time.Time{}
	}
}

// release adds the time for which one fsync was stalled to the fault's effects.
func (y *fault) release(by *eventloop.Loop, since time.Time) {
	if !since.IsZero() {
		y.effects.Added += by.Since(since)
	}
}
