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
	"strings"
	"time"

	"golang.org/x/net/idna"

	"nines/adapters/existing/reconnect"
)

// A conn is one HTTP/1.1 or HTTP/2 connection.
type conn struct {
	client      *http.ClientConn
	socket      *socket
	multiplexed bool

	// Guarded by Pool.mu. The request that holds an HTTP/1.1 connection needs no lock.
	requests  int
	lastUsed  time.Time
	responses int  // over HTTP/1.1
	spent     bool // it gets no further request
}

// dial connects to the server of a URL. net/http negotiates TLS and HTTP/2.
func dial(ctx context.Context, u *url.URL, cfg Config) (*conn, error) {
	c := new(conn)
	t := &http.Transport{
		TLSClientConfig:     cmp.Or(cfg.TLS.Clone(), new(tls.Config)), // a copy, because net/http modifies it
		ForceAttemptHTTP2:   true,                                     // a custom dialer or TLS configuration would turn it off
		TLSHandshakeTimeout: 2 * reconnect.HandshakeTimeout,
		DisableCompression:  cfg.NoCompression,
	}
	if cfg.Dial == nil {
		cfg.Dial = (&net.Dialer{Timeout: reconnect.HandshakeTimeout}).DialContext
	}
	t.DialContext = func(ctx context.Context, network, address string) (net.Conn, error) {
		tcp, err := cfg.Dial(ctx, network, address)
		if err != nil {
			return nil, err
		}
		c.socket = newSocket(tcp)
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
	// endedIdle matches the reasons for which net/http closes an HTTP/1.1 connection before it has got a request.
	endedIdle = regexp.MustCompile(`^(http: server closed idle connection|readLoopPeekFailLocked)`)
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
	if reused && !c.multiplexed && c.socket.stale() {
		c.close()
		return missed, nil
	}
	start := c.socket.written.Load()
	r, err := c.client.RoundTrip(q)
	if err != nil {
		return c.classify(q, reused, start, err)
	}
	defer c.finish(r.Body)
	switch {
	case r.StatusCode == http.StatusRequestTimeout && reused && !c.multiplexed && c.socket.undelivered(start):
		c.close() // the response was the server's farewell to an idle connection
		return missed, nil
	case r.StatusCode == http.StatusSwitchingProtocols:
		r.Body = http.NoBody // net/http hands over the connection, whose reads ignore the context
	}
	return answered, read(r)
}

// finish closes the body of a response. An HTTP/1.1 connection is spent if that response has ended it, or was not
// read to its end. If the server has closed it only afterwards, that is for [host.testIdle] to see.
func (c *conn) finish(body io.Closer) {
	_ = body.Close()
	if !c.multiplexed && c.client.Available() == 0 && !c.endedWhileIdle() {
		c.spent = true
	}
}

// endedWhileIdle reports whether net/http closed the connection when it had no request.
func (c *conn) endedWhileIdle() bool {
	err := c.client.Err()
	return err != nil && endedIdle.MatchString(err.Error())
}

// classify returns the outcome of a request that got no response. The socket had written start bytes before it.
func (c *conn) classify(q *http.Request, reused bool, start uint64, err error) (outcome, error) {
	text := err.Error()
	// Over HTTP/1.1, RoundTrip fails only after its last write. TLS also writes when it closes a connection.
	silent := c.socket.written.Load() == start
	unsent := !c.multiplexed && (silent || c.endedWhileIdle())
	if err = plain(err); unsent {
		err = reconnect.Mark(err, ErrUnprocessed)
	}
	switch {
	case q.Context().Err() != nil:
	case goneAway.MatchString(text) && c.multiplexed && reused:
		return missed, reconnect.Mark(err, ErrUnprocessed)
	case c.multiplexed && (goneAway.MatchString(text) || refused.MatchString(text)):
		return failed, reconnect.Mark(err, ErrUnprocessed)
	case ended.MatchString(text) && c.socket.undelivered(start), c.client.Err() != nil && (silent || unsent):
		if reused {
			return missed, err
		}
	case ended.MatchString(text), c.socket.aborted.Load():
		return unanswered, err
	}
	return failed, err
}

// plain returns an error without the words that net/http has put around it.
func plain(err error) error {
	cause := errors.Unwrap(err)
	switch {
	case endedIdle.MatchString(cmp.Or(cause, err).Error()):
		return errors.New("the connection ended before the request was sent")
	case errors.Is(cause, io.EOF), errors.As(cause, new(*net.OpError)), cause != nil && strings.HasPrefix(err.Error(), "net/http: "):
		return cause
	}
	return err
}
