package amqpclient

import (
	"context"
	"errors"
	"fmt"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"nines/adapters/existing/messaging"
	"nines/adapters/host"
	"nines/adapters/server/internal/stored"
	"nines/bench"
)

// prefetch is how many messages a consumer may have without acknowledging them.
const prefetch = 200

type session struct {
	client *Client
	at     host.Place
	keys   string

	consumer   *link // nil until the first Receive
	deliveries <-chan amqp.Delivery
}

// Do implements [bench.Client]. A Read only tests the connection.
func (s *session) Do(ctx context.Context, op *bench.Op) (bench.Reply, error) {
	c := s.client
	err := c.Prepare(ctx, s.at, s.keys)
	switch {
	case err != nil:
	case op.Kind == bench.Read:
		return bench.Reply{}, c.Ping(ctx, s.at)
	case op.Kind == bench.Receive:
		return s.receive(ctx)
	case op.Kind == bench.Write:
		var l *link
		if l, err = c.linkTo(ctx, s.at); err == nil {
			return bench.Reply{}, l.publish(ctx, c.queueOf(s.keys), stored.Value(op.Arg, op.Size))
		}
	default:
		err = fmt.Errorf("the protocol amqp does not support %v", op.Kind)
	}
	return bench.Reply{}, fmt.Errorf("%w: %w", err, bench.ErrRejected)
}

func (s *session) receive(ctx context.Context) (bench.Reply, error) {
	if s.deliveries == nil {
		if err := s.subscribe(ctx); err != nil {
			return bench.Reply{}, err
		}
	}
	select {
	case d, open := <-s.deliveries:
		if !open {
			return bench.Reply{}, errors.New("the broker has canceled the consumer, or closed its connection")
		}
		_ = d.Ack(false) // without it, the broker delivers the message again
		return bench.Reply{Value: stored.ID(d.Body)}, nil
	case <-time.After(messaging.Poll):
		return bench.Reply{}, nil
	case <-ctx.Done():
		return bench.Reply{}, context.Cause(ctx)
	}
}

func (s *session) subscribe(ctx context.Context) error {
	c := s.client
	c.mu.Lock()
	if s.consumer == nil && c.ctx.Err() == nil {
		s.consumer = c.connect(s.at)
	}
	c.mu.Unlock()
	if s.consumer == nil {
		return errClosed
	}
	if err := s.consumer.await(ctx); err != nil {
		return err
	}
	var deliveries <-chan amqp.Delivery
	err := s.consumer.request(ctx, func(ch *amqp.Channel) (err error) {
		if err = ch.Qos(prefetch, 0, false); err == nil {
			deliveries, err = ch.Consume(c.queueOf(s.keys), "", false, false, false, false, nil)
		}
		return err
	})
	if err == nil {
		s.deliveries = deliveries
	}
	return err
}

// Close implements [bench.Client]. The broker then redelivers what the consumer has prefetched.
func (s *session) Close() error {
	if s.consumer != nil {
		s.consumer.cancel(errClosed)
		<-s.consumer.ended // until then it takes messages, and counts against a limit of connections
	}
	return nil
}
