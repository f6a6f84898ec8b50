package amqpclient

import (
	"context"
	"fmt"
	"slices"

	amqp "github.com/rabbitmq/amqp091-go"

	"nines/adapters/existing/footprint"
	"nines/adapters/host"
)

// StoredAmong returns the queues of nines that the virtual host has, among those with the given names and
// those that were created from this machine. AMQP has no request that lists queues.
func (c *Client) StoredAmong(ctx context.Context, at host.Place, names []string) (all []footprint.Data, err error) {
	noted, err := c.ledger.Names()
	if err != nil {
		return nil, err
	}
	if err := c.Ping(ctx, at); err != nil { // a wrong address or password must not look like an empty broker
		return nil, err
	}
	for _, queue := range slices.Compact(slices.Sorted(slices.Values(slices.Concat(names, noted)))) {
		prefix, ok := footprint.PrefixOf(queue)
		if !ok {
			continue
		}
		state, err := c.inspect(ctx, at, queue)
		switch {
		case hasCode(err, amqp.NotFound):
			c.ledger.Missing(queue, c.loginTo(at).place())
		case hasCode(err, amqp.PreconditionFailed): // someone else's
		case err != nil:
			return nil, fmt.Errorf("look up queue %s: %w", queue, err)
		default:
			all = append(all, footprint.Data{
				Prefix: prefix, Name: "queue " + queue, Keys: state.Messages, Messages: true, InUse: state.Consumers > 0,
				Remove: func(ctx context.Context) error { return c.delete(ctx, at, queue) },
			})
		}
	}
	return all, nil
}

// inspect returns the state of a queue, if it exists and has the arguments that nines gives it. The broker
// does not tell the arguments, but refuses a declaration with different ones.
func (c *Client) inspect(ctx context.Context, at host.Place, queue string) (amqp.Queue, error) {
	var state amqp.Queue
	err := c.request(ctx, at, func(ch *amqp.Channel) error {
		_, err := ch.QueueDeclarePassive(queue, true, false, false, false, nil)
		if err == nil {
			state, err = ch.QueueDeclare(queue, true, false, false, false, guestArguments(queue))
		}
		return err
	})
	if err != nil {
		return amqp.Queue{}, err
	}
	return state, nil
}
