// Package clock provides a node's clock, into which a host can inject offsets and drift. Without faults
// it follows package time.
//
// A fault can set the clock back. Code that counts intervals with it should treat that as a pause, and
// not count the same interval twice.
//
// This package is an implementation detail of nines.
package clock

import (
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"nines/chaos"
	"nines/internal/eventloop"
)

// A Clock is a node's clock. It persists across restarts of the node's replica. The zero value has no
// skew. It is safe for concurrent use.
type Clock struct {
	// Agenda is the event loop whose time the clock follows, or nil for package time. It must be set
	// before the first use.
	Agenda *eventloop.Loop

	skew     atomic.Pointer[skew] // nil if the clock is correct
	readings atomic.Uint64        // calls to Now while skewed

	mu      sync.Mutex
	faults  []*fault
	tickers []*ticker // the running tickers, oldest first
}

type ticker struct {
	period time.Duration       // tick interval as measured by this clock
	reset  func(time.Duration) // sets the period in real time, and restarts it
}

// A skew is the clock's offset and rate from a given time onward.
type skew struct {
	from  time.Time     // real time at which the skew took effect
	ahead time.Duration // the clock's offset from real time when the skew took effect
	rate  float64       // 1 is normal speed
}

func (b *skew) at(now time.Time) time.Time {
	if b == nil {
		return now
	}
	return now.Add(b.ahead + time.Duration(float64(now.Sub(b.from))*(b.rate-1)))
}

type fault struct {
	chaos.ClockFault
	began    time.Time // real time at which the fault was injected
	readings uint64    // Clock.readings at injection
	tickers  uint64    // number of tickers affected
	harm     chaos.ClockHarm
	healed   bool
}

// Now returns the current time on this clock.
func (c *Clock) Now() time.Time {
	b := c.skew.Load()
	if b == nil {
		return c.Agenda.Now()
	}
	c.readings.Add(1)
	return b.at(c.Agenda.Now())
}

// NewTicker is like time.NewTicker, but runs at this clock's rate. Ticks that are not received are
// dropped, and a clock jump produces no extra ticks. stop stops the ticker.
func (c *Clock) NewTicker(d time.Duration) (ticks <-chan time.Time, stop func()) {
	c.mu.Lock()
	defer c.mu.Unlock()
	t := time.NewTicker(c.realDuration(d))
	return t.C, c.register(&ticker{d, t.Reset}, t.Stop)
}

// Every is the form of NewTicker for a clock on an event loop. It calls fn at every tick.
func (c *Clock) Every(d time.Duration, fn func()) (stop func()) {
	c.mu.Lock()
	defer c.mu.Unlock()
	var period time.Duration
	var timer *eventloop.Timer
	timer = c.Agenda.NewTimer(func() {
		timer.Reset(period)
		fn()
	})
	reset := func(p time.Duration) {
		period = p
		timer.Reset(p)
	}
	reset(c.realDuration(d))
	return c.register(&ticker{d, reset}, timer.Stop)
}

// Elapsed returns the time on this clock since its event loop was created. It is cheaper than Now.
func (c *Clock) Elapsed() time.Duration {
	if c.skew.Load() == nil {
		return c.Agenda.Elapsed()
	}
	return c.Agenda.Elapsed() + c.Now().Sub(c.Agenda.Now())
}

// register subjects a ticker to faults, and returns the function that stops it. c.mu must be held.
func (c *Clock) register(t *ticker, stop func()) func() {
	c.tickers = append(c.tickers, t)
	for _, f := range c.faults {
		f.tickers++
	}
	return func() {
		c.mu.Lock()
		defer c.mu.Unlock()
		stop()
		c.tickers = slices.DeleteFunc(c.tickers, func(o *ticker) bool { return o == t })
	}
}

// realDuration returns the real time in which this clock advances by d. c.mu must be held.
func (c *Clock) realDuration(d time.Duration) time.Duration {
	b := c.skew.Load()
	if b == nil || b.rate == 1 {
		return d
	}
	return max(1, time.Duration(float64(d)/b.rate))
}

// Hurt injects f in addition to the active faults; see [chaos.Clocker]. Offsets add up, and rates
// multiply.
func (c *Clock) Hurt(f chaos.ClockFault) (heal func() chaos.ClockHarm) {
	c.mu.Lock()
	defer c.mu.Unlock()
	y := &fault{ClockFault: f, began: c.Agenda.Now(), tickers: uint64(len(c.tickers)), readings: c.readings.Load()}
	c.faults = append(c.faults, y)
	c.adjust(f.Offset)
	return func() chaos.ClockHarm {
		c.mu.Lock()
		defer c.mu.Unlock()
		if !y.healed {
			c.heal(y)
		}
		return y.harm
	}
}

// Hurts returns the active faults.
func (c *Clock) Hurts() (all []chaos.ClockFault) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, y := range c.faults {
		all = append(all, y.ClockFault)
	}
	return all
}

func (c *Clock) heal(y *fault) {
	y.healed = true
	y.harm.Readings = c.readings.Load() - y.readings
	if y.Rate != 0 {
		y.harm.Readings = y.tickers
		y.harm.Ahead = time.Duration(float64(c.Agenda.Since(y.began)) * y.Rate)
	}
	c.faults = slices.DeleteFunc(c.faults, func(f *fault) bool { return f == y })
	c.adjust(-y.Offset)
}

// adjust steps the clock and recomputes its rate from the active faults. c.mu must be held.
func (c *Clock) adjust(by time.Duration) {
	now := c.Agenda.Now()
	old := c.skew.Load()
	b := &skew{from: now, ahead: old.at(now).Sub(now) + by, rate: 1}
	for _, f := range c.faults {
		b.rate *= 1 + f.Rate
	}
	if b.ahead == 0 && b.rate == 1 && len(c.faults) == 0 {
		b = nil
	}
	c.skew.Store(b)
	if old.speed() == b.speed() {
		return
	}
	for _, t := range c.tickers {
		t.reset(c.realDuration(t.period))
	}
}

func (b *skew) speed() float64 {
	if b == nil {
		return 1
	}
	return b.rate
}
