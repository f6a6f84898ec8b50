package balance

import (
	"context"
	"sync"
	"time"

	"nines/bench"
)

// hedged sends op to node and, if it is slow, to a second node. It waits for the loser, which is
// canceled and returns promptly. So no request is in flight when the operation is done, and no session
// ever has two.
func (c *client) hedged(ctx context.Context, node int, op *bench.Op) (bench.Reply, error) {
	c.hedges.deposit()
	c.countAttempt(node)
	h := hedgeRequest{client: c, ctx: ctx, op: op, first: node}
	began := c.loop.Now()
	stop := func() {}
	if after, ok := c.hedgeAfter(); ok {
		stop = h.after(after)
	}
	first := c.request(ctx, node, op, &h.race, 0)
	took := c.loop.Since(began)
	stop()
	if h.panicked != nil {
		panic(h.panicked)
	}
	if h.sent {
		c.route.Tries++
		c.route.Hedges++
	}
	if first.won || h.result.won { // if the hedge won, took is a lower bound on the first request's latency
		c.readLatency.add(took)
	}
	if h.result.won {
		c.route.Node = h.other
		return h.result.reply, nil
	}
	return first.reply, first.err
}

// A hedgeRequest is the second request for a read.
type hedgeRequest struct {
	*client
	ctx          context.Context
	op           *bench.Op
	first, other int // the nodes of the first request and of the hedge
	race         race
	sent         bool
	result       result
	panicked     any
}

// after schedules the request to be sent after d. stop prevents that, or waits for the request if it was
// already sent.
func (h *hedgeRequest) after(d time.Duration) (stop func()) {
	if h.loop != nil {
		return h.afterOnLoop(d)
	}
	var back sync.WaitGroup
	back.Add(1)
	timer := time.AfterFunc(d, func() {
		defer back.Done()
		defer func() { h.panicked = recover() }() // re-raised in the session's goroutine, where the engine recovers it
		h.send()
	})
	return func() {
		if timer.Stop() {
			return
		}
		back.Wait()
	}
}

// send sends the request to the least loaded of the other nodes.
func (h *hedgeRequest) send() {
	if h.sent = h.hedges.withdraw(); !h.sent {
		return
	}
	h.other = h.load.least(h.first+1, h.first)
	h.load.Sent(h.other)
	defer h.load.Done(h.other)
	h.result = h.request(h.ctx, h.other, h.op, &h.race, 1)
}
