package inproc

import (
	"context"
	"errors"
	"fmt"
	"sync"

	"nines/adapters/replica"
	"nines/bench"
	"nines/chaos"
	"nines/internal/eventloop"
)

// Queued is a cluster that runs on a single event loop in virtual time. It behaves like a [Cluster], is
// deterministic, and is fast enough to simulate a year of faults. Its replicas must support
// [replica.Env.Agenda], so their timers can be stopped, and it supports pause too.
//
// Each method sees the cluster as of the current virtual time. A load must use [Queued.Inside].
type Queued struct {
	c  *Cluster
	on *eventloop.Loop
}

// Queue is like [Start] but returns a [Queued] cluster.
func Queue(cfg Config, open replica.Open) (*Queued, error) {
	q := &Queued{on: eventloop.New(cfg.Idle)}
	var err error
	q.on.Do("start", func() { q.c, err = start(cfg, open, q.on) })
	if err != nil {
		return nil, errors.Join(err, q.on.Close())
	}
	return q, nil
}

// Inside returns the cluster for use by a load that runs on the same event loop. The result implements
// [bench.Timed] and must not be used from outside the loop.
func (q *Queued) Inside() bench.Cluster { return inside{q.c} }

type inside struct{ *Cluster }

// Play implements [bench.Timed].
func (i inside) Play(fn func(bench.Timeline)) { i.agenda.Play(func() { fn(i.agenda) }) }

// EventLoop returns the loop for [eventloop.Of].
func (i inside) EventLoop() *eventloop.Loop { return i.agenda }

// Sequence orders goroutines that act at the same instant. It blocks until the others are idle and none of
// them waits with a smaller key.
func (q *Queued) Sequence(key string) { q.on.Sequence(key) }

// Caps implements [chaos.Declarer].
func (q *Queued) Caps() chaos.Caps { return q.c.Caps() }

// Leaderless is like [Cluster.Leaderless].
func (q *Queued) Leaderless() bool { return q.c.Leaderless() }

// Nodes implements [bench.Cluster].
func (q *Queued) Nodes() []string { return q.c.Nodes() }

// Close implements [bench.Cluster].
func (q *Queued) Close() (err error) {
	q.c.failpoints.close() // call it outside the event loop, because running actions need the loop to finish
	q.on.Do("close", func() { err = q.c.Close() })
	return errors.Join(err, q.on.Close())
}

// Status implements [bench.Inspector].
func (q *Queued) Status(node string) (s bench.Status) {
	q.on.View(func() { s = q.c.Status(node) })
	return s
}

// FirstDifference is like [Cluster.FirstDifference].
func (q *Queued) FirstDifference(a, b uint64) uint64 { return q.c.FirstDifference(a, b) }

// Cost implements [bench.Coster].
func (q *Queued) Cost() (cost bench.Cost) {
	q.on.View(func() { cost = q.c.Cost() })
	return cost
}

// Kill implements [chaos.Killer].
func (q *Queued) Kill(node string) (err error) {
	q.on.Do("kill "+node, func() { err = q.c.Kill(node) })
	return err
}

// Restart implements [chaos.Killer].
func (q *Queued) Restart(ctx context.Context, node string) (err error) {
	q.on.Do("restart "+node, func() { err = q.c.Restart(ctx, node) })
	return err
}

// Crash implements [chaos.Crasher].
func (q *Queued) Crash(node string) (err error) {
	q.on.Do("crash "+node, func() { err = q.c.Crash(node) })
	return err
}

// BreakDisk is like [Cluster.BreakDisk].
func (q *Queued) BreakDisk(node string) (err error) {
	q.on.Do("break disk "+node, func() { err = q.c.BreakDisk(node) })
	return err
}

// Stop implements [chaos.Stopper].
func (q *Queued) Stop(ctx context.Context, node string) (err error) {
	q.on.Do("stop "+node, func() { err = q.c.Stop(ctx, node) })
	return err
}

// TransferLeader implements [chaos.Leaderer].
func (q *Queued) TransferLeader(ctx context.Context, to string) (err error) {
	q.on.Do("transfer to "+to, func() { err = q.c.TransferLeader(ctx, to) })
	return err
}

// Spares implements [chaos.Memberer].
func (q *Queued) Spares() []string { return q.c.Spares() }

// Leave implements [chaos.Memberer].
func (q *Queued) Leave(ctx context.Context, node string) (members []string, err error) {
	q.on.Do("leave "+node, func() { members, err = q.c.Leave(ctx, node) })
	return members, err
}

// Join implements [chaos.Memberer].
func (q *Queued) Join(ctx context.Context, node string) (members []string, err error) {
	q.on.Do("join "+node, func() { members, err = q.c.Join(ctx, node) })
	return members, err
}

// Points implements [chaos.Pointer].
func (q *Queued) Points() []string { return q.c.Points() }

// AtPoint implements [chaos.Pointer].
func (q *Queued) AtPoint(point string, action func(chaos.Point)) (disarm func(), err error) {
	key := "at " + point
	var remove func()
	q.on.Update(key, func() { remove, err = q.c.AtPoint(point, action) })
	if err != nil {
		return nil, err
	}
	// The action runs outside the event loop, on the synctest clock. An event loop process that lasts
	// until the failpoint is disarmed keeps the loop's time from falling behind that clock.
	disarmed := q.on.NewSignal()
	var lockstep sync.WaitGroup
	lockstep.Go(func() { q.on.Do(key, disarmed.Wait) })
	return func() {
		q.on.Update(key, disarmed.Notify)
		remove()
		lockstep.Wait()
	}, nil
}

// HurtLink implements [chaos.Linker].
func (q *Queued) HurtLink(from, to string, f chaos.LinkFault) (heal func() chaos.LinkHarm, err error) {
	return injectFromOutside(q.on, fmt.Sprintf("link %s %s %#v", from, to, f), func() (func() chaos.LinkHarm, error) {
		return q.c.HurtLink(from, to, f)
	})
}

// HurtDisk implements [chaos.Disker].
func (q *Queued) HurtDisk(node string, f chaos.DiskFault) (heal func() chaos.DiskHarm, err error) {
	return injectFromOutside(q.on, fmt.Sprintf("disk %s %#v", node, f), func() (func() chaos.DiskHarm, error) {
		return q.c.HurtDisk(node, f)
	})
}

// HurtClock implements [chaos.Clocker].
func (q *Queued) HurtClock(node string, f chaos.ClockFault) (heal func() chaos.ClockHarm, err error) {
	return injectFromOutside(q.on, fmt.Sprintf("clock %s %#v", node, f), func() (func() chaos.ClockHarm, error) {
		return q.c.HurtClock(node, f)
	})
}

// injectFromOutside calls inject on the event loop, and returns a function that heals the fault there.
func injectFromOutside[Effect any](on *eventloop.Loop, key string, inject func() (func() Effect, error)) (func() Effect, error) {
	var heal func() Effect
	var err error
	on.Update("inject "+key, func() { heal, err = inject() })
	return func() (effect Effect) {
		on.Update("heal "+key, func() { effect = heal() })
		return effect
	}, err
}

// Hurts implements [chaos.Sufferer].
func (q *Queued) Hurts() (all []string) {
	q.on.View(func() { all = q.c.Hurts() })
	return all
}

// Dial implements [bench.Cluster] for clients outside the event loop. Their operations are no faster
// than on a [Cluster].
func (q *Queued) Dial(ctx context.Context, node string, session uint64) (bench.Client, error) {
	var c bench.Client
	var err error
	key := fmt.Sprint("session ", session)
	q.on.Update(key, func() { c, err = q.c.Dial(ctx, node, session) })
	if err != nil {
		return nil, err
	}
	return externalClient{q.on, key, c.(*client)}, nil
}

// An externalClient is a client outside the event loop.
type externalClient struct {
	on  *eventloop.Loop
	key string
	*client
}

// Do implements [bench.Client].
func (v externalClient) Do(ctx context.Context, op *bench.Op) (r bench.Reply, err error) {
	gaveUp := make(chan struct{})
	stop := context.AfterFunc(ctx, func() {
		defer close(gaveUp)
		v.on.Update(v.key, v.GiveUp)
	})
	v.on.Do(v.key, func() { r, err = v.client.Do(ctx, op) })
	if !stop() { // wait for the GiveUp in progress, which could otherwise cancel the next operation
		<-gaveUp
	}
	return r, err
}

// Close implements [bench.Client].
func (v externalClient) Close() (err error) {
	v.on.Update(v.key, func() { err = v.client.Close() })
	return err
}
