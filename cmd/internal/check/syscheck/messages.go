package syscheck

import (
	"context"
	"fmt"
	"time"

	"nines/bench"
	"nines/internal/humanize"
	"nines/internal/sleep"
)

// receiveAll consumes through the node that accepted the last message, until every confirmed message has
// arrived.
func (c *Check) receiveAll(ctx context.Context) error {
	timeout := c.Timeout / 2
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	keys := make(map[uint64]uint64) // by message
	for key, id := range c.written {
		keys[id] = key
	}
	var failure error
	for len(keys) > 0 && sleep.For(ctx, 100*time.Millisecond) {
		c.sessions++
		s, err := c.cluster.Dial(ctx, c.writer, c.sessions)
		for err == nil && len(keys) > 0 && ctx.Err() == nil {
			var r bench.Reply
			r, err = s.Do(ctx, &bench.Op{Kind: bench.Receive})
			if key, ok := keys[r.Value]; ok {
				delete(c.written, key)
				delete(keys, r.Value)
			}
		}
		if s != nil {
			_ = s.Close() // the messages are known
		}
		if ctx.Err() == nil {
			failure = err
		}
	}
	switch {
	case len(keys) == 0:
		return nil
	case failure != nil:
		return &nodeError{c.writer, fmt.Errorf("receive: %w", failure)}
	}
	return &nodeError{c.writer, fmt.Errorf("%w: %s did not arrive within %v", errMissing, humanize.Count(len(keys), "confirmed message"), timeout)}
}
