package redis

import (
	"context"
	"fmt"
	"net"
	"time"

	goredis "github.com/redis/go-redis/v9"

	"nines/bench"
)

// dialErrorHook defers a dial error until the connection is used, and marks it as rejected because
// nothing was sent. go-redis counts failed dials: once they reach the pool size it dials only once per
// second, which would make an outage appear up to a second longer.
type dialErrorHook struct{}

// DialHook implements [goredis.Hook].
func (dialErrorHook) DialHook(next goredis.DialHook) goredis.DialHook {
	return func(ctx context.Context, network, addr string) (net.Conn, error) {
		c, err := next(ctx, network, addr)
		if err != nil {
			return failedConn{fmt.Errorf("%w: %w", err, bench.ErrRejected)}, nil
		}
		return c, nil
	}
}

// ProcessHook implements [goredis.Hook].
func (dialErrorHook) ProcessHook(next goredis.ProcessHook) goredis.ProcessHook { return next }

// ProcessPipelineHook implements [goredis.Hook].
func (dialErrorHook) ProcessPipelineHook(next goredis.ProcessPipelineHook) goredis.ProcessPipelineHook {
	return next
}

// failedConn is a connection whose reads and writes return the dial error.
type failedConn struct{ err error }

func (u failedConn) Read([]byte) (int, error)       { return 0, u.err }
func (u failedConn) Write([]byte) (int, error)      { return 0, u.err }
func (failedConn) Close() error                     { return nil }
func (failedConn) LocalAddr() net.Addr              { return &net.TCPAddr{} }
func (failedConn) RemoteAddr() net.Addr             { return &net.TCPAddr{} }
func (failedConn) SetDeadline(time.Time) error      { return nil }
func (failedConn) SetReadDeadline(time.Time) error  { return nil }
func (failedConn) SetWriteDeadline(time.Time) error { return nil }
