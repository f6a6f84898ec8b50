package etcd

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"net"
	"net/http"

	"nines/adapters/host"
)

// NodeReady returns an error unless the node's /health endpoint reports that it has a leader, a quorum and no alarm.
func (s *Server) NodeReady(ctx context.Context, at host.Place) error {
	ctx, cancel := context.WithTimeout(ctx, maintenanceTimeout)
	defer cancel()
	r, err := s.httpGet(ctx, at, "/health")
	if err != nil {
		return fmt.Errorf("GET /health of %s: %w", at.Name, err)
	}
	defer r.Body.Close()
	if r.StatusCode == http.StatusOK {
		return nil
	}
	reason, _ := io.ReadAll(io.LimitReader(r.Body, 1<<10)) // if the body cannot be read, the HTTP status is enough for the error
	return fmt.Errorf("GET /health of %s: %s: %s", at.Name, r.Status, bytes.TrimSpace(reason))
}

// httpGet sends a request to a node's client port, on a connection of its own.
func (s *Server) httpGet(ctx context.Context, at host.Place, path string) (*http.Response, error) {
	transport := &http.Transport{TLSClientConfig: s.Access.TLS, DisableKeepAlives: true}
	if s.Dialer != nil {
		transport.DialContext = func(ctx context.Context, _, address string) (net.Conn, error) { return s.Dialer(ctx, address) }
	}
	q, err := http.NewRequestWithContext(ctx, http.MethodGet, s.url(at)+path, nil)
	if err != nil {
		return nil, err
	}
	return transport.RoundTrip(q)
}
