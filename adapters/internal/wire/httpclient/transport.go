package httpclient

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptrace"
	"net/url"
	"regexp"
	"strconv"
	"strings"
	"sync/atomic"

	"nines/bench"
	"nines/internal/httppool"
	"nines/internal/reconnect"
)

const (
	maxRedirects = 5
	maxBody      = 16 << 20
	// maxIdle is high so that a burst of requests does not close and reopen connections.
	maxIdle = 1024
)

// A route is the address of a node and a pool of connections to it.
type route struct {
	address string
	pool    *httppool.Pool
}

func (c *Client) newPool() *httppool.Pool {
	return httppool.New(httppool.Config{TLS: c.tls, MaxIdle: maxIdle, NoCompression: true})
}

func (c *Client) url(address, path string) string {
	scheme, _ := c.scheme()
	return scheme + "://" + address + path
}

// send sends a message to a node, and follows its redirects to other nodes with the same method and
// body. 302 and 303 may come after a write has been applied, so only reads follow them.
func (c *Client) send(ctx context.Context, to route, m *message, read bool) (*response, error) {
	target := c.url(to.address, m.path)
	for hops := 0; ; hops++ {
		r, err := c.roundTrip(ctx, to.pool, target, m)
		if err != nil {
			return nil, err
		}
		resend := r.status == http.StatusMovedPermanently || r.status == http.StatusTemporaryRedirect || r.status == http.StatusPermanentRedirect ||
			read && (r.status == http.StatusFound || r.status == http.StatusSeeOther)
		if !resend || r.location == "" || hops == maxRedirects {
			return r, nil
		}
		if target, err = c.redirect(target, r.location); err != nil {
			r.body = []byte(err.Error())
			return r, nil
		}
	}
}

// redirect resolves the location of a redirect. It refuses any address but a node's, which would receive
// our writes and credentials.
func (c *Client) redirect(from, location string) (string, error) {
	u, err := url.Parse(from)
	if err == nil {
		u, err = u.Parse(location)
	}
	if err != nil {
		return "", errors.New("a redirect to an invalid URL")
	}
	scheme, port := c.scheme()
	address := u.Host
	if u.Port() == "" {
		address = net.JoinHostPort(u.Hostname(), strconv.Itoa(port))
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if u.Scheme != scheme || c.pools[address] == nil {
		return "", fmt.Errorf("a redirect to %s://%s, which is not one of the nodes", u.Scheme, address)
	}
	return u.String(), nil
}

// unprocessed matches the errors with which HTTP/2 guarantees that the server has ignored a request (RFC
// 9113, section 8.7). net/http exports no values for them.
var unprocessed = regexp.MustCompile(`graceful shutdown GOAWAY|REFUSED_STREAM|client conn not usable`)

// roundTrip has the server process a message at most once. The error wraps [bench.ErrRejected] if it
// certainly did not. A server that limits the requests per HTTP/2 connection ignores those in flight at the
// limit, so they are sent again.
func (c *Client) roundTrip(ctx context.Context, pool *httppool.Pool, target string, m *message) (r *response, err error) {
	const maxAttempts = 3
	for range maxAttempts {
		if r, err = c.attempt(ctx, pool, target, m); err == nil || !unprocessed.MatchString(err.Error()) {
			return r, err
		}
	}
	return nil, reconnect.Mark(err, bench.ErrRejected)
}

// attempt sends a message exactly once.
func (c *Client) attempt(ctx context.Context, pool *httppool.Pool, target string, m *message) (*response, error) {
	var connected atomic.Bool
	ctx = httptrace.WithClientTrace(ctx, &httptrace.ClientTrace{GotConn: func(httptrace.GotConnInfo) { connected.Store(true) }})
	q, err := http.NewRequestWithContext(ctx, m.method, target, nil)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", err, bench.ErrRejected)
	}
	q.Header.Set("User-Agent", "nines")
	if c.authorization != "" {
		q.Header.Set("Authorization", c.authorization)
	}
	for name, values := range m.header {
		q.Header[name] = values
	}
	if host := m.header.Get("Host"); host != "" { // net/http ignores this header
		q.Host = host
	}
	// When a reused connection breaks, net/http resends a request that looks idempotent, unless it has a
	// body that cannot be rewound. An empty body is not transmitted for GET.
	if m.body != "" || m.method == http.MethodGet || m.header["Idempotency-Key"] != nil || m.header["X-Idempotency-Key"] != nil {
		q.Body, q.ContentLength = io.NopCloser(strings.NewReader(m.body)), int64(len(m.body))
	}
	r, body, err := pool.Do(q, maxBody+1)
	switch {
	case err != nil && !connected.Load():
		return nil, fmt.Errorf("%w: %w", err, bench.ErrRejected)
	case r == nil:
		return nil, err
	case len(body) > maxBody:
		err = fmt.Errorf("the response is larger than %d MiB", maxBody>>20)
	}
	return &response{status: r.StatusCode, body: body, location: r.Header.Get("Location")}, err
}
