package zookeeper

import (
	"context"
	"crypto/tls"
	"net"
	"time"
)

// dial connects to a server, over TLS if so configured.
func (s *Server) dial(ctx context.Context, network, address string) (net.Conn, error) {
	if s.Access.TLS == nil {
		return new(net.Dialer).DialContext(ctx, network, address)
	}
	return (&tls.Dialer{Config: s.Access.TLS}).DialContext(ctx, network, address)
}

func (s *Server) dialFor(network, address string, limit time.Duration) (net.Conn, error) {
	return s.dialWithin(network, address, limit, handshakeTimeout)
}

func (s *Server) dialWithin(network, address string, limit, handshake time.Duration) (net.Conn, error) {
	ctx, cancel := context.WithTimeout(context.Background(), limit)
	defer cancel()
	c, err := s.dial(ctx, network, address)
	if err != nil {
		return nil, err
	}
	return &handshakeConn{Conn: c, timeout: handshake}, nil
}

// handshakeTimeout limits the wait for the response to a connect request. A server that is about to
// become leader or follower may drop the request, and the library would wait for seven session timeouts.
const handshakeTimeout = time.Second

// handshakeConn is a connection that replaces the library's first read deadline, which covers the
// handshake, with its own timeout.
type handshakeConn struct {
	net.Conn
	timeout time.Duration
	asked   bool
}

// SetReadDeadline implements [net.Conn].
func (w *handshakeConn) SetReadDeadline(t time.Time) error {
	if !w.asked {
		w.asked, t = true, time.Now().Add(w.timeout)
	}
	return w.Conn.SetReadDeadline(t)
}
