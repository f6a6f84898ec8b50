package httppool

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"net"
	"net/http"
	"os"
	"sync"
	"sync/atomic"
	"time"
)

// A directConn is an HTTP/1.1 connection without TLS, on which the caller's goroutine writes the request and
// reads the response. [http.ClientConn] passes each request to a writing and a reading goroutine, and to wake
// them costs more CPU time than to format and parse the messages. BenchmarkRequest compares the two.
// The client of fasthttp needs no such goroutines, but it reads nothing until it has written the whole request.
//
// It carries one request at a time. Only Reserve, Err and Close may be called concurrently with that.
type directConn struct {
	socket      *socket
	compression bool             // ask for gzip
	limit       io.LimitedReader // between the socket and in
	in          *bufio.Reader
	out         [maxDirectWrite]byte // holds a request that fits
	abort       func()               // closes the connection
	closed      atomic.Bool

	idle      atomic.Bool
	idleTimer *time.Timer // calls watch
	watching  sync.Mutex  // held by watch
}

const (
	// maxHeaderBytes limits the headers of a response, as in net/http.
	maxHeaderBytes = 10 << 20
	// maxDirectWrite is the size of a request that the buffers of any idle connection can take.
	maxDirectWrite = 4 << 10
	// watchDelay is how long a connection is idle before a goroutine waits for the server to close it.
	watchDelay = 100 * time.Millisecond
)

func newDirectConn(s *socket, compression bool) *directConn {
	d := &directConn{socket: s, compression: compression, limit: io.LimitedReader{R: s}}
	d.in = bufio.NewReader(&d.limit)
	d.abort = func() { _ = d.Close() } // it may be closed already
	d.idleTimer = time.AfterFunc(math.MaxInt64, d.watch)
	d.becomeIdle()
	return d
}

// Reserve implements [client]. The pool never offers the connection to two requests.
func (d *directConn) Reserve() error { return d.Err() }

// Available implements [client].
func (*directConn) Available() int { return 0 }

// Err implements [client].
func (d *directConn) Err() error {
	if d.closed.Load() {
		return net.ErrClosed
	}
	return nil
}

// Close implements [client].
func (d *directConn) Close() error {
	d.closed.Store(true)
	d.idleTimer.Stop()
	return d.socket.Close()
}

func (d *directConn) becomeIdle() {
	d.idle.Store(true)
	d.idleTimer.Reset(watchDelay)
}

// watch closes an idle connection as soon as the server ends it, because a server that is shutting down may
// wait for that.
func (d *directConn) watch() {
	d.watching.Lock()
	defer d.watching.Unlock()
	if !d.idle.Load() {
		return
	}
	if _, err := d.socket.Conn.Read(make([]byte, 1)); !errors.Is(err, os.ErrDeadlineExceeded) {
		d.abort()
	}
}

// becomeBusy ends the watch, if it has begun.
func (d *directConn) becomeBusy() {
	d.idle.Store(false)
	if !d.watching.TryLock() {
		_ = d.socket.SetReadDeadline(time.Now()) // fails only on a closed socket, which ends the watch too
		d.watching.Lock()
		_ = d.socket.SetReadDeadline(time.Time{})
	}
	d.watching.Unlock()
}

// stale reports whether the server has closed the idle connection or has sent something, which would be
// mistaken for the next response.
func (d *directConn) stale() bool {
	d.becomeBusy()
	return d.closed.Load() || isReadable(d.socket.Conn)
}

// RoundTrip implements [client]. The connection is in use until the body of the response is closed.
func (d *directConn) RoundTrip(q *http.Request) (*http.Response, error) {
	d.becomeBusy()
	gzipped := d.compression && mayAskForGzip(q)
	message := bytes.NewBuffer(d.out[:0])
	if err := encode(message, q, gzipped); err != nil {
		d.becomeIdle()
		return nil, err
	}
	t := &transfer{conn: d, ctx: q.Context()}
	t.stopAbort = context.AfterFunc(t.ctx, d.abort)
	r, err := t.begin(q, message.Bytes())
	if err != nil {
		_ = t.Close()
		return nil, t.explain(err)
	}
	t.body = r.Body
	t.complete = r.Body == http.NoBody
	t.keepAlive = !r.Close && r.StatusCode >= http.StatusOK
	r.Body = t
	if gzipped && !t.complete {
		decompress(r)
	}
	return r, nil
}

// readResponse reads the header of the final response.
func (d *directConn) readResponse(q *http.Request) (*http.Response, error) {
	d.limit.N = maxHeaderBytes
	if _, err := d.in.Peek(1); err != nil { // the parser would call the end of the connection unexpected
		return nil, err
	}
	for {
		r, err := http.ReadResponse(d.in, q)
		switch {
		case err != nil && d.limit.N <= 0:
			return nil, fmt.Errorf("the headers of the response are larger than %d MiB", maxHeaderBytes>>20)
		case err != nil:
			return nil, err
		case r.StatusCode/100 != 1 || r.StatusCode == http.StatusSwitchingProtocols:
			d.limit.N = math.MaxInt64
			return r, nil
		}
	}
}

// A transfer is one request's use of a [directConn]. It is also the body of the response.
type transfer struct {
	conn      *directConn
	ctx       context.Context
	stopAbort func() bool // nil after Close
	written   chan error  // gets the result of a write in the background; nil if there is none
	body      io.Reader
	complete  bool // the response has been read to its end
	keepAlive bool
}

// begin sends the request and reads the header of the response.
func (t *transfer) begin(q *http.Request, message []byte) (*http.Response, error) {
	if len(message) > maxDirectWrite { // the server may respond before it has read all, and then read no more
		t.written = make(chan error, 1)
		go func() {
			_, err := t.conn.socket.Write(message)
			t.written <- err
		}()
	} else if _, err := t.conn.socket.Write(message); err != nil {
		return nil, err
	}
	return t.conn.readResponse(q)
}

// Read implements [io.Reader].
func (t *transfer) Read(p []byte) (int, error) {
	n, err := t.body.Read(p)
	if err == io.EOF {
		t.complete = true
	} else if err != nil {
		err = t.explain(err)
	}
	return n, err
}

// explain returns the reason for which the request was canceled, if it was.
func (t *transfer) explain(err error) error {
	if cause := context.Cause(t.ctx); cause != nil {
		return cause
	}
	return err
}

// Close makes the connection idle if both messages are complete and nothing follows them. Otherwise it
// closes the connection.
func (t *transfer) Close() error {
	if t.stopAbort == nil {
		return nil
	}
	canceled := !t.stopAbort()
	t.stopAbort = nil
	sent := t.endWrite()
	if sent && t.complete && t.keepAlive && !canceled && t.conn.in.Buffered() == 0 {
		t.conn.becomeIdle()
	} else {
		t.conn.abort()
	}
	return nil
}

// endWrite stops the write in the background, if there is one. It returns false if that had not finished.
func (t *transfer) endWrite() bool {
	if t.written == nil {
		return true
	}
	_ = t.conn.socket.SetWriteDeadline(time.Now()) // fails only on a closed socket, which ends the write too
	err := <-t.written
	_ = t.conn.socket.SetWriteDeadline(time.Time{})
	return err == nil
}
