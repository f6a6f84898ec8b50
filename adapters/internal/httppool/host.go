package httppool

import (
	"context"
	"net/url"
	"slices"
	"time"
)

// maxIdleTime is how long a connection may be unused. A firewall may have forgotten an older one.
const maxIdleTime = 30 * time.Second

// A host is the connections to one server. A retired host gets no new requests, and is closed after its last.
type host struct {
	pool   *Pool
	url    *url.URL
	ctx    context.Context // ends when the host is closed
	cancel context.CancelFunc
	freed  chan struct{} // wakes one request that waits for a connection

	// Guarded by Pool.mu.
	ready       []*conn // the idle HTTP/1.1 connections and all HTTP/2 connections, most recently used last
	conns       int     // open, or being opened
	requests    int     // in flight, or waiting for a connection
	responses   uint64
	multiplexed bool // a connection has negotiated HTTP/2
	retired     bool
	keepAlive   keepAlive
}

func newHost(p *Pool, u *url.URL) *host {
	h := &host{pool: p, url: u, freed: make(chan struct{}, 1)}
	h.ctx, h.cancel = context.WithCancel(context.Background())
	return h
}

type dialResult struct {
	conn *conn
	err  error
}

// A usage says whether a request must be the first or the last on its connection.
type usage struct{ first, last bool }

// acquire reserves a connection for a request. If none is free, it opens one, and takes any that becomes free
// sooner. reused is false if the connection was opened for this request.
func (h *host) acquire(ctx context.Context, u usage) (c *conn, reused bool, err error) {
	var dialed chan dialResult
	var done chan struct{} // made with dialed, which most requests do not need
	defer func() {
		if done != nil {
			close(done)
		}
	}()
	for ctx.Err() == nil {
		h.pool.mu.Lock()
		c = h.reserve(u)
		if limit := h.pool.cfg.MaxConns; c == nil && dialed == nil && (limit == 0 || h.conns < limit) {
			h.conns++
			dialed = make(chan dialResult)
			done = make(chan struct{})
			go h.dialFor(dialed, done)
		}
		h.pool.mu.Unlock()
		if c != nil {
			h.wake() // more connections may be free
			return c, true, nil
		}
		select {
		case r := <-dialed:
			if r.err == nil {
				h.adopt(r.conn, u)
			}
			return r.conn, false, r.err
		case <-h.freed:
		case <-ctx.Done():
		}
	}
	h.wake() // in case this request was woken in place of another
	return nil, false, context.Cause(ctx)
}

// reserve returns the most recently used connection that can take a request, or nil. The caller holds the lock.
func (h *host) reserve(u usage) *conn {
	for len(h.ready) > 0 && h.ready[0].requests == 0 && time.Since(h.ready[0].lastUsed) > maxIdleTime {
		h.discard(0)
	}
	mustBeFirst := u.first || h.keepAlive.persistence == closesSilently
	for i, c := range slices.Backward(h.ready) {
		usable := !c.spent && (c.responses == 0 || !mustBeFirst)
		if usable && c.client.Reserve() == nil {
			c.requests++
			c.spent = u.last
			if !c.multiplexed {
				h.ready = slices.Delete(h.ready, i, i+1)
			}
			return c
		}
		if c.requests == 0 { // it is closed, or about to be
			h.discard(i)
		}
	}
	return nil
}

// dialFor opens a connection for a request. If the request no longer waits, later ones get the connection.
func (h *host) dialFor(request chan<- dialResult, done <-chan struct{}) {
	c, err := dial(h.ctx, h.url, h.pool.cfg)
	select {
	case request <- dialResult{c, err}:
		if err == nil {
			return
		}
	case <-done:
	}
	h.pool.mu.Lock()
	defer h.pool.mu.Unlock()
	defer h.wake()
	if err != nil {
		h.conns--
		return
	}
	if client, ok := c.client.(*http1); ok {
		client.becomeIdle()
	}
	h.multiplexed = h.multiplexed || c.multiplexed
	h.ready = append(h.ready, c)
	if h.ctx.Err() != nil || c.multiplexed && h.ready[0] != c && h.ready[len(h.ready)-2].client.Available() > 0 {
		h.discard(len(h.ready) - 1) // nothing needs it
	}
}

// adopt reserves a new connection for the request that opened it.
func (h *host) adopt(c *conn, u usage) {
	_ = c.client.Reserve() // if the server has already closed it, the request fails
	h.pool.mu.Lock()
	defer h.pool.mu.Unlock()
	c.requests++
	c.spent = u.last
	if c.multiplexed {
		h.multiplexed = true
		h.ready = append(h.ready, c)
		h.wake()
	}
}

// release ends a request's use of a connection.
func (h *host) release(c *conn, result outcome) {
	h.pool.mu.Lock()
	defer h.pool.mu.Unlock()
	defer h.wake()
	c.requests--
	c.lastUsed = time.Now()
	if !c.multiplexed {
		c.spent = c.spent || result == answeredLast
		if (result == answered || result == answeredLast) && h.noteResponse(c) {
			return
		}
		h.ready = append(h.ready, c)
	}
	if c.spent && c.requests == 0 {
		h.discard(slices.Index(h.ready, c))
	}
	if limit := h.pool.cfg.MaxIdle; limit > 0 && len(h.ready) > limit && h.ready[0].requests == 0 {
		h.discard(0)
	}
}

func (h *host) wake() {
	select {
	case h.freed <- struct{}{}:
	default:
	}
}

// discard closes one of the ready connections. The caller holds the lock.
func (h *host) discard(i int) {
	h.ready[i].close()
	h.ready = slices.Delete(h.ready, i, i+1)
	h.conns--
}

// closeIfDrained closes a retired host that has no requests. The caller holds the lock.
func (h *host) closeIfDrained() {
	if !h.retired || h.requests > 0 {
		return
	}
	h.cancel()
	for len(h.ready) > 0 {
		h.discard(len(h.ready) - 1)
	}
}
