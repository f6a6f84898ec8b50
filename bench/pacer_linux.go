package bench

import (
	"time"

	"nines/internal/hrtimer"
)

// Precise returns a Pacer that is accurate to tens of microseconds without spinning; see package
// hrtimer. In an idle process, the runtime's timers fire on whole milliseconds, which would turn
// arrivals into bursts. Precise works only in real time.
//
// It wakes at most once every 100 µs, so an operation may be sent up to that much late, together with
// others. Waking goroutines costs more than everything else that the generator does for an operation.
func Precise(base time.Time) Pacer {
	a, err := hrtimer.New()
	if err != nil { // the process is out of file descriptors, so there is no high-resolution timer
		return Sleeping(base)
	}
	return &precise{base: base, lastWake: time.Since(base) - minWakeInterval, timer: a}
}

type precise struct {
	base     time.Time
	lastWake time.Duration
	timer    *hrtimer.Timer
}

// minWakeInterval is comparable to the error of a sleep, and far smaller than an outage or the latency
// difference between two systems.
const minWakeInterval = 100 * time.Microsecond

// Plan implements waitPlanner.
func (p *precise) Plan(until time.Duration) time.Duration {
	return max(until, p.lastWake+minWakeInterval) - time.Since(p.base)
}

func (p *precise) Wait(until time.Duration) time.Duration {
	until = max(until, p.lastWake+minWakeInterval)
	for {
		now := time.Since(p.base)
		if now >= until {
			p.lastWake = now
			return now
		}
		p.timer.Wait(until - now)
	}
}
