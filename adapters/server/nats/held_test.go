package nats

import (
	"context"
	"testing"

	"github.com/nats-io/nats.go/jetstream"

	"nines/adapters/existing/messaging"
)

// A queueState is a JetStream with one consumer.
type queueState struct {
	jetstream.JetStream
	info jetstream.ConsumerInfo
}

type consumerState struct {
	jetstream.Consumer
	info *jetstream.ConsumerInfo
}

func (q *queueState) Consumer(context.Context, string, string) (jetstream.Consumer, error) {
	return consumerState{info: &q.info}, nil
}

func (c consumerState) CachedInfo() *jetstream.ConsumerInfo { return c.info }

func TestUnacknowledgedMessagesAreHeld(t *testing.T) {
	for _, n := range []int{0, 3} {
		own := &streamSession{js: &queueState{info: jetstream.ConsumerInfo{NumAckPending: n}}}
		for _, s := range []messaging.Holder{own, deniableSession{own, new(nodeConn)}} {
			if held, err := s.Held(t.Context()); err != nil || (held != "") != (n > 0) {
				t.Errorf("%T with %d unacknowledged messages: %q, %v", s, n, held, err)
			}
		}
	}
}
