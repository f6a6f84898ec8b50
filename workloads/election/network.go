package election

import (
	"context"
	"net"
	"sync"
	"time"
)

// A network carries the connections of one candidate. While its contender is paused or isolated, nothing passes, not
// even the end of a connection. Afterwards the data arrives, as it does when TCP retransmits. A crash closes the
// connections at once, so the client library cannot release the lease.
type network struct {
	ctx     context.Context // done at a crash, and when the candidate has been closed
	process *process

	mu     sync.Mutex // keeps a late dial of a closed client from starting a relay during wait
	relays sync.WaitGroup
}

// dial implements [Settings].Dial.
func (n *network) dial(timeout time.Duration, connect func(context.Context) (net.Conn, error)) (net.Conn, error) {
	if !n.process.await(n.ctx, processState.running) {
		return nil, net.ErrClosed
	}
	ctx, cancel := context.WithTimeout(n.ctx, timeout)
	defer cancel()
	if !n.process.await(ctx, processState.connected) {
		return nil, context.Cause(ctx)
	}
	remote, err := connect(ctx)
	if err != nil {
		return nil, err
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.ctx.Err() != nil {
		_ = remote.Close() // nothing was sent
		return nil, net.ErrClosed
	}
	client, near := net.Pipe()
	closeBoth := func() {
		_ = remote.Close() // both relays call this
		_ = near.Close()
	}
	stop := context.AfterFunc(n.ctx, closeBoth)
	for _, direction := range [][2]net.Conn{{near, remote}, {remote, near}} {
		n.relays.Go(func() {
			n.relay(direction[0], direction[1])
			stop()
			closeBoth()
		})
	}
	return relayedConn{client, remote}, nil
}

// relay copies data until either connection ends.
func (n *network) relay(from, to net.Conn) {
	buffer := make([]byte, 32<<10)
	for {
		size, readErr := from.Read(buffer)
		if !n.process.await(n.ctx, processState.connected) || readErr != nil {
			return
		}
		if _, err := to.Write(buffer[:size]); err != nil {
			return
		}
	}
}

// wait waits for the relays. The context must be done.
func (n *network) wait() {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.relays.Wait()
}

// A relayedConn is the client's end of a relay, with the addresses of the real connection.
type relayedConn struct {
	net.Conn
	real net.Conn
}

func (c relayedConn) LocalAddr() net.Addr  { return c.real.LocalAddr() }
func (c relayedConn) RemoteAddr() net.Addr { return c.real.RemoteAddr() }
