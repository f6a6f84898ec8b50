package httppool

import (
	"context"
	"net/http"
	"time"

	"golang.org/x/net/http/httpguts"
)

// Some servers close each connection shortly after its first response, without announcing it. A second request that
// arrives in between is never read, but TCP acknowledges it, so it looks like one that the server has dropped. To
// tell the two apart, the pool leaves a connection idle after its first response, and sees whether it is closed.

// maxCloseDelay is how long that connection is left idle. A later close is an ordinary idle timeout.
const maxCloseDelay = 900 * time.Millisecond

// A persistence is what a server does with an HTTP/1.1 connection after the first response.
type persistence int

const (
	untested persistence = iota
	keepsOpen
	closesSilently
)

// keepAlive is what a host knows about the persistence of its connections. It is guarded by Pool.mu.
type keepAlive struct {
	persistence persistence
	doubted     bool      // a second request has got no response, and none has got one since
	test        *idleTest // nil unless one is in progress
}

// An idleTest waits for the server to close a connection.
type idleTest struct {
	cancel context.CancelFunc
	done   chan struct{}
}

type repeatableKey struct{}

// Repeatable marks the requests with this context as harmless to send twice. The method does not tell, because
// some services write with GET.
func Repeatable(ctx context.Context) context.Context {
	return context.WithValue(ctx, repeatableKey{}, true)
}

func isRepeatable(q *http.Request) bool { return q.Context().Value(repeatableKey{}) != nil }

// asksToClose reports whether no request may follow q on its connection (RFC 9112, section 9.6).
func asksToClose(q *http.Request) bool {
	return q.Close || httpguts.HeaderValuesContainsToken(q.Header["Connection"], "close")
}

// noteResponse learns from a response on an HTTP/1.1 connection. It reports whether it has taken the connection out
// of the pool to test it. The caller holds the lock.
func (h *host) noteResponse(c *conn) (taken bool) {
	k := &h.keepAlive
	c.responses++
	switch {
	case c.responses == 2:
		k.persistence = keepsOpen
		k.doubted = false
		if k.test != nil {
			k.test.cancel()
		}
	case c.responses == 1 && k.doubted && k.test == nil && !c.spent:
		ctx, cancel := context.WithTimeout(h.ctx, maxCloseDelay)
		k.test = &idleTest{cancel: cancel, done: make(chan struct{})}
		h.conns--
		go h.testIdle(ctx, c)
		return true
	}
	return false
}

// testIdle records whether the server closes a connection before ctx ends. If it does, the doubt remains, so that
// further tests notice when the server changes.
func (h *host) testIdle(ctx context.Context, c *conn) {
	stopAbort := context.AfterFunc(ctx, c.close)
	c.client.(*http1).awaitServer()
	closed := stopAbort()
	c.close()
	h.pool.mu.Lock()
	defer h.pool.mu.Unlock()
	k := &h.keepAlive
	k.doubted = k.doubted && closed
	switch {
	case k.doubted:
		k.persistence = closesSilently
	case k.persistence == closesSilently: // the server may only be stalled
		k.persistence = untested
	default:
		k.persistence = keepsOpen
	}
	k.test.cancel()
	close(k.test.done)
	k.test = nil
}

// settleUnanswered returns the result of a request that was the second on its connection and failed without a
// response. The failure stands unless the request is repeatable and the server closes silently.
func (h *host) settleUnanswered(q *http.Request, read func(*http.Response) error, failure error) error {
	h.pool.mu.Lock()
	h.keepAlive.doubted = true
	k := h.keepAlive
	h.pool.mu.Unlock()
	if !isRepeatable(q) || k.persistence == keepsOpen {
		return failure
	}
	if k.test != nil && !h.awaitSilentClose(q.Context()) {
		return failure
	}
	again, err := rewound(q)
	if err != nil {
		return err
	}
	err = h.exchange(again, read, true) // if there was no test, this connection is the one to test
	if !h.awaitSilentClose(q.Context()) {
		return failure
	}
	return err
}

// awaitSilentClose reports whether the server closes silently. It waits for a test that will tell.
func (h *host) awaitSilentClose(ctx context.Context) bool {
	if k := h.currentKeepAlive(); k.persistence == untested && k.test != nil {
		select {
		case <-k.test.done:
		case <-ctx.Done():
		}
	}
	return h.currentKeepAlive().persistence == closesSilently
}

func (h *host) currentKeepAlive() keepAlive {
	h.pool.mu.Lock()
	defer h.pool.mu.Unlock()
	return h.keepAlive
}
