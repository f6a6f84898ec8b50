package memnet

import (
	"context"
	"net"
	"slices"
	"sync"
	"syscall"
	"time"

	"nines/internal/sleep"
)

// An Endpoint is the network as one process uses it.
type Endpoint struct {
	network *Network
	host    *host
	conns   map[*conn]struct{} // those that it has not closed
	sent    uint64

	frozen bool // its calls wait, and have no effect
	closed bool // its calls fail
	done   chan struct{}
}

// Attach returns the endpoint of a new process on one of the network's hosts.
func (n *Network) Attach(name string) *Endpoint {
	i := slices.IndexFunc(n.hosts, func(h *host) bool { return h.name == name })
	return &Endpoint{network: n, host: n.hosts[i], conns: make(map[*conn]struct{}), done: make(chan struct{})}
}

// Sent returns the number of bytes that the process has written.
func (e *Endpoint) Sent() uint64 {
	e.network.mu.Lock()
	defer e.network.mu.Unlock()
	return e.sent
}

// Freeze makes the process send and receive nothing more, without letting it notice. Close must follow.
func (e *Endpoint) Freeze() {
	e.network.mu.Lock()
	defer e.network.mu.Unlock()
	e.frozen = !e.closed
}

// Close is the death of the process. Its ports are free again, and its connections are reset.
func (e *Endpoint) Close() {
	e.network.mu.Lock()
	defer e.network.mu.Unlock()
	if e.closed {
		return
	}
	e.frozen, e.closed = false, true
	close(e.done)
	for _, l := range e.host.listeners {
		if l.owner == e {
			l.unbind()
		}
	}
	for c := range e.conns {
		c.abort()
	}
}

func (e *Endpoint) alive() bool { return !e.frozen && !e.closed }

// The first and the last timeout of a handshake, as on Linux.
const (
	firstSYNTimeout = time.Second
	lastSYNTimeout  = 64 * time.Second
)

// Dial is like [net.Dialer.DialContext]. The host of the address is a name or an IP address.
func (e *Endpoint) Dial(ctx context.Context, network, address string) (net.Conn, error) {
	to, port, err := e.network.resolve(e.host, network, address)
	if err != nil {
		return nil, &net.OpError{Op: "dial", Net: network, Err: err}
	}
	c, err := e.dial(ctx, to, port)
	if err != nil {
		return nil, &net.OpError{Op: "dial", Net: network, Addr: to.address(port), Err: err}
	}
	return c, nil
}

func (e *Endpoint) dial(ctx context.Context, to *host, port uint16) (*conn, error) {
	for timeout := firstSYNTimeout; timeout <= lastSYNTimeout; timeout *= 2 {
		wait, answered := e.handshake(to)
		if !answered {
			wait = timeout
		}
		select {
		case <-e.done: // the pause keeps a loop of retries from stopping virtual time
			sleep.For(ctx, firstSYNTimeout)
			return nil, syscall.ENETDOWN
		case <-ctx.Done():
			return nil, ctx.Err()
		case <-time.After(wait):
		}
		if !answered {
			continue
		}
		if c, err := e.connect(to, port); c != nil || err != nil {
			return c, err
		}
	}
	return nil, syscall.ETIMEDOUT
}

// handshake returns the round-trip time to a host, or false if a packet is lost.
func (e *Endpoint) handshake(to *host) (time.Duration, bool) {
	n := e.network
	n.mu.Lock()
	defer n.mu.Unlock()
	if !e.alive() {
		return 0, false
	}
	there, ok := n.send(e.host, to)
	if !ok {
		return 0, false
	}
	back, ok := n.send(to, e.host)
	return there + back, ok
}

// connect completes a handshake. It returns neither a connection nor an error if a side has gone silent meanwhile.
func (e *Endpoint) connect(to *host, port uint16) (*conn, error) {
	e.network.mu.Lock()
	defer e.network.mu.Unlock()
	l := to.listeners[port]
	switch {
	case !e.alive() || to.silenced > 0:
		return nil, nil
	case l == nil:
		return nil, syscall.ECONNREFUSED
	}
	client, server := newConn(e, e.host.ephemeralPort()), newConn(l.owner, port)
	client.peer, server.peer = server, client
	l.pending = append(l.pending, server)
	l.changed.Broadcast()
	return client, nil
}

// Listen is like [net.Listen], for the addresses of the endpoint's own host.
func (e *Endpoint) Listen(network, address string) (net.Listener, error) {
	e.network.mu.Lock()
	defer e.network.mu.Unlock()
	h, port, err := e.network.resolve(e.host, network, address)
	switch {
	case err != nil:
		return nil, &net.OpError{Op: "listen", Net: network, Err: err}
	case h != e.host:
		return nil, &net.OpError{Op: "listen", Net: network, Addr: h.address(port), Err: syscall.EADDRNOTAVAIL}
	case port == 0:
		port = h.ephemeralPort()
	}
	l := &listener{owner: e, port: port, changed: sync.NewCond(&e.network.mu)}
	switch {
	case !e.alive(): // a dead process must not take the port of its successor
	case h.listeners[port] != nil:
		return nil, &net.OpError{Op: "listen", Net: network, Addr: l.Addr(), Err: syscall.EADDRINUSE}
	default:
		h.listeners[port] = l
	}
	return l, nil
}

type listener struct {
	owner   *Endpoint
	port    uint16
	pending []*conn
	closed  bool
	changed *sync.Cond
}

// Accept implements [net.Listener]. In a dead process it waits for Close, because many servers call log.Fatal if
// Accept fails unexpectedly.
func (l *listener) Accept() (net.Conn, error) {
	l.changed.L.Lock()
	defer l.changed.L.Unlock()
	for !l.closed {
		if len(l.pending) > 0 && l.owner.alive() {
			c := l.pending[0]
			l.pending = l.pending[1:]
			return c, nil
		}
		l.changed.Wait()
	}
	return nil, &net.OpError{Op: "accept", Net: "tcp", Addr: l.Addr(), Err: net.ErrClosed}
}

// Close implements [net.Listener].
func (l *listener) Close() error {
	l.changed.L.Lock()
	defer l.changed.L.Unlock()
	if l.closed {
		return &net.OpError{Op: "close", Net: "tcp", Addr: l.Addr(), Err: net.ErrClosed}
	}
	l.closed = true
	l.unbind()
	l.changed.Broadcast()
	return nil
}

// unbind frees the port, and resets the connections that were not accepted.
func (l *listener) unbind() {
	if h := l.owner.host; h.listeners[l.port] == l {
		delete(h.listeners, l.port)
	}
	for _, c := range l.pending {
		c.abort()
	}
	l.pending = nil
}

// Addr implements [net.Listener].
func (l *listener) Addr() net.Addr { return l.owner.host.address(l.port) }
