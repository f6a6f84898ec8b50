package watch

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promhttp"
)

// Path is where the metrics are served.
const Path = "/metrics"

// A Server answers scrapes. It serves the current trial and the previous one,
// whose final counts a scrape would otherwise miss. A nil Server does nothing.
type Server struct {
	listener net.Listener
	http     http.Server
	ended    chan struct{}

	mu     sync.Mutex
	run    Run
	trials []Trial // the previous trial, if any, followed by the current one
}

// Listen serves at an address until [Server.Close]. The default host is the loopback
// interface; to serve other machines, give a host such as 0.0.0.0:9464. Port 0
// selects a free port.
func Listen(address string) (*Server, error) {
	full, err := complete(address)
	if err != nil {
		return nil, err
	}
	l, err := net.Listen("tcp", full)
	switch {
	case errors.Is(err, syscall.EADDRINUSE):
		return nil, fmt.Errorf("serve metrics at %s: the port is in use: choose another one, or 0 for any free port", full)
	case err != nil:
		return nil, fmt.Errorf("serve metrics at %s: %w", full, err)
	}
	s := &Server{listener: l, ended: make(chan struct{})}
	mux := http.NewServeMux()
	mux.Handle("GET "+Path, handler(s.snapshot))
	s.http = http.Server{Handler: mux, ReadHeaderTimeout: 5 * time.Second, WriteTimeout: 10 * time.Second, IdleTimeout: time.Minute}
	go func() {
		defer close(s.ended)
		_ = s.http.Serve(l) // returns when Close is called
	}()
	return s, nil
}

// complete adds the default host to an address without one.
func complete(address string) (string, error) {
	wrong := func(why string) error {
		return fmt.Errorf("%q is not a valid address for metrics: %s: want PORT, :PORT or HOST:PORT, such as 127.0.0.1:9464", address, why)
	}
	full := address
	if !strings.Contains(address, ":") {
		full = ":" + address
	}
	host, port, err := net.SplitHostPort(full)
	if err != nil {
		if bad, ok := errors.AsType[*net.AddrError](err); ok {
			return "", wrong(bad.Err)
		}
		return "", wrong(err.Error())
	}
	if n, err := strconv.Atoi(port); err != nil || n < 0 || n > 65535 {
		return "", wrong(fmt.Sprintf("port %q is not a number from 0 to 65535", port))
	}
	if host == "" {
		host = "127.0.0.1"
	}
	return net.JoinHostPort(host, port), nil
}

// URL returns the URL of the metrics.
func (s *Server) URL() string { return "http://" + s.listener.Addr().String() + Path }

// Begin starts serving a trial. A restarted trial replaces its earlier attempt.
func (s *Server) Begin(r Run, t Trial) {
	if s == nil {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.run = r
	s.trials = slices.DeleteFunc(s.trials, func(old Trial) bool { return old.Name == t.Name })
	s.trials = append(s.trials[max(0, len(s.trials)-1):], t)
}

// Update sets the state of the current trial. A nil View keeps the previous one.
func (s *Server) Update(phase string, at time.Duration, episode int, v *View) {
	s.change(func(t *Trial) {
		t.Phase, t.At, t.Episode = phase, at, episode
		if v != nil {
			t.View = *v
		}
	})
}

// End sets the final phase of the current trial, and clears its nodes and active faults.
func (s *Server) End(phase string) {
	s.change(func(t *Trial) {
		t.Phase = phase
		t.View.Nodes = nil
		for i := range t.View.Faults {
			t.View.Faults[i].InForce = 0
		}
	})
}

func (s *Server) change(f func(*Trial)) {
	if s == nil {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if n := len(s.trials); n > 0 {
		f(&s.trials[n-1])
	}
}

// snapshot returns a copy of what is served.
func (s *Server) snapshot() (Run, []Trial) {
	s.mu.Lock()
	defer s.mu.Unlock()
	trials := slices.Clone(s.trials)
	for i := range trials { // copy each trial's faults, because End modifies them in place
		trials[i].View.Faults = slices.Clone(trials[i].View.Faults)
	}
	return s.run, trials
}

// handler serves the metrics of c and no others. A duplicate series is dropped instead of
// failing the scrape. Compression is off because it would take CPU time from the trial.
func handler(c collector) http.Handler {
	registry := prometheus.NewRegistry()
	registry.MustRegister(c)
	return promhttp.HandlerFor(registry, promhttp.HandlerOpts{ErrorHandling: promhttp.ContinueOnError, DisableCompression: true})
}

// shutdownTimeout is how long Close waits for scrapes in flight.
const shutdownTimeout = time.Second

// Close waits for scrapes in flight and stops the server.
func (s *Server) Close() error {
	if s == nil {
		return nil
	}
	ctx, cancel := context.WithTimeout(context.Background(), shutdownTimeout)
	defer cancel()
	err := s.http.Shutdown(ctx)
	if err != nil {
		err = errors.Join(err, s.http.Close())
	}
	<-s.ended
	if err != nil {
		return fmt.Errorf("stop serving metrics: %w", err)
	}
	return nil
}
