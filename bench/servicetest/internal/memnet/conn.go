package memnet

import (
	"bytes"
	"io"
	"net"
	"os"
	"sync"
	"syscall"
	"time"
)

// window bounds the bytes of one direction that were written and not yet read.
const window = 1 << 20

const errReset = syscall.ECONNRESET

// A conn is one end of a connection.
type conn struct {
	owner   *Endpoint
	port    uint16
	peer    *conn
	changed *sync.Cond
	sender

	received bytes.Buffer
	eof      bool  // the peer's FIN has arrived
	err      error // why the connection is broken
	closed   bool
	finished bool // it has sent its FIN
	writing  bool // a Write is in progress, whose bytes must stay together

	readDeadline, writeDeadline time.Time
}

func newConn(owner *Endpoint, port uint16) *conn {
	c := &conn{owner: owner, port: port, changed: sync.NewCond(&owner.network.mu)}
	owner.conns[c] = struct{}{}
	owner.network.conns[c] = struct{}{}
	return c
}

// await waits until ready is true, the connection is closed, or a deadline that may change meanwhile has passed.
func (c *conn) await(deadline *time.Time, ready func() bool) error {
	for {
		switch {
		case c.closed:
			return net.ErrClosed
		case !deadline.IsZero() && !time.Now().Before(*deadline):
			return os.ErrDeadlineExceeded
		case c.owner.closed:
			return errReset
		case !c.owner.frozen && ready():
			return nil
		case deadline.IsZero():
			c.changed.Wait()
		default:
			timer := time.AfterFunc(time.Until(*deadline), c.wake)
			c.changed.Wait()
			timer.Stop()
		}
	}
}

func (c *conn) wake() {
	c.changed.L.Lock()
	defer c.changed.L.Unlock()
	c.changed.Broadcast()
}

// Read implements [net.Conn].
func (c *conn) Read(p []byte) (int, error) {
	c.changed.L.Lock()
	defer c.changed.L.Unlock()
	err := c.await(&c.readDeadline, func() bool { return c.received.Len() > 0 || c.eof || c.err != nil || len(p) == 0 })
	switch {
	case err != nil:
		return 0, c.opError("read", err)
	case c.received.Len() > 0 || len(p) == 0:
		if c.peer.room() == 0 {
			c.peer.changed.Broadcast()
		}
		return c.received.Read(p)
	case c.eof:
		return 0, io.EOF
	}
	return 0, c.opError("read", c.err)
}

// room returns how many bytes can be written now.
func (c *conn) room() int { return window - c.queued - c.peer.received.Len() }

// Write implements [net.Conn].
func (c *conn) Write(p []byte) (n int, err error) {
	c.changed.L.Lock()
	defer c.changed.L.Unlock()
	if err := c.await(&c.writeDeadline, func() bool { return !c.writing }); err != nil {
		return 0, c.opError("write", err)
	}
	defer func() {
		if c.writing {
			c.writing = false
			c.changed.Broadcast()
		}
	}()
	for n < len(p) {
		c.writing = c.writing || len(p) > c.room() // only then does it wait
		err := c.await(&c.writeDeadline, func() bool { return c.room() > 0 || c.err != nil || c.finished })
		switch {
		case err != nil:
			return n, c.opError("write", err)
		case c.err != nil:
			return n, c.opError("write", c.err)
		case c.finished:
			return n, c.opError("write", syscall.EPIPE)
		}
		size := min(len(p)-n, c.room())
		c.owner.sent += uint64(size)
		c.enqueue(segment{data: bytes.Clone(p[n : n+size])})
		n += size
	}
	return n, nil
}

// CloseWrite is like [net.TCPConn.CloseWrite].
func (c *conn) CloseWrite() error {
	c.changed.L.Lock()
	defer c.changed.L.Unlock()
	if c.closed {
		return c.opError("close", net.ErrClosed)
	}
	c.finish()
	return nil
}

// finish sends a FIN after the data.
func (c *conn) finish() {
	if !c.finished && c.err == nil && c.owner.alive() {
		c.enqueue(segment{fin: true})
	}
	c.finished = true
	c.changed.Broadcast()
}

// Close implements [net.Conn]. As on Linux, it resets the connection if data is unread.
func (c *conn) Close() error {
	c.changed.L.Lock()
	defer c.changed.L.Unlock()
	if c.closed {
		return c.opError("close", net.ErrClosed)
	}
	c.closed = true
	if c.received.Len() > 0 || c.owner.frozen {
		c.abort()
	}
	c.finish()
	delete(c.owner.conns, c)
	delete(c.owner.network.conns, c)
	return nil
}

// abort breaks this end, and sends a RST to the other.
func (c *conn) abort() {
	c.fail(errReset)
	c.received = bytes.Buffer{}
	c.enqueue(segment{rst: true})
}

// fail breaks this end. What it has not yet transmitted is lost.
func (c *conn) fail(err error) {
	if c.err == nil {
		c.err = err
	}
	c.dropUnsent()
	delete(c.owner.network.conns, c)
	c.changed.Broadcast()
}

// receive handles a segment that has arrived.
func (c *conn) receive(s segment) {
	switch gone := c.closed || c.err != nil; {
	case s.rst:
		c.fail(errReset)
	case s.fin:
		c.eof = c.err == nil
	case gone:
		c.abort()
	default:
		c.received.Write(s.data)
	}
	c.changed.Broadcast()
}

func (c *conn) opError(op string, err error) error {
	return &net.OpError{Op: op, Net: "tcp", Source: c.LocalAddr(), Addr: c.RemoteAddr(), Err: err}
}

// LocalAddr implements [net.Conn].
func (c *conn) LocalAddr() net.Addr { return c.owner.host.address(c.port) }

// RemoteAddr implements [net.Conn].
func (c *conn) RemoteAddr() net.Addr { return c.peer.LocalAddr() }

// SetDeadline implements [net.Conn].
func (c *conn) SetDeadline(t time.Time) error { return c.set(t, &c.readDeadline, &c.writeDeadline) }

// SetReadDeadline implements [net.Conn].
func (c *conn) SetReadDeadline(t time.Time) error { return c.set(t, &c.readDeadline) }

// SetWriteDeadline implements [net.Conn].
func (c *conn) SetWriteDeadline(t time.Time) error { return c.set(t, &c.writeDeadline) }

func (c *conn) set(t time.Time, deadlines ...*time.Time) error {
	c.changed.L.Lock()
	defer c.changed.L.Unlock()
	if c.closed {
		return c.opError("set", net.ErrClosed)
	}
	for _, d := range deadlines {
		*d = t
	}
	c.changed.Broadcast()
	return nil
}
