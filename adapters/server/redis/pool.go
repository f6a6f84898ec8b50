package redis

import (
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"sync/atomic"
	"time"

	goredis "github.com/redis/go-redis/v9"

	"nines/adapters/existing/reconnect"
	"nines/adapters/server/internal/connpool"
	"nines/bench"
)

// A pool is the connections to one server. It replaces the pool of go-redis, which logs in (HELLO, AUTH, SELECT) as
// part of the first request on a connection, so that the request cannot move to a connection that becomes idle.
type pool struct {
	client *goredis.Client // sends each command through the pool; it has no connections of its own to close
	conns  *connpool.Pool[*conn]
	closed context.Context
	cancel context.CancelFunc

	// masterOnly makes each write ask for the server's role first, on its own connection. A replica with
	// replica-read-only no would accept the write, and keep it to itself.
	masterOnly bool
}

// A conn is an established connection.
type conn struct {
	client  *goredis.Client // has only this connection, and never opens another
	socket  net.Conn
	hasRole bool        // the server has HELLO, which tells its role
	detach  func() bool // keeps the end of the pool from closing the socket
}

// maxIdle is how long a pool keeps a connection that the requests no longer need.
const maxIdle = 30 * time.Second

// newPool returns a pool of o.PoolSize connections. The hooks see each command before it has a connection.
func newPool(o *goredis.Options, hooks ...func(*goredis.Client) goredis.Hook) *pool {
	p := &pool{client: goredis.NewClient(o)}
	p.closed, p.cancel = context.WithCancel(context.Background())
	p.conns = connpool.New(connpool.Config[*conn]{
		Size: o.PoolSize, MaxIdle: maxIdle, Usable: (*conn).usable, Close: (*conn).close,
		Open: func(ctx context.Context) (*conn, error) { return p.logIn(ctx, *o) },
	})
	for _, hook := range hooks {
		p.client.AddHook(hook(p.client))
	}
	p.client.AddHook(p)
	return p
}

// errConnLost is the error of a request whose connection go-redis has found closed, before it sent anything.
var errConnLost = errors.New("the server has closed the connection")

func (p *pool) logIn(ctx context.Context, o goredis.Options) (*conn, error) {
	socket, err := dial(ctx, &o)
	if err != nil {
		return nil, err
	}
	var dialed atomic.Bool
	o.Dialer = func(context.Context, string, string) (net.Conn, error) {
		if dialed.Swap(true) {
			return nil, errConnLost
		}
		return socket, nil
	}
	loggedIn := false
	o.OnConnect = func(context.Context, *goredis.Conn) error {
		loggedIn = true
		return nil
	}
	o.PoolSize = 1
	c := &conn{client: newClient(&o), socket: socket}
	c.detach = context.AfterFunc(p.closed, func() { _ = socket.Close() }) // go-redis ignores a canceled context
	// Only a command makes go-redis log in. HELLO needs no permission, and a server that lacks it responds with an error.
	hello := c.client.Do(ctx, "hello", 3)
	err = hello.Err()
	_, c.hasRole = parseHello(hello.Val())
	if err == nil || loggedIn && isErrorReply(err) {
		return c, nil
	}
	c.close()
	return nil, err
}

// dial opens a connection, including its TLS handshake.
func dial(ctx context.Context, o *goredis.Options) (net.Conn, error) {
	ctx, cancel := context.WithTimeout(ctx, o.DialTimeout)
	defer cancel()
	if o.Dialer != nil {
		return o.Dialer(ctx, "tcp", o.Addr)
	}
	return goredis.NewDialer(o)(ctx, "tcp", o.Addr)
}

// usable is false if go-redis has dropped the connection after an error, or if either side has closed it.
func (c *conn) usable() bool {
	socket := c.socket
	if toMaster, ok := socket.(*masterConn); ok {
		if !toMaster.isCurrent() {
			return false
		}
		socket = toMaster.Conn
	}
	return c.client.PoolStats().TotalConns == 1 && !reconnect.TCPStateOf(socket).ClosedByPeer
}

func (c *conn) close() {
	c.detach()
	_ = c.client.Close() // either fails only if the socket is already closed
	_ = c.socket.Close()
}

// checkMaster returns an error if the server is a replica.
func (c *conn) checkMaster(ctx context.Context) error {
	if !c.hasRole {
		return nil
	}
	r, err := role(ctx, c.client)
	if err == nil && r != master {
		err = errReplica
	}
	return err
}

// changesKeys reports whether a command is a write or a deletion of nines.
func changesKeys(command goredis.Cmder) bool {
	_, isWrite := command.(*write)
	return isWrite || command.Name() == "del"
}

// with invokes the callback, which sends the commands, with the client of one connection.
func (p *pool) with(ctx context.Context, use func(*goredis.Client) error, commands ...goredis.Cmder) error {
	for {
		c, err := p.conns.Acquire(ctx)
		if err != nil {
			return unsent(err)
		}
		if p.masterOnly && slices.ContainsFunc(commands, changesKeys) {
			err = c.checkMaster(ctx)
		}
		if err == nil {
			err = use(c.client)
		} else {
			err = unsent(err)
		}
		p.conns.Release(c)
		if !errors.Is(err, errConnLost) {
			return err
		}
	}
}

// unsent marks the error of a request that was never sent.
func unsent(err error) error {
	if errors.Is(err, bench.ErrRejected) {
		return err
	}
	return fmt.Errorf("%w: %w", err, bench.ErrRejected)
}

// DialHook implements [goredis.Hook].
func (*pool) DialHook(next goredis.DialHook) goredis.DialHook { return next }

// ProcessHook implements [goredis.Hook].
func (p *pool) ProcessHook(goredis.ProcessHook) goredis.ProcessHook {
	return func(ctx context.Context, command goredis.Cmder) error {
		return p.with(ctx, func(c *goredis.Client) error { return c.Process(ctx, command) }, command)
	}
}

// ProcessPipelineHook implements [goredis.Hook].
func (p *pool) ProcessPipelineHook(goredis.ProcessPipelineHook) goredis.ProcessPipelineHook {
	return func(ctx context.Context, commands []goredis.Cmder) error {
		sent := false
		err := p.with(ctx, func(c *goredis.Client) error {
			for _, command := range commands {
				command.SetErr(nil) // go-redis would keep an earlier attempt's error, which says that nothing was sent
			}
			_, err := c.Pipelined(ctx, func(pipe goredis.Pipeliner) error { return pipe.BatchProcess(ctx, commands...) })
			sent = !errors.Is(err, errConnLost)
			return err
		}, commands...)
		if !sent {
			for _, command := range commands {
				command.SetErr(err)
			}
		}
		return err
	}
}

// close ends the requests in flight.
func (p *pool) close() {
	p.cancel()
	p.conns.Close()
}
