package amqpclient

import (
	"context"
	"errors"
	"fmt"

	amqp "github.com/rabbitmq/amqp091-go"
)

// During a resource alarm, RabbitMQ stops reading from each connection that publishes, and tells it why.

// errBlocked is wrapped by the error of a request on such a connection.
var errBlocked = errors.New("the broker blocks publishers during a resource alarm")

// A flow is a period in which the broker reads from a connection. Its context ends with the reason when the
// broker blocks the connection.
type flow struct {
	context.Context
	block context.CancelCauseFunc
}

func newFlow() *flow {
	f := new(flow)
	f.Context, f.block = context.WithCancelCause(context.Background())
	return f
}

// followBlocks keeps l.flow current until the connection ends.
func (l *link) followBlocks(notices <-chan amqp.Blocking) {
	for n := range notices {
		if f := l.flow.Load(); n.Active {
			f.block(fmt.Errorf("%w: %s", errBlocked, n.Reason))
		} else if f.Err() != nil {
			l.flow.Store(newFlow())
		}
	}
}

// blocked returns why the broker does not read from the open connection, or nil.
func (l *link) blocked() error {
	if l.ctx.Err() != nil {
		return nil
	}
	return context.Cause(l.flow.Load())
}
