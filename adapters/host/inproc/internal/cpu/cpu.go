// Package cpu models the CPU of an in-process node in virtual time.
//
// A node has one CPU, which works in turns. The replica gets its input when the cost has been paid. The messages that it
// sends cost CPU time too, and go first. What has arrived while the node was sending is then received in one turn, as by
// a server's event loop, so batches grow with the load. A node without peers is a plain FIFO queue.
//
// A replica reports its own work, such as applying commands, after it has done it. That work takes the next turn, so it
// delays whatever the node sends afterwards, and its responses to clients.
//
// Messages and requests wait apart, and each turn takes from both, as a server reads all its connections. In one queue,
// the acknowledgements for a request would wait for the whole backlog again, and clients would form convoys.
//
// If CPU time is free, the queue is used only while the node is paused.
//
// A turn takes at most 64 items from a queue. A queue holds at most 262,144 items. It drops any more, and the summary
// warns. The retransmissions that nines adds in place of TCP's cost nothing.
//
// One node is an M/D/1 queue. With n nodes, costs r per request, m per message, c per command and d per dependency,
// batches of one entry and fsyncs that take no time, the capacity for writes is:
//
//   - 1 / (r + 2(n-1)m + c) for Multi-Paxos, whose leader exchanges two messages with each follower. A request that a
//     follower forwards costs the leader two more messages in place of r.
//   - n / (r + 6(n-1)m + nc + 8nd) for EPaxos without conflicts. Each command takes three messages per peer, and all
//     nodes share that work. But each node applies every command, and uses its index of dependencies eight times for that.
package cpu

import (
	"math"
	"slices"
	"sync"
	"time"

	"nines/internal/eventloop"
	"nines/results"
)

// maxTurn is how many jobs of one queue a node does before the others have their turn, so that none starves.
const maxTurn = 64

// A CPU is the CPU of one node, across restarts. On an event loop, only code on that loop may use it. Otherwise it is safe
// for concurrent use.
type CPU struct {
	costs  results.CPUCosts
	free   bool
	now    func() time.Duration
	wakeIn func(time.Duration) // calls finish after that time, in place of any earlier call

	serving sync.Mutex // held while jobs run, and locked before mu
	batch   []job      // the jobs that run; guarded by serving

	mu                 sync.Mutex
	owed               results.CPUWork // what the replica has reported, and no turn has paid for yet
	responses          queue           // those that wait for it
	outbox             queue
	messages, requests queue // the input
	turn               turn
	sent               int  // messages sent since the last input
	running            bool // the jobs of a turn are running, so the next turn is not chosen yet
	paused             bool
	resumed            func() // if not nil, it is called after the next turn
	quotas             []float64
	usage              usage
}

// A turn is the work in progress: some of the first jobs of each queue.
type turn struct {
	responses, sends, messages, requests int
	work                                 results.CPUWork
	cost, left                           float64 // CPU time in nanoseconds
}

// own reports whether the turn has the work that the replica has reported, instead of messages and requests.
func (t *turn) own() bool { return t.responses+t.work.Commands+t.work.Dependencies > 0 }

func (t *turn) idle() bool { return !t.own() && t.sends+t.messages+t.requests == 0 }

// New returns an idle CPU. If loop is nil it uses package time, and its costs must not be free.
func New(costs results.CPUCosts, loop *eventloop.Loop) *CPU {
	c := &CPU{costs: costs, free: costs.Free()}
	if loop != nil {
		c.now = loop.Elapsed
		c.wakeIn = loop.NewTimer(c.finish).Reset
		return c
	}
	start := time.Now()
	timer := time.AfterFunc(time.Hour, c.finish)
	timer.Stop()
	c.now = func() time.Duration { return time.Since(start) }
	c.wakeIn = func(d time.Duration) { timer.Reset(d) }
	return c
}

// queues reports whether an input must wait. A free CPU is on an event loop, so it needs no lock.
func (c *CPU) queues() bool { return !c.free || c.paused || !c.turn.idle() || c.running }

// change applies fn between accounting for the time so far and planning the rest.
func (c *CPU) change(fn func()) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.account()
	fn()
	c.plan()
}

func (c *CPU) add(to *queue, j job) {
	c.change(func() {
		if !to.push(j) {
			c.usage.dropped++
		}
	})
}

// Charge implements [nines/adapters/replica.Meter].
func (c *CPU) Charge(commands, dependencies int) {
	c.change(func() {
		c.owed.Commands += commands
		c.owed.Dependencies += dependencies
	})
}

// plan sets the timer for the end of the turn. A turn that has had no CPU time yet is chosen again, because a replica acts
// on its input later in the same instant.
func (c *CPU) plan() {
	if c.running {
		return
	}
	if c.turn.left == c.turn.cost {
		c.turn = c.nextTurn()
	}
	if !c.turn.idle() && !c.paused {
		c.wakeIn(time.Duration(math.Ceil(c.turn.left / c.speed())))
	}
}

func (c *CPU) hasInput() bool { return c.messages.len()+c.requests.len() > 0 }

func (c *CPU) nextTurn() (t turn) {
	limit := 1
	if c.sent > 0 {
		limit = maxTurn
	}
	switch t.responses, t.work = c.responses.len(), c.owed; {
	case t.own():
	case c.outbox.len() > 0 && (c.sent < maxTurn || !c.hasInput()):
		t.sends = 1
		c.outbox.count(&t.work, t.sends)
	default:
		t.messages, t.requests = min(limit, c.messages.len()), min(limit, c.requests.len())
		c.messages.count(&t.work, t.messages)
		c.requests.count(&t.work, t.requests)
	}
	t.cost = c.costs.Of(t.work)
	t.left = t.cost
	return t
}

// finish runs the jobs of every turn that has been paid for.
func (c *CPU) finish() {
	c.serving.Lock()
	defer c.serving.Unlock()
	for c.takeTurn() {
		for i := range c.batch {
			c.batch[i].run()
		}
		clear(c.batch)
		c.change(c.endTurn)
	}
}

// takeTurn moves the jobs of the turn to c.batch, and reports false if it is not over.
func (c *CPU) takeTurn() bool {
	const roundingError = 1e-3
	c.mu.Lock()
	defer c.mu.Unlock()
	c.account()
	t := c.turn
	if t.idle() || t.left > roundingError || c.paused {
		return false
	}
	c.batch = c.responses.take(c.batch[:0], t.responses)
	c.batch = c.outbox.take(c.batch, t.sends)
	c.batch = c.messages.take(c.batch, t.messages)
	c.batch = c.requests.take(c.batch, t.requests)
	c.usage.work = c.usage.work.Plus(1, t.work)
	switch {
	case t.own():
		c.owed = c.owed.Plus(-1, t.work)
	case t.sends > 0:
		c.sent++
	default:
		c.sent = 0
	}
	c.turn = turn{}
	c.running = true
	return true
}

func (c *CPU) endTurn() {
	c.running = false
	if c.resumed != nil && c.sent == 0 {
		c.resumed()
		c.resumed = nil
	}
}

// speed returns the fraction of a CPU that the node has.
func (c *CPU) speed() float64 {
	speed := 1.0
	for _, quota := range c.quotas {
		speed = min(speed, quota)
	}
	return speed
}

// Limit slows the CPU down to quota times its speed, until lift is called. Of several quotas, the lowest applies.
func (c *CPU) Limit(quota float64) (lift func()) {
	c.change(func() { c.quotas = append(c.quotas, quota) })
	return func() {
		c.change(func() {
			i := slices.Index(c.quotas, quota)
			c.quotas = slices.Delete(c.quotas, i, i+1)
		})
	}
}

// Pause stops all work. What arrives meanwhile waits.
func (c *CPU) Pause() {
	c.change(func() {
		c.paused = true
		c.resumed = nil
	})
}

// Resume continues the work. It calls resumeTimers, which must not use the CPU, when the node has received its first turn of
// input. A follower would otherwise miss its leader although the heartbeats are already waiting.
func (c *CPU) Resume(resumeTimers func()) {
	c.change(func() {
		c.paused = false
		if !c.hasInput() {
			resumeTimers()
			return
		}
		c.resumed = resumeTimers
		c.sent = max(c.sent, 1) // the input has accumulated, so it forms a batch
	})
}

// Reset ends any pause and discards all work, because the node's process has ended. No job is running when it returns. The
// result has the functions that serve the requests and send the responses, which must be called once the replica is closed.
func (c *CPU) Reset() (requests []func()) {
	c.serving.Lock()
	defer c.serving.Unlock()
	c.change(func() {
		for _, j := range c.requests.take(c.responses.take(nil, c.responses.len()), c.requests.len()) {
			if j.serve != nil {
				requests = append(requests, j.serve)
			}
		}
		c.outbox, c.messages, c.requests, c.turn = queue{}, queue{}, queue{}, turn{}
		c.owed, c.sent, c.paused, c.resumed = results.CPUWork{}, 0, false, nil
	})
	return requests
}
