// Package eventloop runs a cluster in virtual time on a single queue of events.
//
// An operation takes about twenty goroutine switches, which cost more than all the work of the nodes. On
// a [Loop], events run one after another. A [Timer] calls a function at a set time. A process
// ([Loop.Go]) is a coroutine that can sleep and wait like a goroutine, at a tenth of the cost. The same
// initial state always gives the same sequence of events.
//
// A Loop lives in a testing/synctest bubble, and advances only when a goroutine in the bubble accesses
// it. It then runs every event that is due by the bubble's clock, each at its own simulated time, so the
// caller sees the state that a continuously running loop would have.
package eventloop

import (
	"fmt"
	"sync"
	"sync/atomic"
	"time"
)

// A Loop is a queue of events ordered by time. [Loop.View], [Loop.Update], [Loop.Sequence], [Loop.Do],
// [Loop.Play] and [Loop.Close] are called from outside the loop and are safe for concurrent use. All other
// methods, including those of timers and signals, may be called only by code that runs on the loop.
//
// Some methods accept a nil Loop and then use real goroutines and package time, as each documents.
type Loop struct {
	*state
	group *Group // has the timers and processes that are created through this Loop; nil for none
}

// state is what a loop shares with its groups.
type state struct {
	start time.Time
	order sequencer

	mu      sync.Mutex    // held while events run
	now     time.Duration // simulated time since start
	queue   queue
	seq     uint64        // counts the timers set so far, to break ties
	timers  atomic.Uint64 // counts the timers created so far
	running *process      // the running process, or nil in a timer's function and between events
	idle    []*process    // finished processes that can be reused
	busy    int           // processes that have not ended

	changed chan struct{} // closed at the next change from outside; nil if no call of Do waits for that
	watched []watchedChannel
}

// New returns an empty loop that starts at the current time. idle is synctest.Wait, or nil if the order
// of simultaneous changes from outside does not matter. No other goroutine may call synctest.Wait while
// the loop does.
func New(idle func()) *Loop {
	return &Loop{state: &state{start: time.Now(), order: sequencer{idle: idle}}}
}

// An owner is a cluster that runs on a loop.
type owner interface {
	EventLoop() *Loop
}

// Of returns the loop on which a cluster runs, or nil if it runs on goroutines.
func Of(cluster any) *Loop {
	if c, ok := cluster.(owner); ok {
		return c.EventLoop()
	}
	return nil
}

// Now returns the loop's time, or [time.Now] if l is nil.
func (l *Loop) Now() time.Time {
	if l == nil {
		return time.Now()
	}
	return l.start.Add(l.now)
}

// Elapsed returns the simulated time since the loop was created.
func (l *Loop) Elapsed() time.Duration { return l.now }

// Since returns the loop's time since t, or [time.Since] if l is nil.
func (l *Loop) Since(t time.Time) time.Duration {
	if l == nil {
		return time.Since(t)
	}
	return l.Now().Sub(t)
}

// catchUp runs all events that are due by the bubble's clock. The caller holds l.mu.
func (l *Loop) catchUp() {
	until := time.Since(l.start)
	for len(l.queue) > 0 && l.queue[0].at <= until {
		l.next()
	}
	l.now = max(l.now, until)
}

// next runs the earliest event.
func (l *Loop) next() {
	e := l.queue.pop()
	l.now = e.at
	if g := e.timer.group; g != nil && g.suspended {
		g.hold(e.timer)
		return
	}
	e.timer.fire()
}

// closeTimeout is how long Close waits for processes, in simulated time.
const closeTimeout = time.Minute

// Close runs the loop until the remaining processes have ended, without advancing the bubble's clock.
// Everything that was started on the loop must have been stopped before.
func (l *Loop) Close() error {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.catchUp()
	for until := l.now + closeTimeout; l.busy > 0 && len(l.queue) > 0 && l.now < until; {
		l.next()
	}
	for _, p := range l.idle {
		p.end()
	}
	l.idle = nil
	if l.busy > 0 {
		return fmt.Errorf("event loop: %d processes are blocked forever", l.busy)
	}
	return nil
}
