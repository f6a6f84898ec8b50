package driver

import (
	"context"
	"fmt"
	"sync/atomic"
	"time"

	"nines/adapters/server/internal/jsonlines"
	"nines/bench"
	"nines/internal/sleep"
)

// A driver that does not respond may hang, or may wait for a system that is unavailable. To tell which,
// the client starts a second copy of the driver as a control. If the system serves the control while the
// driver stays silent, the driver hangs.

// limits holds the timeouts of hang detection.
type limits struct {
	init    time.Duration // timeout for the response to init, which may include compiling the driver
	suspect time.Duration // silence after which a control (a second driver) starts; also its request timeout
	// How long a driver may stay silent while the system serves the control. The limit after an outage
	// is longer, because the driver's library may still be reconnecting.
	healthy, afterOutage time.Duration
	// How long a driver may stay silent during the trial and at Close, whatever the control finds. The
	// control may hang for the same reason as the driver.
	always, atEnd time.Duration
}

func defaultLimits() limits {
	return limits{
		init: time.Minute, suspect: time.Second, healthy: time.Second, afterOutage: 10 * time.Second,
		always: 30 * time.Second, atEnd: 5 * time.Second,
	}
}

// A silence tracks how long a driver has left requests without any response.
type silence struct {
	since atomic.Pointer[time.Time] // time of the first request since the last response, or nil
}

func (s *silence) requested() {
	if s.since.Load() == nil {
		now := time.Now()
		s.since.CompareAndSwap(nil, &now)
	}
}

func (s *silence) responded() { s.since.Store(nil) }

func (s *silence) length() time.Duration {
	if since := s.since.Load(); since != nil {
		return time.Since(*since)
	}
	return 0
}

// controlKey is the key that hang detection writes through a second driver. No workload uses it.
const controlKey = pingKey - 1

// monitor detects a hang of a driver, until the client is closed or has failed.
func (c *Client) monitor(p *process, init []byte) {
	for c.pause() {
		switch {
		case p.writes.length() > c.limits.suspect && !c.cleaning.Load():
			c.stored.add(controlKey)
			c.investigate(p, init, &p.writes, &bench.Op{Kind: bench.Write, Key: controlKey, Arg: bench.UntrackedValue})
		case c.messages: // a second consumer would take messages away
			c.checkResponded(p, c.limits.always)
		case p.reads.length() > c.limits.suspect:
			c.investigate(p, init, &p.reads, &bench.Op{Kind: bench.Read, Key: pingKey})
		}
	}
}

// pause waits between two hang checks, and reports whether monitoring should continue.
func (c *Client) pause() bool {
	return sleep.For(c.ctx, c.limits.suspect/5) && c.calls.Err() == nil
}

// investigate sends op through a second copy of a silent driver, until the first responds or is found to
// hang.
func (c *Client) investigate(p *process, init []byte, s *silence, op *bench.Op) {
	const attemptsPerControl = 10 // a control's own connections may be stuck after a fault
	var (
		control  = c.start(p.node, init, jsonlines.NewCalls())
		failures int
		served   time.Time // since when the system has served the control
	)
	defer func() { control.stop() }()
	for since := s.since.Load(); !c.cleaning.Load(); {
		if err := c.try(control, p.prefix(), op, c.limits.suspect); err == nil && served.IsZero() {
			served = time.Now()
			_ = c.try(p, p.prefix(), op, c.limits.suspect/5) // a driver that has only lost one request responds to this one
		} else if err != nil && control.ready() {
			served = time.Time{}
			if failures++; failures%attemptsPerControl == 0 {
				control.stop()
				control = c.start(p.node, init, jsonlines.NewCalls())
			}
		}
		if s.since.Load() != since || since == nil {
			return
		}
		limit := c.limits.healthy
		if failures > 0 {
			limit = c.limits.afterOutage
		}
		if !served.IsZero() && time.Since(served) > limit {
			_ = p.Fail(fmt.Errorf("hangs: it has not responded to a %v for %v, while the system served a second copy of the driver",
				op.Kind, s.length().Round(100*time.Millisecond)))
		}
		if c.checkResponded(p, c.limits.always); !c.pause() {
			return
		}
	}
}

// try performs one operation through a driver, once it has responded to init.
func (c *Client) try(p *process, keys string, op *bench.Op, timeout time.Duration) error {
	starting, cancel := context.WithTimeout(c.ctx, timeout)
	defer cancel()
	if err := p.awaitInit(starting); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(c.ctx, timeout)
	defer cancel()
	var session bench.Client = p.session(keys, 0)
	if c.messages {
		session = c.brokerSession(p, c.keys, 0)
	}
	_, err := session.Do(ctx, op)
	return err
}

// ready reports whether the driver has responded to init, or has failed.
func (p *process) ready() bool {
	select {
	case <-p.initialized:
		return true
	default:
		return false
	}
}

// checkResponded fails a driver that has been silent for longer than limit.
func (c *Client) checkResponded(p *process, limit time.Duration) {
	if silent := max(p.reads.length(), p.writes.length()); silent > limit {
		_ = p.Fail(fmt.Errorf("has not responded for %v, so either it hangs or it waits for the system without a timeout: "+
			"respond with error 0 when a request takes more than a few seconds", silent.Round(100*time.Millisecond)))
	}
}
