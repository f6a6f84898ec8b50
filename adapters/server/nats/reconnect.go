package nats

import (
	"context"
	"errors"
	"net"
	"sync"

	natsgo "github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"nines/adapters/existing/reconnect"
	"nines/adapters/host"
)

// NewConn returns a client for a node that shares no connection with the sessions.
func (s *There) NewConn(ctx context.Context, at host.Place, _ string) (reconnect.Conn, error) {
	d := &abortableDialer{ctx: ctx}
	defer context.AfterFunc(ctx, d.abort)()
	failures := make(chan error, 1)
	p, err := s.newConn(at, natsgo.SetCustomDialer(d), natsgo.Timeout(reconnect.HandshakeTimeout),
		natsgo.ReconnectErrHandler(func(_ *natsgo.Conn, err error) {
			select {
			case failures <- err:
			default:
			}
		}))
	dialErr := d.detach()
	if err != nil {
		return nil, err
	}
	if dialErr == nil && p.conn.IsReconnecting() { // only the handler gets the server's reason, such as a limit of connections
		select {
		case dialErr = <-failures:
		case <-ctx.Done():
		}
	}
	return &spareConn{s, at.Name, p, dialErr}, nil
}

// An abortableDialer lets a context cancel the first connection attempt, because the library's Connect
// takes no context.
type abortableDialer struct {
	mu   sync.Mutex
	ctx  context.Context
	conn net.Conn
	err  error
}

// Dial implements [natsgo.CustomDialer].
func (d *abortableDialer) Dial(network, address string) (net.Conn, error) {
	d.mu.Lock()
	ctx := d.ctx
	d.mu.Unlock()
	conn, err := (&net.Dialer{Timeout: reconnect.HandshakeTimeout}).DialContext(ctx, network, address)
	d.mu.Lock()
	defer d.mu.Unlock()
	d.conn, d.err = conn, err
	return conn, err
}

func (d *abortableDialer) abort() {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.conn != nil {
		_ = d.conn.Close() // the handshake reports the error
	}
}

// detach stops the context from canceling later reconnects, and returns the error of the first dial.
func (d *abortableDialer) detach() error {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.ctx = context.Background()
	return d.err
}

// A spareConn is a client for one node, with a connection of its own. It implements [reconnect.Conn].
type spareConn struct {
	server  *There
	node    string
	conn    *nodeConn
	dialErr error // why the first attempt failed; the library reports only that no server is available
}

func (c *spareConn) Probe(ctx context.Context) error {
	if c.dialErr != nil {
		return c.dialErr
	}
	if err := c.conn.connected(); err != nil {
		return err
	}
	c.server.mu.Lock()
	name := c.server.bucket
	c.server.mu.Unlock()
	if name == "" {
		_, err := c.conn.js.AccountInfo(ctx)
		return err
	}
	// A lookup needs only the leader of the stream or bucket, as the sessions do. The account's
	// information needs the metadata leader, which is elected separately.
	if c.server.messages {
		if _, err := c.conn.js.Stream(ctx, name); !errors.Is(err, jetstream.ErrStreamNotFound) {
			return err
		}
		return nil
	}
	b, err := c.conn.js.KeyValue(ctx, name)
	if errors.Is(err, jetstream.ErrBucketNotFound) {
		return nil // a missing bucket is no failure: the next session creates it
	}
	if err == nil {
		c.server.mu.Lock()
		c.conn.bucket = b
		c.server.mu.Unlock()
	}
	return err
}

func (c *spareConn) Swap() {
	c.server.mu.Lock()
	defer c.server.mu.Unlock()
	if old := c.server.conns[c.node]; old != nil {
		c.server.conns[c.node], c.conn, c.dialErr = c.conn, old, nil
	}
}

func (c *spareConn) Close() { c.conn.conn.Close() }
