package httppool

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"net"
	"net/http"
	"net/url"
	"time"

	"golang.org/x/net/idna"

	"nines/adapters/existing/reconnect"
)

// A conn is one HTTP/1.1 or HTTP/2 connection.
type conn struct {
	client      client
	socket      *socket
	multiplexed bool

	// Guarded by Pool.mu. The request that holds an HTTP/1.1 connection needs no lock.
	requests  int
	lastUsed  time.Time
	responses int  // over HTTP/1.1
	spent     bool // it gets no further request
}

// A client speaks one version of HTTP on a connection.
type client interface {
	Reserve() error // as in [http.ClientConn]
	Available() int // likewise
	Close() error
	// exchange sends a request that has a reservation. reused is false if the connection was opened for it.
	exchange(q *http.Request, reused bool, read func(*http.Response) error) (outcome, error)
}

// An outcome is what became of a request on one connection.
type outcome int

const (
	failed outcome = iota
	answered
	answeredLast // the connection cannot be used after this response
	// missed means that the connection was reused, and the server had ended it before the request arrived. A new
	// connection has no such excuse.
	missed
	// unanswered means that the connection ended after the request may have arrived.
	unanswered
)

// dial connects to the server of a URL.
func dial(ctx context.Context, u *url.URL, cfg Config) (*conn, error) {
	if cfg.Dial == nil {
		cfg.Dial = (&net.Dialer{Timeout: reconnect.HandshakeTimeout}).DialContext
	}
	tcp, err := cfg.Dial(ctx, "tcp", address(u))
	if err != nil {
		return nil, err
	}
	c := &conn{socket: &socket{Conn: tcp}}
	if err := c.negotiate(ctx, u, cfg.TLS); err != nil {
		_ = tcp.Close()
		return nil, err
	}
	c.lastUsed = time.Now()
	return c, nil
}

// negotiate sets the client, after the handshake of TLS if the URL asks for that.
func (c *conn) negotiate(ctx context.Context, u *url.URL, config *tls.Config) (err error) {
	if u.Scheme != "https" {
		c.client = newHTTP1(c.socket, c.socket)
		return nil
	}
	config = cmp.Or(config.Clone(), new(tls.Config))
	name, _, _ := net.SplitHostPort(address(u)) // address has joined them
	config.ServerName = cmp.Or(config.ServerName, name)
	config.NextProtos = []string{"h2", "http/1.1"}
	secure := tls.Client(c.socket, config)
	limited, cancel := context.WithTimeoutCause(ctx, 2*reconnect.HandshakeTimeout, errors.New("TLS handshake timeout"))
	defer cancel()
	if err := secure.HandshakeContext(limited); err != nil {
		return cmp.Or(context.Cause(limited), err)
	}
	if c.multiplexed = secure.ConnectionState().NegotiatedProtocol == "h2"; c.multiplexed {
		c.client, err = newHTTP2(ctx, c.socket, secure, address(u))
		return err
	}
	c.client = newHTTP1(c.socket, secure)
	return nil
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
	_ = c.socket.Close() // the client may have closed it already
	_ = c.client.Close()
}
