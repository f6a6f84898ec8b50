// Package httppool sends HTTP requests over a pool of connections, and negotiates HTTP/2 over TLS.
//
// It replaces the pool of [http.Transport], which would distort a measurement in two ways. That pool silently
// resends a request that the server has read and dropped. And it keeps an HTTP/2 connection that has gone
// silent, and sends all later requests over it.
package httppool

import (
	"context"
	"crypto/tls"
	"errors"
	"io"
	"net"
	"net/http"
	"sync"

	"nines/adapters/existing/reconnect"
)

// Config configures a [Pool].
type Config struct {
	TLS               *tls.Config // nil for the defaults
	MaxConns, MaxIdle int         // per host; 0 means no limit
	// Dial, if set, opens the connections.
	Dial func(ctx context.Context, network, address string) (net.Conn, error)
}

// ErrUnprocessed marks the failure of a request that the server certainly has not processed.
var ErrUnprocessed = errors.New("the server has not processed the request")

// A Pool shares no connection with any other pool. It uses no proxy, follows no redirect and unpacks no body.
type Pool struct {
	cfg Config

	mu    sync.Mutex
	hosts map[origin]*host
}

type origin struct{ scheme, host string }

// New returns a pool, which connects on demand.
func New(c Config) *Pool { return &Pool{cfg: c, hosts: make(map[origin]*host)} }

// Do is like [Pool.Stream], and returns the first limit bytes of the body.
func (p *Pool) Do(q *http.Request, limit int64) (r *http.Response, body []byte, err error) {
	err = p.Stream(q, func(response *http.Response) (err error) {
		r = response
		body, err = io.ReadAll(io.LimitReader(r.Body, limit))
		return err
	})
	return r, body, err
}

// Stream sends a request, and calls read if a response arrives. A request with a body needs GetBody.
//
// The server gets the request at most once. It goes to another connection only if the server had already
// ended the first one, which is how servers limit the age and the idle time of connections. The exception is
// a [Repeatable] request to a server that seems to close each connection after one response.
func (p *Pool) Stream(q *http.Request, read func(*http.Response) error) error {
	h, before := p.enter(q)
	err := h.exchange(q, read, false)
	p.mu.Lock()
	defer p.mu.Unlock()
	switch {
	case err == nil:
		h.responses++
	case q.Context().Err() != nil && h.multiplexed && h.responses == before:
		h.retired = true // it was silent for as long as the request waited
	}
	h.requests--
	h.closeIfDrained()
	return err
}

// enter registers a request. It returns its host, and how many responses that has had.
func (p *Pool) enter(q *http.Request) (*host, uint64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	at := origin{q.URL.Scheme, q.URL.Host}
	h := p.hosts[at]
	if h == nil || h.retired {
		h = newHost(p, q.URL)
		p.hosts[at] = h
	}
	h.requests++
	return h, h.responses
}

// Close closes the connections as soon as no request is in flight. A later request opens new ones.
func (p *Pool) Close() {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, h := range p.hosts {
		h.retired = true
		h.closeIfDrained()
	}
}

// exchange sends a request over the first connection that the server has not already ended. If unused is set, that
// must not have carried an HTTP/1.1 request.
func (h *host) exchange(q *http.Request, read func(*http.Response) error, unused bool) error {
	for {
		c, reused, err := h.acquire(q.Context(), usage{first: unused, last: asksToClose(q)})
		if err != nil {
			return reconnect.Mark(err, ErrUnprocessed)
		}
		second := c.responses == 1
		result, err := c.client.exchange(q, reused, read)
		h.release(c, result)
		if result == unanswered && second {
			return h.settleUnanswered(q, read, err)
		}
		if result != missed {
			return err
		}
		if q, err = rewound(q); err != nil {
			return err
		}
	}
}

// rewound returns a request that can be sent again.
func rewound(q *http.Request) (_ *http.Request, err error) {
	if q.GetBody != nil {
		q = q.WithContext(q.Context()) // a copy, because net/http may still use the original
		q.Body, err = q.GetBody()
	}
	return q, err
}
