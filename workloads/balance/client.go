package balance

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"time"

	"nines/bench"
	"nines/internal/eventloop"
)

// A client is one session of a load. It performs one operation at a time, on the dialed node or, for
// retries and hedges, on others. It has a separate underlying session with each node, because the
// sequence numbers that deduplicate commands are per session and node. An underlying session is closed
// after an unknown outcome or a canceled request, and the next request opens a new one.
type client struct {
	*Balancer
	home     int
	sessions []session // indexed by node
	rng      *rand.Rand
	route    bench.Route
	repeated []bench.FailedAttempt // of the current operation; empty unless renew is set
	backoff  *loopBackoff          // nil unless the client runs on an event loop
}

type session struct {
	id      uint64       // ID for the next dial; 0 means allocate one
	client  bench.Client // nil if not connected
	ctx     context.Context
	cancel  context.CancelFunc
	detach  func() bool // lets ctx outlive the client; set if requests that time out stay open
	onLoop  bool
	expiry  *eventloop.Timer // ends a request on an event loop; created for the first request with a timeout
	expired bool             // expiry has fired during the current request
}

// Route implements [bench.Router].
func (c *client) Route() bench.Route { return c.route }

// Close implements [bench.Client]. No request is in flight when it is called.
func (c *client) Close() error {
	var errs []error
	for node := range c.sessions {
		errs = append(errs, c.closeSession(node))
	}
	return errors.Join(errs...)
}

// Repeated implements [bench.Repeater].
func (c *client) Repeated() []bench.FailedAttempt { return c.repeated }

// Do implements [bench.Client]. It returns the result of the last attempt, except that the operation is not
// rejected if an earlier attempt may have had an effect.
func (c *client) Do(ctx context.Context, op *bench.Op) (bench.Reply, error) {
	c.route = bench.Route{}
	c.repeated = c.repeated[:0]
	c.retries.deposit()
	node := c.home
	defer func() { c.move(node, c.home) }() // move the in-flight count back to the dialed node, where the engine will decrement it
	var sent time.Time
	if c.renew != nil {
		sent = c.loop.Now()
	}
	for try := 1; ; try++ {
		reply, err := c.attempt(ctx, node, op)
		if err == nil {
			return reply, nil
		}
		if !c.waitForRetry(ctx, op, err, try) {
			return reply, c.finalError(err)
		}
		if c.renew != nil {
			now := c.loop.Now()
			c.repeated = append(c.repeated, bench.FailedAttempt{Op: *op, Node: c.route.Node, Err: err, Sent: sent, Done: now})
			sent = now
			c.renew(op)
		}
		from := node
		node = c.policy.retry.next(node, len(c.nodes))
		c.move(from, node)
	}
}

// finalError returns the error of an operation whose last attempt failed with err.
func (c *client) finalError(err error) error {
	if bench.OutcomeOf(err) != bench.Rejected {
		return err
	}
	for i := range c.repeated {
		if a := &c.repeated[i]; bench.OpWrites(&a.Op) && bench.OutcomeOf(a.Err) == bench.Unknown {
			return a.Err
		}
	}
	return err
}

// move transfers the operation between the in-flight counts of two nodes.
func (c *client) move(from, to int) {
	if from != to {
		c.load.Done(from)
		c.load.Sent(to)
	}
}

// waitForRetry sleeps for the backoff and returns true if op may be retried.
func (c *client) waitForRetry(ctx context.Context, op *bench.Op, err error, try int) bool {
	r := c.policy.retry
	if r == nil || try >= r.Tries || ctx.Err() != nil || !r.allows(op, err) || !c.retries.withdraw() {
		return false
	}
	pause := r.pause(try, c.rng)
	if c.backoff != nil {
		c.backoff.sleep(pause)
		return ctx.Err() == nil
	}
	return c.loop.SleepContext(ctx, pause) == nil
}

// attempt tries op once, with a hedge if the policy calls for one.
func (c *client) attempt(ctx context.Context, node int, op *bench.Op) (bench.Reply, error) {
	if h := c.policy.hedge; h != nil && h.covers(op) && len(c.nodes) > 1 {
		return c.hedged(ctx, node, op)
	}
	c.countAttempt(node)
	a := c.request(ctx, node, op, nil, 0)
	if r, ok := a.client.(bench.Router); ok { // the underlying client may have sent the request to another node
		c.route.Node = r.Route().Node
	}
	return a.reply, a.err
}

// countAttempt adds a request to the route. An operation has at most 100 attempts with one hedge each,
// so the count fits in a byte.
func (c *client) countAttempt(node int) {
	c.route.Node = node
	c.route.Tries++
}

// A result is the outcome of one request.
type result struct {
	reply  bench.Reply
	err    error
	won    bool         // this request was the first to succeed
	client bench.Client // nil if the request was not sent
}

// request sends op to one node. If op is hedged, r coordinates its two requests, and i says which of
// them this is.
func (c *client) request(ctx context.Context, node int, op *bench.Op, r *race, i int) result {
	c.breaker.onRequest(node)
	s := &c.sessions[node]
	if s.client == nil {
		c.setContext(ctx, s)
	}
	timer := c.startTimeout(s)
	a, canceled := c.send(ctx, node, op, &timer, r, i)
	timedOut := timer.stop()
	c.breaker.onResult(node, a.err, canceled && !timedOut)
	if bench.OutcomeOf(a.err) == bench.Unknown || timedOut || s.ctx.Err() != nil {
		_ = c.closeSession(node) // an error from Close does not affect any measurement
	}
	return a
}

// send is the part of a request that its timeout covers. canceled means that the client ended the request.
func (c *client) send(ctx context.Context, node int, op *bench.Op, timer *requestTimeout, r *race, i int) (a result, canceled bool) {
	s := &c.sessions[node]
	if err := c.connect(node); err != nil { // the dial failed, so the operation was never sent
		return result{err: fmt.Errorf("%w: dial %s: %w", bench.ErrRejected, c.nodes[node], err)}, ctx.Err() != nil
	}
	if !r.start(i, s) {
		return result{err: bench.ErrRejected}, true
	}
	reply, err := timer.do(s, op)
	canceled = s.ctx.Err() != nil
	return result{reply, err, r.end(i, err == nil), s.client}, canceled
}

// connect dials node if there is no session with it. Concurrent requests for one operation go to different nodes,
// so no lock is needed.
func (c *client) connect(node int) error {
	s := &c.sessions[node]
	if s.client != nil {
		return nil
	}
	id := s.id
	if s.id = 0; id == 0 {
		id = c.newSession()
	}
	dialled, err := c.dialer.Dial(s.ctx, c.nodes[node], id)
	if err != nil {
		s.cancel()
		return err
	}
	s.client, s.onLoop = dialled, c.loop != nil
	return nil
}

// abort cancels the session and its request in flight.
func (s *session) abort() {
	s.cancel()
	if s.onLoop && s.client != nil { // a client on an event loop does not watch its context
		s.client.(bench.Asker).GiveUp()
	}
}

func (c *client) closeSession(node int) error {
	s := &c.sessions[node]
	if s.client == nil {
		return nil
	}
	s.cancel()
	err := s.client.Close()
	s.client = nil
	return err
}
