package amqpclient

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"sync"
	"sync/atomic"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"nines/adapters/existing/reconnect"
	"nines/adapters/server/internal/stored"
	"nines/adapters/server/wire"
	"nines/bench"
)

const (
	// heartbeat makes either side close a silent connection within 15 s. The broker then redelivers what its
	// consumer has not acknowledged.
	heartbeat = 5 * time.Second
	// redialInterval is the least time between two connections to a node.
	redialInterval = 100 * time.Millisecond
)

// A login is what it takes to connect to a node.
type login struct {
	address, user, password, vhost string
	tls                            *tls.Config
	timeout                        time.Duration
}

// withDefaults fills in RabbitMQ's default user and virtual host.
func (l login) withDefaults() login {
	l.user = cmp.Or(l.user, "guest")
	l.password = cmp.Or(l.password, "guest")
	l.vhost = cmp.Or(l.vhost, "/")
	return l
}

// place identifies the virtual host.
func (l login) place() string { return l.address + " " + l.withDefaults().vhost }

// A link is one connection. The library's calls take no context, so they run in the link's own goroutines,
// which end when the connection does.
type link struct {
	ctx     context.Context // ends with the connection, and has the cause
	cancel  context.CancelCauseFunc
	created time.Time
	ready   chan struct{} // closed when the channels are open
	ended   chan struct{} // closed when the socket is
	flow    atomic.Pointer[flow]
	channel *amqp.Channel // for publishes; set when ready is closed

	requests  chan request
	publishes chan *publish
	returned  chan *publish // asks whether the broker has returned a message
}

type request struct {
	do   func(*amqp.Channel) error
	done chan error
}

type publish struct {
	queue string
	body  []byte
	sent  chan *amqp.DeferredConfirmation // gets nil if the connection has failed
	back  chan bool
}

func newLink(ctx context.Context) *link {
	l := &link{
		created: time.Now(), ready: make(chan struct{}), ended: make(chan struct{}),
		requests: make(chan request), publishes: make(chan *publish), returned: make(chan *publish),
	}
	l.flow.Store(newFlow())
	l.ctx, l.cancel = context.WithCancelCause(ctx)
	return l
}

// spent reports whether it is time for a new connection.
func (l *link) spent() bool { return l.ctx.Err() != nil && time.Since(l.created) >= redialInterval }

// await waits until the connection is open.
func (l *link) await(ctx context.Context) error {
	select {
	case <-l.ready:
	case <-l.ctx.Done():
	case <-ctx.Done():
		return context.Cause(ctx)
	}
	return context.Cause(l.ctx)
}

// run connects, and serves the connection until it ends.
func (l *link) run(to login) {
	defer close(l.ended)
	conn, socket, err := dial(l.ctx, to.withDefaults())
	if err != nil {
		l.cancel(err)
		return
	}
	var all sync.WaitGroup
	defer all.Wait()
	closed := conn.NotifyClose(make(chan *amqp.Error, 1))
	blocks := conn.NotifyBlocked(make(chan amqp.Blocking, 1))
	all.Go(func() { l.followBlocks(blocks) })
	all.Go(func() { l.servePublishes(conn, &all) })
	all.Go(func() { l.serveRequests(conn) })
	select {
	case err := <-closed:
		l.cancel(closedBy(err))
	case <-l.ctx.Done():
		abort := time.AfterFunc(time.Second, func() { _ = socket.Close() })
		defer abort.Stop()
		_ = conn.Close() // the broker would otherwise log a warning
	}
	_ = socket.Close() // it may be closed already
}

func closedBy(err *amqp.Error) error {
	if err == nil {
		return errors.New("the connection is closed")
	}
	return fmt.Errorf("the connection is closed: %w", err)
}

func dial(ctx context.Context, to login) (*amqp.Connection, net.Conn, error) {
	ctx, cancel := context.WithTimeout(ctx, to.timeout)
	defer cancel()
	// A lost SYN is repeated after ever longer pauses, which would be measured as downtime.
	socket, err := (&net.Dialer{Timeout: reconnect.HandshakeTimeout}).DialContext(ctx, "tcp", to.address)
	if err != nil {
		return nil, nil, err
	}
	keep, stream := context.AfterFunc(ctx, func() { _ = socket.Close() }), socket
	if to.tls != nil {
		config := to.tls.Clone()
		config.ServerName = wire.Host(to.address)
		secure := tls.Client(socket, config)
		stream, err = secure, secure.HandshakeContext(ctx)
	}
	var conn *amqp.Connection
	if err == nil {
		conn, err = amqp.Open(stream, amqp.Config{
			SASL:  []amqp.Authentication{&amqp.PlainAuth{Username: to.user, Password: to.password}},
			Vhost: to.vhost, Heartbeat: heartbeat, Locale: "en_US", Properties: amqp.Table{"connection_name": "nines"},
		})
	}
	if !keep() { // the library takes any failure during the login for a wrong password
		err = fmt.Errorf("log in: %w", context.Cause(ctx))
	}
	if err != nil {
		_ = socket.Close() // err says more
		return nil, nil, err
	}
	return conn, socket, nil
}

// serveRequests runs each request on a channel of its own, which an error of the request closes.
func (l *link) serveRequests(conn *amqp.Connection) {
	var ch *amqp.Channel
	for {
		select {
		case <-l.ctx.Done():
			return
		case r := <-l.requests:
			var err error
			if ch == nil || ch.IsClosed() {
				ch, err = conn.Channel()
			}
			if err == nil {
				err = r.do(ch)
			}
			r.done <- err
		}
	}
}

func (l *link) request(ctx context.Context, do func(*amqp.Channel) error) error {
	if err := l.blocked(); err != nil {
		return err
	}
	r := request{do, make(chan error, 1)}
	flowing := l.flow.Load()
	for requests := l.requests; ; requests = nil {
		select {
		case requests <- r:
		case err := <-r.done:
			return err
		case <-flowing.Done():
			return context.Cause(flowing)
		case <-l.ctx.Done():
			return context.Cause(l.ctx)
		case <-ctx.Done():
			return context.Cause(ctx)
		}
	}
}

func (l *link) servePublishes(conn *amqp.Connection, all *sync.WaitGroup) {
	ch, err := conn.Channel()
	if err == nil {
		err = ch.Confirm(false)
	}
	if err != nil {
		l.cancel(err)
		return
	}
	closed, returns := ch.NotifyClose(make(chan *amqp.Error, 1)), ch.NotifyReturn(make(chan amqp.Return))
	all.Go(func() { l.collectReturns(returns) })
	l.channel = ch
	close(l.ready)
	for {
		select {
		case <-l.ctx.Done():
			return
		case err := <-closed:
			l.cancel(closedBy(err))
		case p := <-l.publishes:
			confirmation, _ := ch.PublishWithDeferredConfirm("", p.queue, true, false, amqp.Publishing{DeliveryMode: amqp.Persistent, Body: p.body})
			p.sent <- confirmation
		}
	}
}

// collectReturns notes the messages that reached no queue. The broker returns such a message and then confirms
// it, so the return is here before anyone asks.
func (l *link) collectReturns(returns <-chan amqp.Return) {
	ids := make(map[uint64]bool)
	for {
		select {
		case r, open := <-returns:
			if !open {
				return
			}
			ids[stored.ID(r.Body)] = true
		case p := <-l.returned:
			id := stored.ID(p.body)
			p.back <- ids[id]
			delete(ids, id)
		}
	}
}

// publish sends a message, and waits for its confirmation.
func (l *link) publish(ctx context.Context, queue string, body []byte) error {
	if err := l.blocked(); err != nil {
		return fmt.Errorf("%w: %w", err, bench.ErrRejected)
	}
	flowing := l.flow.Load()
	p := &publish{queue, body, make(chan *amqp.DeferredConfirmation, 1), make(chan bool, 1)}
	var confirmation *amqp.DeferredConfirmation
	var confirmed <-chan struct{}
	for publishes, returned := l.publishes, chan *publish(nil); ; {
		var err error
		select {
		case publishes <- p:
			publishes = nil
		case confirmation = <-p.sent:
			if confirmation != nil { // otherwise the link is about to end
				confirmed = confirmation.Done()
			}
		case <-confirmed:
			confirmed = nil
			if confirmation.Acked() {
				returned = l.returned
			} else if !l.channel.IsClosed() { // otherwise the link is about to end, with the reason
				return errors.New("the broker did not confirm the message (basic.nack), as when the queue is full")
			}
		case returned <- p:
			if <-p.back {
				return fmt.Errorf("the broker has no queue %s: %w", queue, bench.ErrRejected)
			}
			return nil
		case <-flowing.Done():
			err = context.Cause(flowing)
		case <-l.ctx.Done():
			err = context.Cause(l.ctx)
		case <-ctx.Done():
			err = context.Cause(ctx)
		}
		if err != nil && publishes != nil {
			return fmt.Errorf("%w: %w", err, bench.ErrRejected)
		} else if err != nil {
			return err
		}
	}
}
