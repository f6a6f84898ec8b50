package cpu

import (
	"time"

	"nines/results"
)

// Usage is the work of a CPU since it was created.
type Usage struct {
	Used      time.Duration   // CPU time
	Busy      time.Duration   // how long the work took, which is longer under a quota
	Throttled time.Duration   // the time that quotas have added to the work
	Dropped   uint64          // messages and requests that found their queue full
	Work      results.CPUWork // of the turns that have ended
}

type usage struct {
	until           time.Duration // the time that has been accounted for
	used, throttled float64       // in nanoseconds
	busy            time.Duration
	dropped         uint64
	work            results.CPUWork
}

// Usage returns the work so far. It changes nothing, so reading it cannot affect a history.
func (c *CPU) Usage() Usage {
	c.mu.Lock()
	defer c.mu.Unlock()
	u, _ := c.progress()
	return Usage{Used: time.Duration(u.used), Busy: u.busy, Throttled: time.Duration(u.throttled), Dropped: u.dropped, Work: u.work}
}

// progress returns the usage until now, and the CPU time that the turn has got since it was last accounted for.
func (c *CPU) progress() (u usage, got float64) {
	u = c.usage
	u.until = c.now()
	if c.turn.idle() || c.paused {
		return u, 0
	}
	busy, speed := u.until-c.usage.until, c.speed()
	got = min(c.turn.left, float64(busy)*speed)
	u.used += got
	u.busy += busy
	u.throttled += float64(busy) * (1 - speed)
	return u, got
}

// account gives the turn the CPU time that has passed.
func (c *CPU) account() {
	var got float64
	c.usage, got = c.progress()
	c.turn.left -= got
}
