package messaging

import (
	"context"
	"errors"
	"fmt"
	"time"

	"nines/bench"
	"nines/internal/humanize"
	"nines/internal/sleep"
	"nines/results"
)

// RedeliveryTime is the least time for which the drain waits for a missing message. It exceeds the time after
// which the built-in clients' brokers redeliver what a failed consumer has not acknowledged.
const RedeliveryTime = 20 * time.Second

const (
	markerInterval = 200 * time.Millisecond
	markerTimeout  = 5 * time.Second
)

// A Holder is a session that can ask its broker whether it still has messages. Only that tells a lost message
// from one that will be redelivered late.
type Holder interface {
	// Held describes what the broker may still deliver, and when. It returns "" if the queue holds no message,
	// delivered or not, and [errors.ErrUnsupported] if it cannot tell. It is called repeatedly, just after the
	// consumers have been closed.
	Held(ctx context.Context) (string, error)
}

// Drain receives what is left in the queue after the load has ended, and stops the consumers. probes must
// yield probes of delivery, which serve as markers.
//
// The drain is complete if a marker and every confirmed message have arrived. If only markers have arrived for the
// time wait, it is complete if the broker holds no more. It gives up if nothing else arrives for twice that time, or
// for four times if the broker says that more is to come.
func (c *Consumers) Drain(ctx context.Context, probes bench.Source, wait time.Duration) (results.Messages, error) {
	if !c.live {
		c.startConsumers()
	}
	began := time.Now()
	m := results.Messages{Consumed: c.live}
	if err := c.drain(ctx, probes, max(wait, RedeliveryTime)); err == nil {
		m.Drained = true
	} else if ctx.Err() == nil {
		m.DrainError = fmt.Sprintf("after %s, %v", humanize.Took(time.Since(began)), err)
	}
	m.Drain = time.Since(began)
	return m, c.Stop()
}

// drain returns why it did not complete, or nil.
func (c *Consumers) drain(ctx context.Context, probes bench.Source, wait time.Duration) error {
	var (
		began = time.Now()
		asked = began // when the broker was last asked what it holds
		empty bool    // it held nothing, and a last marker collects what its client had already received
		limit = 2 * wait
		node  int
		why   = errors.New("it was stopped")
	)
	for ; ctx.Err() == nil && c.history.Err() == nil; sleep.For(ctx, markerInterval) {
		c.history.Flush()
		err := c.sendMarker(ctx, probes, node)
		c.mu.Lock()
		missing := len(c.pending)
		idle := min(time.Since(began), time.Since(c.progress))
		c.mu.Unlock()
		switch {
		case err != nil:
			why = fmt.Errorf("a new message failed too: %w", err)
			empty = false
			node = (node + 1) % len(c.cluster.Nodes())
		case missing == 0 || empty:
			return nil
		case min(idle, time.Since(asked)) >= wait:
			asked = time.Now()
			held, err := c.held(ctx, node)
			switch {
			case errors.Is(err, errors.ErrUnsupported):
				return errors.New("the driver could not say whether the broker still held them: implement its request count")
			case err != nil:
				why = fmt.Errorf("the broker did not say whether it still held them: %w", err)
			case held != "":
				why = errors.New("the broker still had " + held)
				limit = 4 * wait
			default:
				empty = true
			}
		}
		if idle >= limit && !empty {
			break
		}
	}
	return why
}

// held asks the broker what it holds. The consumers are closed meanwhile, because a broker may not tell theirs
// from one that it has failed to give up.
func (c *Consumers) held(ctx context.Context, node int) (what string, err error) {
	if err := c.Stop(); err != nil {
		return "", err
	}
	defer c.resume(ctx)
	ctx, cancel := context.WithTimeout(ctx, markerTimeout)
	defer cancel()
	session, err := c.cluster.Dial(ctx, c.cluster.Nodes()[node], c.sessions.Add(1))
	if err != nil {
		return "", err
	}
	defer session.Close()
	holder, ok := innermost(session).(Holder)
	if !ok {
		return "", errors.ErrUnsupported
	}
	// The last acknowledgements, and the end of the consumers, take a moment to reach the queue.
	for what, err = holder.Held(ctx); err == nil && what != "" && sleep.For(ctx, markerInterval); {
		if again, err := holder.Held(ctx); err == nil {
			what = again
		}
	}
	return what, err
}

// resume starts the consumers again after Stop. The caller must flush their samples.
func (c *Consumers) resume(ctx context.Context) {
	c.ctx, c.cancel = context.WithCancel(ctx)
	c.startConsumers()
}

// sendMarker probes delivery through a node, and records that as a final read.
func (c *Consumers) sendMarker(ctx context.Context, probes bench.Source, node int) error {
	var op bench.Op
	probes.Next(&op)
	_, err := c.perform(ctx, &op, node, bench.Final)
	return err
}
