// Package cpulimit enforces a CPU quota without cgroups. It polls the CPU time of a group of processes, and stops them
// for the rest of a period once they have used the quota of that period.
package cpulimit

import (
	"slices"
	"sync"
	"time"

	"nines/chaos"
)

// Period is the time over which a quota is enforced. It is the default of a cgroup's cpu.max.
const Period = 100 * time.Millisecond

// The range of the time between two polls. The kernel updates the CPU time of a running process only at its ticks, so
// more frequent polls would mostly cost CPU time. The longest one bounds how long a new process escapes a stop.
const (
	shortestPoll = 2 * time.Millisecond
	longestPoll  = 10 * time.Millisecond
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

// A Limiter holds a group to the lowest of its active quotas. It does nothing while there is none.
type Limiter struct {
	open  func() (Group, error)
	cores int // how many of the group's threads can run at once

	mu     sync.Mutex
	active []*limit
	group  Group       // nil unless a quota is active
	timer  *time.Timer // calls poll; nil unless a quota is active

	quota     float64       // the lowest active one
	credit    time.Duration // CPU time left in this period; negative after an overrun, which later periods pay back
	periodEnd time.Time
	stopped   bool
	updated   time.Time // when credit and the usage of each limit were last brought up to date
}

// A limit is one active quota.
type limit struct {
	quota float64
	usage chaos.CPUUsage
}

// New returns a limiter, which calls open whenever a first quota becomes active.
func New(cores int, open func() (Group, error)) *Limiter { return &Limiter{open: open, cores: cores} }

// Add limits the group to quota CPUs until remove or [Limiter.Close] is called. remove returns what the group got in
// that time, and may be called again.
func (l *Limiter) Add(quota float64) (remove func() chaos.CPUUsage, err error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.group == nil {
		if l.group, err = l.open(); err != nil {
			return nil, err
		}
		l.timer = time.AfterFunc(Period, l.poll)
	}
	l.update()
	added := &limit{quota: quota}
	l.active = append(l.active, added)
	l.enforce()
	return func() chaos.CPUUsage {
		l.remove(func(x *limit) bool { return x == added })
		return added.usage
	}, nil
}

// Close removes all quotas.
func (l *Limiter) Close() { l.remove(func(*limit) bool { return true }) }

func (l *Limiter) remove(matches func(*limit) bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.group == nil {
		return
	}
	l.update()
	l.active = slices.DeleteFunc(l.active, matches)
	if len(l.active) > 0 {
		l.enforce()
		return
	}
	l.timer.Stop()
	l.group.Continue()
	l.group.Close()
	l.group, l.timer = nil, nil
	l.quota, l.credit, l.stopped = 0, 0, false
}

func (l *Limiter) poll() {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.group != nil { // the timer may have fired just before the last quota was removed
		l.update()
		l.enforce()
	}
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

// enforce stops or continues the group, and schedules the next poll.
func (l *Limiter) enforce() {
	l.refill()
	wait := longestPoll
	l.stopped = l.credit <= 0
	if l.stopped {
		l.group.Stop()
	} else {
		l.group.Continue()
		soonestExhausted := l.credit / time.Duration(l.cores)
		wait = min(max(soonestExhausted, shortestPoll), longestPoll)
	}
	l.timer.Reset(min(wait, time.Until(l.periodEnd)))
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
