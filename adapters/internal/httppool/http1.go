package httppool

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"net"
	"net/http"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"golang.org/x/net/http/httpguts"

	"nines/adapters/existing/reconnect"
)

// http1 is the [client] for HTTP/1.1. The caller's goroutine writes the request and reads the response, in the formats
// of net/http. [http.ClientConn] would pass each request to a writing and a reading goroutine, and waking those costs
// more CPU time than the messages. The client of fasthttp hangs if a server responds before the end of a request.
type http1 struct {
	socket *socket
	stream net.Conn         // the socket, or TLS over it
	limit  io.LimitedReader // between stream and in
	in     *bufio.Reader
	out    [maxDirectWrite]byte // holds a request that fits

	idle       atomic.Bool
	watchDelay time.Duration
	watchTimer *time.Timer // calls watch
	watchDue   atomic.Bool // that timer is running
	watching   sync.Mutex  // held by watch
}

const (
	// maxHeaderBytes limits the headers of a response, including those of informational responses, as in net/http.
	maxHeaderBytes = 10 << 20
	// maxDirectWrite is the size of a request that the kernel's buffers take even if the server reads nothing.
	maxDirectWrite = 4 << 10
)

func newHTTP1(s *socket, stream net.Conn) *http1 {
	c := &http1{socket: s, stream: stream, limit: io.LimitedReader{R: stream, N: math.MaxInt64}}
	c.in = bufio.NewReader(&c.limit)
	if s.state().Known { // otherwise poll sees nothing, so the watch must begin at once
		c.watchDelay = 100 * time.Millisecond
	}
	c.watchTimer = time.AfterFunc(math.MaxInt64, c.watch)
	return c
}

// Reserve implements [client]. The pool never offers the connection to two requests.
func (c *http1) Reserve() error {
	if c.socket.final.Load() != nil {
		return net.ErrClosed
	}
	return nil
}

// Available implements [client].
func (*http1) Available() int { return 0 }

// Close implements [client].
func (c *http1) Close() error {
	c.watchTimer.Stop()
	return c.socket.Close()
}

// becomeIdle starts the watch within watchDelay. It leaves a running timer alone, because setting one may wake a thread.
func (c *http1) becomeIdle() {
	c.idle.Store(true)
	if !c.watchDue.Swap(true) {
		c.watchTimer.Reset(c.watchDelay)
	}
}

// watch closes an idle connection as soon as the server ends it, because a server that is shutting down may wait for that.
func (c *http1) watch() {
	c.watchDue.Store(false)
	c.watching.Lock()
	defer c.watching.Unlock()
	if !c.idle.Load() {
		return
	}
	if _, err := c.in.Peek(1); !errors.Is(err, os.ErrDeadlineExceeded) {
		_ = c.Close()
	}
}

// becomeBusy ends the watch, if it has begun.
func (c *http1) becomeBusy() {
	c.idle.Store(false)
	if !c.watching.TryLock() {
		_ = c.socket.SetReadDeadline(time.Now()) // fails only on a closed socket, which ends the watch too
		c.watching.Lock()
		_ = c.socket.SetReadDeadline(time.Time{})
	}
	c.watching.Unlock()
}

// awaitServer returns when an idle connection has ended, or the server has sent something.
func (c *http1) awaitServer() {
	c.becomeBusy()
	_, _ = c.in.Peek(1)
}

// poll returns nil if the server has sent something, and [os.ErrDeadlineExceeded] if a read would have to wait. It reads
// through TLS, which has a buffer and messages of its own.
func (c *http1) poll() error {
	c.socket.polling = true
	_, err := c.in.Peek(1)
	c.socket.polling = false
	return err
}

func (c *http1) exchange(q *http.Request, reused bool, read func(*http.Response) error) (outcome, error) {
	c.becomeBusy()
	// On a reused connection, data would be mistaken for the response. On a new one it is the response, because some
	// servers send that as soon as they accept a connection.
	if err := c.poll(); err != os.ErrDeadlineExceeded && (err != nil || reused) {
		_ = c.Close()
		if err == nil || err == io.EOF {
			err = errors.New("the connection ended before the request was sent")
		}
		return notDelivered(reused), reconnect.Mark(err, ErrUnprocessed)
	}
	message := bytes.NewBuffer(c.out[:0])
	if err := encode(message, q); err != nil {
		c.becomeIdle()
		return failed, reconnect.Mark(err, ErrUnprocessed)
	}
	stopAbort := context.AfterFunc(q.Context(), func() { _ = c.Close() })
	result, err := c.transfer(q, message.Bytes(), reused, read)
	if !stopAbort() && result == answered {
		result = answeredLast
	}
	if result == answered {
		c.becomeIdle()
	} else {
		_ = c.Close()
	}
	return result, err
}

// encode writes an HTTP/1.1 request. It refuses the header fields that [http.Request.Write] would drop or change.
func encode(b *bytes.Buffer, q *http.Request) error {
	for name, values := range q.Header {
		if !httpguts.ValidHeaderFieldName(name) || !httpguts.ValidHeaderFieldValue(strings.Join(values, "")) {
			return fmt.Errorf("http: invalid header field %q", name) // the value may be a secret
		}
	}
	if q.ContentLength > maxDirectWrite { // or the buffer would be copied each time that it doubles
		b.Grow(int(q.ContentLength) + maxDirectWrite)
	}
	return q.Write(b)
}

// transfer sends the message of a request, and passes the response to read.
func (c *http1) transfer(q *http.Request, message []byte, reused bool, read func(*http.Response) error) (outcome, error) {
	start := c.socket.written.Load()
	endWrite, err := c.write(message)
	var r *http.Response
	if err == nil {
		r, err = c.readResponse(q)
	}
	if err != nil {
		endWrite()
		return c.classify(q.Context(), reused, start, err)
	}
	if r.StatusCode == http.StatusRequestTimeout && reused && c.socket.undelivered(start) {
		endWrite()
		return missed, nil // the response was the server's farewell to an idle connection
	}
	b := &body{Reader: r.Body, ctx: q.Context(), complete: r.Body == http.NoBody}
	r.Body = io.NopCloser(b) // the parser's Close would read the rest, which may be endless
	err = read(r)
	if endWrite() && b.complete && !r.Close && r.StatusCode != http.StatusSwitchingProtocols {
		return answered, err
	}
	return answeredLast, err
}

// write sends a request. A large one goes on in the background, because the server may respond early and read no more.
// end stops that, and reports whether all was written.
func (c *http1) write(message []byte) (end func() bool, err error) {
	if len(message) <= maxDirectWrite {
		_, err = c.stream.Write(message)
		return func() bool { return true }, err
	}
	written := make(chan error, 1)
	go func() {
		_, err := c.stream.Write(message)
		written <- err
	}()
	return func() bool {
		_ = c.socket.SetWriteDeadline(time.Now()) // fails only on a closed socket, which ends the write too
		defer c.socket.SetWriteDeadline(time.Time{})
		return <-written == nil
	}, nil
}

// readResponse reads the header of the final response.
func (c *http1) readResponse(q *http.Request) (*http.Response, error) {
	c.limit.N = maxHeaderBytes
	if _, err := c.in.Peek(1); err != nil { // the parser would call the end of the connection unexpected
		return nil, err
	}
	for {
		r, err := http.ReadResponse(c.in, q)
		switch {
		case err != nil && c.limit.N <= 0:
			return nil, fmt.Errorf("the headers of the response are larger than %d MiB", maxHeaderBytes>>20)
		case err != nil:
			return nil, err
		case r.StatusCode/100 != 1 || r.StatusCode == http.StatusSwitchingProtocols:
			c.limit.N = math.MaxInt64
			return r, nil
		}
	}
}

// classify returns the outcome of a request that got no response. The socket had written start bytes before it.
func (c *http1) classify(ctx context.Context, reused bool, start uint64, err error) (outcome, error) {
	result := failed
	unsent := c.socket.written.Load() == start
	closedByServer := errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) || errors.Is(err, syscall.EPIPE)
	switch {
	case ctx.Err() != nil:
		err = context.Cause(ctx)
	case unsent, closedByServer && c.socket.undelivered(start):
		result = notDelivered(reused)
	case closedByServer, c.socket.aborted.Load():
		result = unanswered
	}
	if unsent {
		err = reconnect.Mark(err, ErrUnprocessed)
	}
	return result, err
}

// notDelivered returns the outcome of a request whose connection had ended before the request arrived.
func notDelivered(reused bool) outcome {
	if reused {
		return missed
	}
	return failed
}

// A body reads the body of a response. If the request is canceled, it fails with the reason.
type body struct {
	io.Reader
	ctx      context.Context
	complete bool // it has been read to its end
}

// Read implements [io.Reader].
func (b *body) Read(p []byte) (int, error) {
	n, err := b.Reader.Read(p)
	if err == io.EOF {
		b.complete = true
	} else if err != nil {
		err = cmp.Or(context.Cause(b.ctx), err)
	}
	return n, err
}
