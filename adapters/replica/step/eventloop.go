package step

import (
	"time"

	"nines/adapters/clock"
	"nines/adapters/replica"
	"nines/internal/eventloop"
)

// startOnLoop runs the node on an event loop. Timers replace the channels that its goroutines would wait
// on, and signal the end of an fsync.
func (n *node) startOnLoop(loop *eventloop.Loop) {
	c, ok := n.env.Clock.(*clock.Clock)
	if !ok || c.Agenda != loop {
		c = &clock.Clock{Agenda: loop}
	}
	began := c.Elapsed()
	n.elapsed = func() time.Duration { return c.Elapsed() - began }
	n.log.begin = loop.NewTimer(n.startSync).Trigger
	n.log.synced = loop.NewTimer(n.onSynced)
	n.stepTimer = loop.NewTimer(n.stepUntilIdle)
	n.alarm.newTicker = func(d time.Duration) (<-chan time.Time, func()) { return nil, c.Every(d, n.stepUntilIdle) }
	n.stopPolling = c.Every(n.pollInterval, n.stepUntilIdle)
	n.stepTimer.Trigger()
}

// stepUntilIdle steps the machine until no input is pending. It replaces the loop goroutine on an event
// loop.
func (n *node) stepUntilIdle() {
	for more := true; more; more = len(n.toSelf) > 0 {
		switch {
		case n.stop.Err() != nil:
			n.stopOnLoop()
			return
		case n.paused != nil:
			return
		case !n.step():
			n.stopOnLoop()
			return
		}
	}
}

// pauseOnLoop suspends the node at a protocol point until injected is closed. It then continues with the
// remaining points and the rest of the step's output.
func (n *node) pauseOnLoop(injected <-chan struct{}, remaining []replica.Point) {
	n.paused = n.env.Agenda.NewTimer(func() {
		n.paused = nil
		if n.stop.Err() == nil {
			n.proceed(n.executeFrom(remaining))
		}
		n.stepTimer.Trigger()
	})
	n.paused.TriggerOnClose(injected)
}

// stopOnLoop stops a node that runs on an event loop, unless it has already stopped.
func (n *node) stopOnLoop() {
	if n.stepTimer == nil {
		return
	}
	n.stepTimer.Stop()
	n.alarm.cancel()
	n.stopPolling()
	n.stepTimer = nil
	n.drain()
}

// background runs fn concurrently with the machine.
func (n *node) background(fn func()) {
	if a := n.env.Agenda; a != nil {
		a.Go(fn)
		return
	}
	n.running.Go(fn)
}

// startSync starts the queued log work. A plain fsync only sets a timer for the disk's latency;
// anything else runs in a process of the event loop.
func (n *node) startSync() {
	for {
		more := n.log.take()
		switch {
		case len(more) == 0 || n.stop.Err() != nil:
			return
		case len(more) > 1 || more[0].compact != nil || !n.env.Disk.Plain():
			n.env.Agenda.Go(func() { n.flush(more) })
			return
		}
		b := &more[0]
		err := n.log.append(b.records)
		var takes time.Duration
		if err == nil && (b.force || len(b.after) > 0) {
			takes, err = n.env.Disk.Begin()
		}
		switch {
		case err != nil:
			n.fail(err)
			return
		case takes > 0:
			n.log.syncing = b
			n.log.synced.Reset(takes)
			return
		}
		n.deliver(b.after)
	}
}

// onSynced completes the fsync in progress.
func (n *node) onSynced() {
	if n.stop.Err() != nil {
		return
	}
	if !n.env.Disk.Whole() {
		n.env.Agenda.Go(n.finishSync)
		return
	}
	n.finishSync()
}

func (n *node) finishSync() {
	if err := n.env.Disk.End(); err != nil {
		n.fail(err)
		return
	}
	n.deliver(n.log.syncing.after)
	n.startSync()
}

// Reentrant tells package replica that the node only queues what it receives.
func (*node) Reentrant() {}
