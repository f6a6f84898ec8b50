package nats

import (
	"context"
	"errors"

	"nines/adapters/existing/messaging"
	"nines/internal/humanize"
)

// Held implements [messaging.Holder]. It ignores the messages that have never been delivered: a stream delivers
// in order, so the drain's markers have shown that there are none.
func (s *streamSession) Held(ctx context.Context) (string, error) {
	c, err := s.js.Consumer(ctx, s.stream, consumer)
	if err != nil {
		return "", err
	}
	if n := c.CachedInfo().NumAckPending; n > 0 {
		return humanize.Count(n, "unacknowledged message") + " to redeliver", nil
	}
	return "", nil
}

// Held implements [messaging.Holder].
func (s deniableSession) Held(ctx context.Context) (what string, err error) {
	holder, ok := s.Client.(messaging.Holder)
	if !ok {
		return "", errors.ErrUnsupported
	}
	err = s.node.denials.during(ctx, ".CONSUMER.INFO.", func(ctx context.Context) error {
		what, err = holder.Held(ctx)
		return err
	})
	return what, err
}
