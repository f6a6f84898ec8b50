// Package httppool sends HTTP requests over a pool of connections, and negotiates HTTP/2 over TLS.
//
// With HTTP/1.1, net/http closes the connection of a request that is abandoned. With HTTP/2 it keeps the
// connection, and sends all later requests over it even if it has gone silent. A [Pool] retires it instead.
package httppool

import (
	"context"
	"crypto/tls"
	"io"
	"maps"
	"net"
	"net/http"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"nines/internal/reconnect"
)

// Config configures a [Pool].
type Config struct {
	TLS               *tls.Config // nil for the defaults
	MaxConns, MaxIdle int         // per host; a MaxConns of 0 means no limit
	NoCompression     bool
}

// A Pool shares no connection with any other pool. It uses no proxy and follows no redirect.
type Pool struct {
	cfg Config

	mu      sync.Mutex
	current *transport // nil until the next request
	conns   map[*conn]bool
}

// A transport is the connections that a pool opens until it retires them. A retired transport is
// closed after its last request.
type transport struct {
	http.Transport
	multiplexed atomic.Bool // a connection has negotiated HTTP/2

	// Guarded by Pool.mu.
	inFlight  int
	responses map[string]uint64 // the number of responses, by host
}

// New returns a pool, which connects on demand.
func New(c Config) *Pool { return &Pool{cfg: c, conns: make(map[*conn]bool)} }

// Do sends a request, and returns the response with the first limit bytes of its body. The response is nil
// if none arrived.
func (p *Pool) Do(q *http.Request, limit int64) (*http.Response, []byte, error) {
	t, before := p.acquire(q.URL.Host)
	var body []byte
	r, err := t.RoundTrip(q)
	if err == nil {
		body, err = io.ReadAll(io.LimitReader(r.Body, limit))
		_ = r.Body.Close() // the read has reported any error
	}
	p.mu.Lock()
	switch {
	case err == nil:
		t.responses[q.URL.Host]++
	case q.Context().Err() != nil && t == p.current && t.multiplexed.Load() && t.responses[q.URL.Host] == before:
		p.current = nil // the host was silent for as long as the request waited
	}
	t.inFlight--
	drained := t != p.current && t.inFlight == 0
	p.mu.Unlock()
	if drained {
		p.close(t)
	}
	return r, body, err
}

// acquire registers a request. It returns its transport, and how many responses that has had from host.
func (p *Pool) acquire(host string) (*transport, uint64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.current == nil {
		p.current = p.newTransport()
	}
	p.current.inFlight++
	return p.current, p.current.responses[host]
}

// Close closes the connections as soon as no request is in flight. A later request opens new ones.
func (p *Pool) Close() {
	p.mu.Lock()
	t := p.current
	p.current = nil
	drained := t != nil && t.inFlight == 0
	p.mu.Unlock()
	if drained {
		p.close(t)
	}
}

// close closes the connections of a transport. CloseIdleConnections alone would miss an HTTP/2 connection
// that has not finished resetting an abandoned stream.
func (p *Pool) close(t *transport) {
	t.CloseIdleConnections()
	p.mu.Lock()
	all := slices.Collect(maps.Keys(p.conns))
	p.mu.Unlock()
	for _, c := range all {
		if c.owner == t {
			_ = c.Close() // net/http may have closed it meanwhile
		}
	}
}

func (p *Pool) newTransport() *transport {
	t := &transport{responses: make(map[string]uint64)}
	t.DialContext = func(ctx context.Context, network, address string) (net.Conn, error) {
		socket, err := (&net.Dialer{Timeout: reconnect.HandshakeTimeout}).DialContext(ctx, network, address)
		if err != nil {
			return nil, err
		}
		c := &conn{socket, p, t}
		p.mu.Lock()
		defer p.mu.Unlock()
		p.conns[c] = true
		return c, nil
	}
	if t.TLSClientConfig = p.cfg.TLS.Clone(); t.TLSClientConfig == nil { // a copy, because net/http modifies it
		t.TLSClientConfig = new(tls.Config)
	}
	t.TLSClientConfig.VerifyConnection = func(s tls.ConnectionState) error {
		if s.NegotiatedProtocol == "h2" {
			t.multiplexed.Store(true)
		}
		return nil
	}
	t.ForceAttemptHTTP2 = true // a custom dialer or TLS configuration would turn it off
	t.TLSHandshakeTimeout, t.IdleConnTimeout = 2*reconnect.HandshakeTimeout, 30*time.Second
	t.MaxConnsPerHost, t.MaxIdleConnsPerHost, t.DisableCompression = p.cfg.MaxConns, p.cfg.MaxIdle, p.cfg.NoCompression
	return t
}

// A conn is a connection that its pool knows until it is closed.
type conn struct {
	net.Conn
	pool  *Pool
	owner *transport
}

// Close implements [net.Conn].
func (c *conn) Close() error {
	c.pool.mu.Lock()
	delete(c.pool.conns, c)
	c.pool.mu.Unlock()
	return c.Conn.Close()
}
