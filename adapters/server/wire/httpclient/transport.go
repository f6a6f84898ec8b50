package httpclient

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net"
	"net/http"
	"net/url"
	"strconv"
	"strings"

	"nines/adapters/internal/httppool"
	"nines/bench"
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
	return httppool.New(httppool.Config{TLS: c.tls, MaxIdle: maxIdle, Dial: c.config.Dial})
}

func (c *Client) url(address, path string) string {
	scheme, _ := c.scheme()
	return scheme + "://" + address + path
}

// send sends a message to a node, and follows its redirects to other nodes with the same method and
// body. 302 and 303 may come after a write has been applied, so only reads follow them.
func (c *Client) send(ctx context.Context, to route, m *message, read bool) (*response, error) {
	if read {
		ctx = httppool.Repeatable(ctx)
	}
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
			r.body, r.location = []byte(err.Error()), ""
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

// roundTrip has the server process a write at most once. The error wraps [bench.ErrRejected] if it
// certainly did not process the message.
func (c *Client) roundTrip(ctx context.Context, pool *httppool.Pool, target string, m *message) (*response, error) {
	q, err := http.NewRequestWithContext(ctx, m.method, target, strings.NewReader(m.body))
	if err != nil {
		return nil, fmt.Errorf("%w: %w", err, bench.ErrRejected)
	}
	q.Header.Set("User-Agent", "nines")
	if c.authorization != "" {
		q.Header.Set("Authorization", c.authorization)
	}
	maps.Copy(q.Header, m.header)
	if host := m.header.Get("Host"); host != "" { // net/http ignores this header
		q.Host = host
	}
	r, body, err := pool.Do(q, maxBody+1)
	switch {
	case errors.Is(err, httppool.ErrUnprocessed):
		return nil, fmt.Errorf("%w: %w", err, bench.ErrRejected)
	case r == nil:
		return nil, err
	case len(body) > maxBody:
		err = fmt.Errorf("the response is larger than %d MiB", maxBody>>20)
	}
	return &response{status: r.StatusCode, body: body, location: r.Header.Get("Location")}, err
}
