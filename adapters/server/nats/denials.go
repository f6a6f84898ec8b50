package nats

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"sync"

	natsgo "github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"nines/adapters/existing/reconnect"
	"nines/adapters/existing/refusal"
	"nines/bench"
)

// denials ends the requests that the server denies. NATS reports a missing permission to the connection
// instead of the request, which would wait for its timeout.
type denials struct {
	status refusal.Backoff

	mu      sync.Mutex
	waiting map[*waiter]bool
}

// A waiter is a request in flight.
type waiter struct {
	subject string // a part of the request's subject; "" for any
	cancel  context.CancelCauseFunc
}

func isDenied(err error) bool { return errors.Is(err, natsgo.ErrPermissionViolation) }

// report is a [natsgo.ErrHandler].
func (d *denials) report(_ *natsgo.Conn, _ *natsgo.Subscription, err error) {
	if !isDenied(err) {
		return
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	for w := range d.waiting {
		if strings.Contains(err.Error(), w.subject) || strings.Contains(err.Error(), "Subscription") { // all responses share one subscription
			w.cancel(err)
		}
	}
}

// during calls do, and returns the server's error instead if it denies a subject that contains the given
// text.
func (d *denials) during(ctx context.Context, subject string, do func(context.Context) error) error {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	w := &waiter{subject, cancel}
	d.mu.Lock()
	if d.waiting == nil {
		d.waiting = make(map[*waiter]bool)
	}
	d.waiting[w] = true
	d.mu.Unlock()
	err := do(ctx)
	d.mu.Lock()
	delete(d.waiting, w)
	d.mu.Unlock()
	if cause := context.Cause(ctx); err != nil && isDenied(cause) && !errors.Is(err, cause) {
		return cause
	}
	return err
}

// streamStatus requests the state of a stream, unless the server has recently denied that.
func (p *nodeConn) streamStatus(ctx context.Context, name string) (stream jetstream.Stream, err error) {
	request := func(ctx context.Context) (err error) {
		stream, err = p.js.Stream(ctx, name)
		return err
	}
	err = p.denials.status.Do(func() error { return p.denials.during(ctx, "STREAM.INFO."+name, request) })
	return stream, err
}

// A deniableSession is a session whose operations end as soon as the server denies them.
type deniableSession struct {
	bench.Client
	node *nodeConn
}

// Do implements [bench.Client].
func (s deniableSession) Do(ctx context.Context, op *bench.Op) (r bench.Reply, err error) {
	if stream, ok := s.Client.(*streamSession); ok { // its subject is known only once it exists
		if err := stream.guest.create(ctx); err != nil {
			return r, fmt.Errorf("%w: %w", err, bench.ErrRejected)
		}
	}
	err = s.node.denials.during(ctx, s.subjectOf(op), func(ctx context.Context) error {
		r, err = s.Client.Do(ctx, op)
		return err
	})
	if errors.Is(err, reconnect.ErrBackingOff) { // the server may have said why it refuses the connection
		err = errors.Join(err, s.node.conn.LastError())
	}
	return r, err
}

// subjectOf returns a part of the subjects to which an operation publishes.
func (s deniableSession) subjectOf(op *bench.Op) string {
	stream, ok := s.Client.(*streamSession)
	switch {
	case ok && op.Kind == bench.Receive:
		return stream.stream + "." + consumer // of pull requests and acknowledgements
	case ok && op.Kind == bench.Read:
		return "API.INFO"
	case ok:
		return strconv.Quote(stream.subject())
	case op.Kind == bench.Read:
		return ".GET."
	}
	return fmt.Sprintf("%016x", op.Key)
}
