package service

import (
	"cmp"
	"context"
	"net"
	"net/url"
	"sync"
	"time"

	"nines/adapters/existing/reconnect"
	"nines/adapters/existing/refusal"
	"nines/adapters/host"
	"nines/bench"
)

// A Server presents a [Cluster] of HTTP probers as the client of an existing cluster, for a trial.
type Server struct {
	Cluster
	Timeout time.Duration // of a request

	latest sync.Map // an outcome for each node
}

type outcome struct {
	at  time.Time
	err error
}

// Processes returns nil, because nines does not start the service.
func (*Server) Processes(int, []host.Place, *host.World) []host.Process { return nil }

// Dial opens a session whose every operation is the node's probe.
func (s *Server) Dial(_ context.Context, at host.Place, _ string, _ uint64) (bench.Client, error) {
	return client{recorded{s, at.Name}}, nil
}

// recorded is the prober of a node, which remembers its latest outcome.
type recorded struct {
	*Server
	node string
}

func (r recorded) Probe(ctx context.Context) error {
	err := r.prober(r.node).Probe(ctx)
	r.latest.Store(r.node, outcome{time.Now(), err})
	return err
}

// Status returns the outcome of the latest probe. A service has no cheaper request, so Status sends one only if
// no probe has ended for a second.
func (s *Server) Status(ctx context.Context, at host.Place) (bench.Status, error) {
	latest, _ := s.latest.Load(at.Name)
	o, _ := latest.(outcome)
	if time.Since(o.at) > time.Second {
		o.err = recorded{s, at.Name}.Probe(ctx)
	}
	return bench.Status{Up: o.err == nil}, o.err
}

// StatusTiming gives the request of Status as much time as any other.
func (s *Server) StatusTiming() (interval, timeout time.Duration) { return 0, s.Timeout }

// NewConn is [Cluster.NewConn] for a place.
func (s *Server) NewConn(ctx context.Context, at host.Place, _ string) (reconnect.Conn, error) {
	return s.Cluster.NewConn(ctx, at.Name)
}

// Describe says how a node is reached.
func (s *Server) Describe(at host.Place, e *refusal.Endpoint) {
	*e = s.prober(at.Name).(*HTTP).Endpoint(at.Name)
}

// Endpoint says how the URL of an open prober is reached.
func (h *HTTP) Endpoint(node string) refusal.Endpoint {
	e, port := refusal.Endpoint{Node: node, Protocol: refusal.HTTP}, refusal.HTTP.Port
	u, _ := url.Parse(h.URL) // Open has validated it
	if u.Scheme == "https" {
		e.TLS, port = h.TLS, "443"
	}
	e.Address = net.JoinHostPort(u.Hostname(), cmp.Or(u.Port(), port))
	return e
}
