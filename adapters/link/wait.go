package link

import (
	"time"

	"nines/internal/eventloop"
)

// A waiter lets the delivery goroutine sleep. A wake before a wait ends that wait, and wait may also
// return spuriously. Only wake may be called from other goroutines.
type waiter interface {
	wait(d time.Duration) // d may be forever
	wake()
	close() // must not overlap a wait; wake may still be called
}

func newWaiter(precise bool) (waiter, error) {
	if precise {
		return newPreciseWaiter()
	}
	return newTimerWaiter(), nil
}

// timerWaiter uses package time, which is exact in virtual time.
type timerWaiter struct {
	timer *time.Timer
	woken chan struct{}
}

func newTimerWaiter() *timerWaiter {
	w := &timerWaiter{timer: time.NewTimer(0), woken: make(chan struct{}, 1)}
	w.timer.Stop()
	return w
}

func (w *timerWaiter) wait(d time.Duration) {
	if d == forever {
		<-w.woken
		return
	}
	w.timer.Reset(d)
	select {
	case <-w.timer.C:
	case <-w.woken:
		w.timer.Stop()
	}
}

func (w *timerWaiter) wake() {
	select {
	case w.woken <- struct{}{}:
	default:
	}
}

func (w *timerWaiter) close() { w.timer.Stop() }

// loopWaiter schedules [Fabric.deliverDue] on the event loop instead of blocking. All users of the fabric run
// on that loop.
type loopWaiter struct {
	f     *Fabric
	timer *eventloop.Timer
}

func (r *loopWaiter) wait(d time.Duration) {
	if d < forever {
		r.timer.Reset(d)
	}
}

func (r *loopWaiter) wake() {
	if len(r.f.due) > 0 {
		r.f.sleep, _ = r.f.due[0].first()
		r.timer.Reset(r.f.sleep - r.f.now())
	}
}

func (r *loopWaiter) close() {}
