//go:build linux

package cpulimit

import (
	"slices"
	"sync"
	"time"

	"nines/chaos"
	"nines/internal/hrtimer"
)

// Period is the time over which a quota is enforced. It is the default of a cgroup's cpu.max.
const Period = 100 * time.Millisecond

// Bounds on the time between two polls. What a group uses beyond its quota until the next poll lengthens its next stop.
const (
	shortestPoll = 250 * time.Microsecond // for a group that has recently used up its quota
	idlePoll     = 2 * time.Millisecond   // the shortest for any other, because polls cost CPU time too
	longestPoll  = 10 * time.Millisecond  // for how long a new process can escape a stop
)

// A Group is a changing set of processes. Its methods are not called concurrently.
type Group interface {
	// Used returns the CPU time that the processes have used since the previous call.
	Used() time.Duration
	// Stop stops the processes that the last call of Used saw, unless it has stopped them already.
	Stop()
	// Continue undoes Stop.
	Continue()
	Close()
}

// A timer is an [hrtimer.Timer]. Package time would round the shortest poll up to a millisecond.
type timer interface {
	Wait(time.Duration)
	Wake()
	Close()
}

// A Limiter holds a group to the lowest of its active quotas. It does nothing while there is none.
type Limiter struct {
	open     func() (Group, error)
	newTimer func() (timer, error)
	cores    int // how many of the group's threads can run at once

	mu     sync.Mutex
	active []*limit
	group  Group         // nil unless a quota is active
	timer  timer         // of the goroutine that polls; nil unless a quota is active
	ended  chan struct{} // closed when that goroutine has returned

	quota     float64       // the lowest active one
	credit    time.Duration // CPU time left in this period; negative after an overrun, which later periods pay back
	periodEnd time.Time
	stopped   bool
	stoppedAt time.Time // when the group was last seen to be out of credit
	updated   time.Time // when credit and the usage of each limit were last brought up to date
}

// A limit is one active quota.
type limit struct {
	quota float64
	usage chaos.CPUUsage
}

// New returns a limiter, which calls open whenever a first quota becomes active.
func New(cores int, open func() (Group, error)) *Limiter {
	return &Limiter{open: open, cores: cores, newTimer: func() (timer, error) { return hrtimer.New() }}
}

// Add limits the group to quota CPUs until remove or [Limiter.Close] is called. remove returns what the group got in
// that time, and may be called again.
func (l *Limiter) Add(quota float64) (remove func() chaos.CPUUsage, err error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.group == nil {
		if err := l.start(); err != nil {
			return nil, err
		}
	}
	l.update()
	added := &limit{quota: quota}
	l.active = append(l.active, added)
	l.enforce()
	l.timer.Wake()
	return func() chaos.CPUUsage {
		l.remove(func(x *limit) bool { return x == added })
		return added.usage
	}, nil
}

// Close removes all quotas.
func (l *Limiter) Close() { l.remove(func(*limit) bool { return true }) }

// start opens the group, and polls it until the last quota is removed.
func (l *Limiter) start() error {
	group, err := l.open()
	if err != nil {
		return err
	}
	t, err := l.newTimer()
	if err != nil {
		group.Close()
		return err
	}
	ended := make(chan struct{})
	l.group, l.timer, l.ended = group, t, ended
	go func() {
		defer close(ended)
		for l.poll(t) {
		}
	}()
	return nil
}

// poll enforces the quota, and waits until that is due again. It returns false if the timer is no longer in use.
func (l *Limiter) poll(t timer) bool {
	l.mu.Lock()
	if l.timer != t {
		l.mu.Unlock()
		return false
	}
	l.update()
	l.enforce()
	next := l.nextPoll()
	l.mu.Unlock()
	t.Wait(max(0, time.Until(next)))
	return true
}

func (l *Limiter) remove(matches func(*limit) bool) {
	if ended := l.drop(matches); ended != nil {
		<-ended
	}
}

// drop removes quotas. If it has removed the last, it returns a channel that is closed when polling has ended.
func (l *Limiter) drop(matches func(*limit) bool) (ended <-chan struct{}) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.group == nil {
		return nil
	}
	l.update()
	l.active = slices.DeleteFunc(l.active, matches)
	if len(l.active) > 0 {
		l.enforce()
		l.timer.Wake()
		return nil
	}
	l.timer.Close()
	l.group.Continue()
	l.group.Close()
	l.group, l.timer = nil, nil
	l.quota, l.credit, l.stopped = 0, 0, false
	return l.ended
}

// update charges the CPU time that the group has used since the last update.
func (l *Limiter) update() {
	used := l.group.Used()
	now := time.Now()
	elapsed := now.Sub(l.updated)
	l.updated = now
	if len(l.active) > 0 {
		l.credit -= used
	}
	for _, x := range l.active {
		x.usage.Used += used
		x.usage.Elapsed += elapsed
		if l.stopped {
			x.usage.Throttled += elapsed
		}
	}
}

// enforce stops or continues the group.
func (l *Limiter) enforce() {
	l.refill()
	if l.stopped = l.credit <= 0; l.stopped {
		l.stoppedAt = l.updated
		l.group.Stop()
	} else {
		l.group.Continue()
	}
}

// nextPoll returns when the group can have used up its credit, or gets more.
func (l *Limiter) nextPoll() time.Time {
	wait := l.credit / time.Duration(l.cores)
	switch {
	case l.stopped:
		wait = longestPoll
	case l.updated.Sub(l.stoppedAt) < Period:
		wait = max(wait, shortestPoll)
	default:
		wait = max(wait, idlePoll)
	}
	return l.updated.Add(min(wait, longestPoll, l.periodEnd.Sub(l.updated)))
}

// refill grants the CPU time of the periods that have begun. Unused time is lost, as it is in a cgroup.
func (l *Limiter) refill() {
	lowest := l.active[0].quota
	for _, x := range l.active {
		lowest = min(lowest, x.quota)
	}
	if lowest != l.quota { // a new quota applies at once
		l.quota, l.periodEnd = lowest, l.updated
	}
	grant := time.Duration(l.quota * float64(Period))
	for !l.periodEnd.After(l.updated) {
		l.credit = min(l.credit+grant, grant)
		l.periodEnd = l.periodEnd.Add(Period)
	}
}
