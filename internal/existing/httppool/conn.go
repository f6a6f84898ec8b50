package httppool

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"io"
	"net"
	"net/http"
	"net/url"
	"regexp"
	"time"

	"golang.org/x/net/idna"

	"nines/internal/existing/reconnect"
)

// A conn is one HTTP/1.1 or HTTP/2 connection.
type conn struct {
	client      client
	socket      *socket
	stale       func() bool // reports whether the server has ended an idle HTTP/1.1 connection
	multiplexed bool

	// Guarded by Pool.mu.
	requests  int
	lastUsed  time.Time
	responses int  // over HTTP/1.1; the request that holds the connection may read it without the lock
	spent     bool // it gets no further request
}

// A client speaks HTTP on a connection. Its methods are those of [http.ClientConn].
type client interface {
	http.RoundTripper
	io.Closer
	Reserve() error
	Available() int
	Err() error
}

// dial connects to the server of a URL.
func dial(ctx context.Context, u *url.URL, cfg Config) (*conn, error) {
	if u.Scheme != "http" || !canPeek {
		return dialClientConn(ctx, u, cfg)
	}
	s, err := dialSocket(ctx, address(u))
	if err != nil {
		return nil, err
	}
	d := newDirectConn(s, !cfg.NoCompression)
	return &conn{client: d, socket: s, stale: d.stale, lastUsed: time.Now()}, nil
}

func dialSocket(ctx context.Context, address string) (*socket, error) {
	tcp, err := (&net.Dialer{Timeout: reconnect.HandshakeTimeout}).DialContext(ctx, "tcp", address)
	if err != nil {
		return nil, err
	}
	return &socket{Conn: tcp}, nil
}

// dialClientConn leaves the connection to net/http, which negotiates TLS and HTTP/2.
func dialClientConn(ctx context.Context, u *url.URL, cfg Config) (*conn, error) {
	c := new(conn)
	t := &http.Transport{
		TLSClientConfig:     cmp.Or(cfg.TLS.Clone(), new(tls.Config)), // a copy, because net/http modifies it
		ForceAttemptHTTP2:   true,                                     // a custom dialer or TLS configuration would turn it off
		TLSHandshakeTimeout: 2 * reconnect.HandshakeTimeout,
		DisableCompression:  cfg.NoCompression,
	}
	t.DialContext = func(ctx context.Context, _, address string) (_ net.Conn, err error) {
		if c.socket, err = dialSocket(ctx, address); err != nil {
			return nil, err
		}
		return c.socket, nil
	}
	t.TLSClientConfig.VerifyConnection = func(s tls.ConnectionState) error {
		c.multiplexed = s.NegotiatedProtocol == "h2"
		return nil
	}
	var err error
	if c.client, err = t.NewClientConn(ctx, u.Scheme, address(u)); err != nil {
		return nil, err
	}
	c.stale = c.socket.closedByPeer // net/http may not have noticed yet
	c.lastUsed = time.Now()
	return c, nil
}

// address returns the HOST:PORT of a URL, with an international domain name in its ASCII form.
func address(u *url.URL) string {
	port := u.Port()
	if port == "" {
		port = map[string]string{"http": "80", "https": "443"}[u.Scheme]
	}
	host := u.Hostname()
	if ascii, err := idna.Lookup.ToASCII(host); err == nil { // it refuses an IPv6 address, or a name with an underscore
		host = ascii
	}
	return net.JoinHostPort(host, port)
}

// close closes the socket first, because the farewell of TLS may block.
func (c *conn) close() {
	_ = c.socket.Close() // net/http may have closed it already
	_ = c.client.Close()
}

// net/http exports no values for these errors.
var (
	// goneAway matches the errors of a request that crossed the end of an HTTP/2 connection, and refused the
	// error of one that the server turned away. Neither was processed (RFC 9113, section 8.7).
	goneAway = regexp.MustCompile(`graceful shutdown GOAWAY|client conn not usable`)
	refused  = regexp.MustCompile(`REFUSED_STREAM`)
	// ended matches the errors of a connection that the server has closed.
	ended = regexp.MustCompile(`EOF|broken pipe|server closed idle connection|GOAWAY and closed the connection`)
)

// An outcome is what became of a request on one connection.
type outcome int

const (
	failed outcome = iota
	answered
	// missed means that the connection was reused, and the server had ended it before the request arrived. A new
	// connection has no such excuse.
	missed
	// unanswered means that the connection ended after the request may have arrived.
	unanswered
)

// exchange sends a request over a connection that is reserved for it.
func (c *conn) exchange(q *http.Request, reused bool, read func(*http.Response) error) (result outcome, err error) {
	if reused && !c.multiplexed && c.stale() {
		c.close()
		return missed, nil
	}
	start := c.socket.written.Load()
	r, err := c.client.RoundTrip(q)
	if err == nil {
		defer r.Body.Close()
		if reused && !c.multiplexed && r.StatusCode == http.StatusRequestTimeout && c.socket.undelivered(start) {
			c.close() // the response was the server's farewell to an idle connection
			return missed, nil
		}
		return answered, read(r)
	}
	switch text := err.Error(); {
	case q.Context().Err() != nil:
		return failed, err
	case goneAway.MatchString(text) && reused:
		return missed, reconnect.Mark(err, ErrUnprocessed)
	case goneAway.MatchString(text), refused.MatchString(text):
		return failed, reconnect.Mark(err, ErrUnprocessed)
	case ended.MatchString(text) && c.socket.undelivered(start), c.client.Err() != nil && c.socket.written.Load() == start:
		if reused {
			result = missed
		}
	case ended.MatchString(text), c.socket.aborted.Load():
		result = unanswered
	}
	if cause := errors.Unwrap(err); errors.Is(cause, io.EOF) || errors.As(cause, new(*net.OpError)) {
		err = cause // without the words of net/http
	}
	return result, err
}
