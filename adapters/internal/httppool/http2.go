package httppool

import (
	"context"
	"crypto/tls"
	"net"
	"net/http"
	"regexp"

	"nines/adapters/existing/reconnect"
)

// http2 is the [client] for HTTP/2, which it leaves to net/http.
type http2 struct {
	*http.ClientConn
	socket *socket
}

func newHTTP2(ctx context.Context, s *socket, secure *tls.Conn, address string) (http2, error) {
	t := &http.Transport{
		DialTLSContext:     func(context.Context, string, string) (net.Conn, error) { return secure, nil },
		ForceAttemptHTTP2:  true, // a custom dialer would turn it off
		DisableCompression: true,
	}
	c, err := t.NewClientConn(ctx, "https", address)
	return http2{c, s}, err
}

// net/http exports no values for these errors.
var (
	// goneAway matches the errors of a request that crossed the end of the connection, and refused the
	// error of one that the server turned away. Neither was processed (RFC 9113, section 8.7).
	goneAway = regexp.MustCompile(`graceful shutdown GOAWAY|client conn not usable`)
	refused  = regexp.MustCompile(`REFUSED_STREAM`)
	// ended matches the errors of a connection that the server has closed.
	ended = regexp.MustCompile(`EOF|broken pipe|GOAWAY and closed the connection`)
)

func (c http2) exchange(q *http.Request, reused bool, read func(*http.Response) error) (outcome, error) {
	start := c.socket.written.Load()
	r, err := c.RoundTrip(q)
	if err == nil {
		defer r.Body.Close()
		return answered, read(r)
	}
	text := err.Error()
	switch {
	case q.Context().Err() != nil:
	case goneAway.MatchString(text) && reused:
		return missed, reconnect.Mark(err, ErrUnprocessed)
	case goneAway.MatchString(text), refused.MatchString(text):
		return failed, reconnect.Mark(err, ErrUnprocessed)
	case reused && (ended.MatchString(text) && c.socket.undelivered(start) || c.Err() != nil && c.socket.written.Load() == start):
		return missed, err
	}
	return failed, err
}
