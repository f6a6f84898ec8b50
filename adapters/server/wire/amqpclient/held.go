package amqpclient

import (
	"context"
	"errors"

	amqp "github.com/rabbitmq/amqp091-go"

	"nines/bench"
	"nines/internal/humanize"
)

// Held implements [messaging.Holder].
//
// AMQP counts only the messages that are ready. An unacknowledged one belongs to a consumer, so the queue is
// empty if it has neither. RabbitMQ also reports 0 for both if the queue's leader does not respond in time, so
// an empty queue gets a message, which must be the only one that is counted.
func (s *session) Held(ctx context.Context) (string, error) {
	q, err := s.inspect(ctx)
	if err != nil || q.Messages > 0 || q.Consumers > 0 {
		return describeQueue(q), err
	}
	if _, err := s.Do(ctx, &bench.Op{Kind: bench.Write, Arg: bench.UntrackedValue}); err != nil {
		return "", err
	}
	if q, err = s.inspect(ctx); err != nil {
		return "", err
	}
	if q.Messages == 0 {
		return "", errors.New("the queue did not report its length")
	}
	q.Messages--
	return describeQueue(q), nil
}

// describeQueue returns what a queue may still deliver.
func describeQueue(q amqp.Queue) string {
	switch {
	case q.Consumers > 0:
		return humanize.Count(q.Consumers, "consumer") + " that nines had closed, whose messages it redelivers only when it " +
			"gives up the consumer's node (net_ticktime, about a minute by default)"
	case q.Messages > 0:
		return humanize.Count(q.Messages, "message") + " ready for delivery"
	}
	return ""
}

func (s *session) inspect(ctx context.Context) (amqp.Queue, error) {
	l, err := s.client.linkTo(ctx, s.at)
	if err != nil {
		return amqp.Queue{}, err
	}
	found := make(chan amqp.Queue, 1) // the request may outlive this call
	err = l.request(ctx, func(ch *amqp.Channel) error {
		q, err := ch.QueueDeclarePassive(s.client.queueOf(s.keys), true, false, false, false, nil)
		found <- q
		return err
	})
	if err != nil {
		return amqp.Queue{}, err
	}
	return <-found, nil
}
