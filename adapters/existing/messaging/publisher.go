package messaging

import (
	"context"
	"errors"
	"fmt"
	"time"

	"nines/adapters/existing/reconnect"
	"nines/bench"
)

// Track returns a session whose messages the consumers expect, and which can probe delivery. All sessions
// of the cluster must be tracked. node is the index of the session's node.
func (c *Consumers) Track(session bench.Client, node int, id uint64) bench.Client {
	return &publisher{session, c, node, id}
}

type publisher struct {
	bench.Client
	consumers *Consumers
	node      int
	id        uint64
}

// A wrapper is a session that passes its operations on to another.
type wrapper interface{ Unwrap() bench.Client }

// Unwrap implements [wrapper].
func (p *publisher) Unwrap() bench.Client { return p.Client }

// innermost returns the session of the product, which has the optional methods.
func innermost(session bench.Client) bench.Client {
	if w, ok := session.(wrapper); ok {
		return innermost(w.Unwrap())
	}
	return session
}

// Do implements [bench.Client].
func (p *publisher) Do(ctx context.Context, op *bench.Op) (bench.Reply, error) {
	switch err := p.consumers.history.Err(); {
	case err != nil:
		return bench.Reply{}, fmt.Errorf("%w: %w", err, bench.ErrRejected)
	case op.Arg == bench.IdleValue || op.Arg == bench.UntrackedValue:
		return p.Client.Do(ctx, op)
	case op.Kind == bench.Read:
		return p.probeDelivery(ctx, op)
	}
	return bench.Reply{}, p.publish(ctx, op, nil)
}

// publish closes received, unless that is nil, when the message arrives. That may be before its confirmation.
func (p *publisher) publish(ctx context.Context, op *bench.Op, received chan struct{}) error {
	c := p.consumers
	c.mu.Lock()
	c.pending[op.Arg] = received
	c.mu.Unlock()
	_, err := p.Client.Do(ctx, op)
	if err != nil {
		c.mu.Lock()
		delete(c.pending, op.Arg)
		c.mu.Unlock()
	}
	return err
}

// probeDelivery records the publish by itself, because the probe's outcome does not tell whether the message
// was confirmed.
func (p *publisher) probeDelivery(ctx context.Context, op *bench.Op) (bench.Reply, error) {
	c, received := p.consumers, make(chan struct{})
	sent := time.Since(c.base)
	err := p.publish(ctx, &bench.Op{Kind: bench.Write, Arg: op.Arg, Size: op.Size}, received)
	c.history.Add(bench.Sample{
		Due: sent, Sent: sent, Done: time.Since(c.base), Session: p.id, Arg: op.Arg, Size: op.Size, Node: uint16(p.node),
		Kind: bench.Write, Outcome: bench.OutcomeOf(err), Class: bench.Delivery, Tries: 1,
	})
	if err != nil {
		return bench.Reply{}, err
	}
	if err := p.awaitDelivery(ctx, received); err != nil {
		c.mu.Lock()
		defer c.mu.Unlock()
		if _, ok := c.pending[op.Arg]; ok {
			c.pending[op.Arg] = nil
		}
		return bench.Reply{}, fmt.Errorf("the message was confirmed, but not delivered: %w", err)
	}
	return bench.Reply{Value: op.Arg}, nil
}

// awaitDelivery waits for a confirmed message. It gives up if every consumer fails although the broker is up.
// The first round of failures does not show that, because it may have begun before the confirmation.
func (p *publisher) awaitDelivery(ctx context.Context, received <-chan struct{}) error {
	var r *round
	for range 2 {
		r = p.consumers.failures.next()
		select {
		case <-received:
			return nil
		case <-ctx.Done():
			return context.Cause(ctx)
		case <-r.ended:
		}
	}
	// Only the text is kept: the consumer's error may say that its request had no effect, but the publish had one.
	return errors.New("the consumer failed: " + reconnect.Reason(ctx, r.errs[p.node]))
}
