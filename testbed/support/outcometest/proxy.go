//go:build unix

package outcometest

import (
	"bytes"
	"context"
	"net"
	"slices"
	"sync"
	"testing"

	"nines/testbed/support/nodetest"
)

// A step identifies one exchange of an operation, which is a request and its reply.
//
// Steps are counted from the first request that contains the operation's key, and then only on that
// connection, so that a client's background requests cannot shift them. The earlier steps, such as BEGIN,
// are counted on all connections.
type step struct {
	keyed bool
	n     int // from 1
}

// A trap follows the steps of one operation, and stops the exchange at one of them.
type trap struct {
	markers [][]byte // the forms that the operation's key may have in a request
	at      step     // zero to stop nothing
	unsent  bool     // stop the request instead of the reply
	sprung  chan exchange

	// These fields are guarded by proxy.mu.
	unkeyed, keyed int   // the number of steps so far
	carrier        *link // the connection that carried the key
	caught         *link // the connection that reached the step
}

// An exchange is what a trap has stopped. Its connection forwards nothing more to the client.
type exchange struct {
	*link
	request, reply []byte // reply is nil if the server did not get the request
}

// next returns the step that a request begins, or zero if it is not part of the operation.
func (t *trap) next(l *link, request []byte) step {
	if t.carrier == nil && slices.ContainsFunc(t.markers, func(m []byte) bool { return bytes.Contains(request, m) }) {
		t.carrier = l
	}
	switch t.carrier {
	case nil:
		t.unkeyed++
		return step{false, t.unkeyed}
	case l:
		t.keyed++
		return step{true, t.keyed}
	}
	return step{}
}

// A link is a client's connection, and the proxy's connection to the server for it.
type link struct {
	client *net.TCPConn
	server net.Conn

	// These fields are guarded by proxy.mu.
	request []byte // the request that has no reply yet, or nil
	trap    *trap  // the trap that waits for that reply, or nil
}

func (l *link) close() {
	_ = l.client.Close() // either may be closed already
	_ = l.server.Close()
}

// A proxy forwards TCP connections to a server.
type proxy struct {
	protocol *Protocol

	mu   sync.Mutex
	trap *trap // nil between operations
}

// startProxy forwards the connections to one address to another, until the test ends.
func startProxy(t testing.TB, protocol *Protocol, from, to string) *proxy {
	t.Helper()
	p := &proxy{protocol: protocol}
	nodetest.Accept(t, from, func(ctx context.Context, client net.Conn, all *sync.WaitGroup) {
		server, err := new(net.Dialer).DialContext(ctx, "tcp", to)
		if err != nil {
			_ = client.Close()
			return
		}
		l := &link{client: client.(*net.TCPConn), server: server}
		context.AfterFunc(ctx, l.close)
		all.Go(func() { p.forwardRequests(l) })
		all.Go(func() { p.forwardReplies(l) })
	})
	return p
}

// set makes a trap follow the requests from now on.
func (p *proxy) set(t *trap) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.trap = t
}

// release removes the trap, and closes the connection that it has caught.
func (p *proxy) release() {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.trap.caught != nil {
		p.trap.caught.close()
	}
	p.trap = nil
}

func (p *proxy) forwardRequests(l *link) {
	l.forward(l.client, l.server, p.protocol.request, func(request, _ []byte) bool {
		p.mu.Lock()
		defer p.mu.Unlock()
		if l.request != nil { // the rest of a request
			return false
		}
		l.request = bytes.Clone(request)
		t := p.trap
		if t == nil || t.caught != nil {
			return false
		}
		if s := t.next(l, request); s != t.at || s == (step{}) {
			return false
		}
		if t.caught = l; t.unsent {
			t.sprung <- exchange{l, l.request, nil}
			return true
		}
		l.trap = t
		return false
	})
}

func (p *proxy) forwardReplies(l *link) {
	l.forward(l.server, l.client, p.protocol.reply, func(_, received []byte) bool {
		p.mu.Lock()
		defer p.mu.Unlock()
		if l.trap != nil {
			l.trap.sprung <- exchange{l, l.request, received}
		}
		l.request = nil
		return l.trap != nil
	})
}

// forward copies one direction of a link, and closes the link at its end. It calls stop with each request or
// reply, and with all that has been received from there on. If that returns true, forward leaves the link
// open and copies no more.
func (l *link) forward(from, to net.Conn, frame framer, stop func(message, received []byte) bool) {
	if frame == nil {
		frame = func(data []byte) (int, bool) { return len(data), true }
	}
	var data []byte
	for buffer := make([]byte, 4096); ; {
		n, err := from.Read(buffer)
		data = append(data, buffer[:n]...)
		for err == nil && len(data) > 0 {
			size, counts := frame(data)
			if size == 0 || size > len(data) {
				break
			}
			if counts && stop(data[:size], data) {
				return
			}
			_, err = to.Write(data[:size])
			data = data[size:]
		}
		if err != nil {
			l.close()
			return
		}
	}
}
