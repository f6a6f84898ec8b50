package amqpclient

import (
	"context"
	"errors"
	"fmt"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"nines/adapters/existing/messaging"
	"nines/adapters/host"
)

// baseArguments returns the arguments of every queue of nines.
func baseArguments() amqp.Table {
	// RabbitMQ 4 would drop a message after 20 deliveries to consumers that failed.
	return amqp.Table{amqp.QueueTypeArg: amqp.QueueTypeQuorum, "x-delivery-limit": 1_000_000}
}

// guestArguments returns the arguments of a queue in a cluster that has other users.
func guestArguments(queue string) amqp.Table {
	args := baseArguments()
	args[amqp.QueueMaxLenBytesArg] = messaging.MaxBacklogBytes
	args[amqp.QueueMaxLenArg] = messaging.MaxBacklog
	args[amqp.QueueOverflowArg] = amqp.QueueOverflowRejectPublish
	args[amqp.QueueTTLArg] = time.Hour.Milliseconds() // the broker removes the queue even if nines is killed
	// A policy can make the queue drop messages, and name an exchange for them. These arguments take precedence,
	// and send them to a queue that does not exist. The default exchange has no alternate exchange.
	args["x-dead-letter-exchange"] = ""
	args["x-dead-letter-routing-key"] = queue + ".discarded"
	args["x-dead-letter-strategy"] = "at-most-once" // the queue would otherwise keep them for want of a route
	return args
}

// Prepare creates the queue, once. A queue that a fault has destroyed must stay missing.
func (c *Client) Prepare(ctx context.Context, at host.Place, keys string) error {
	c.mu.Lock()
	declared, removed := c.declared != "", c.removed
	c.mu.Unlock()
	switch e := c.config.Existing; {
	case removed:
		return errors.New("the queue was removed")
	case declared || e != nil && e.ReadOnly:
		return nil
	}
	queue := c.queueOf(keys)
	args := baseArguments()
	if c.config.Existing != nil {
		args = guestArguments(queue)
	} else if c.nodes > 0 {
		args["x-quorum-initial-group-size"] = c.nodes
	}
	l, err := c.linkTo(ctx, at)
	if err != nil {
		return err
	}
	c.ledger.Add(queue, c.loginTo(at).place())
	c.declarations.Add(1)
	err = l.request(ctx, func(ch *amqp.Channel) error {
		_, err := ch.QueueDeclare(queue, true, false, false, false, args)
		return err
	})
	if hasCode(err, amqp.AccessRefused) || hasCode(err, amqp.PreconditionFailed) {
		c.declarations.Add(-1)
	}
	if err != nil {
		return fmt.Errorf("create a quorum queue for the messages of this run: %w", err)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.declared = queue
	return nil
}

// hasCode reports whether the broker has responded with an error code.
func hasCode(err error, code int) bool {
	var reply *amqp.Error
	return errors.As(err, &reply) && reply.Code == code
}

// Clean deletes the queue from an existing cluster.
func (c *Client) Clean(ctx context.Context, at host.Place, keys string) (left []string, err error) {
	c.mu.Lock()
	c.removed = true
	c.mu.Unlock()
	queue := c.queueOf(keys)
	if c.declarations.Load() == 0 {
		c.ledger.Remove(queue)
		return nil, nil
	}
	if err := c.delete(ctx, at, queue); err != nil {
		left = []string{"the queue " + queue + ", which expires in an hour"}
		return left, fmt.Errorf("remove it through node %s: %w", at.Name, err)
	}
	return nil, nil
}

func (c *Client) delete(ctx context.Context, at host.Place, queue string) error {
	err := c.request(ctx, at, func(ch *amqp.Channel) error {
		_, err := ch.QueueDelete(queue, false, false, false)
		return err
	})
	if err == nil {
		c.ledger.Remove(queue)
	}
	return err
}
