package registry

import (
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"time"

	"nines/adapters/host"
	"nines/adapters/host/kubernetes"
	"nines/adapters/server"
	"nines/adapters/server/native"
	"nines/adapters/server/sysfile"
	"nines/bench"
	"nines/results"
)

// A driver holds the parts of a [System] that only real servers have. Everything that nines knows about
// a server is in its entry in [Servers].
type driver struct {
	// file is the server's system file, or nil if it is written in Go.
	file *sysfile.File
	// format reads the user's args, env and config.
	format *native.Format
	// launch returns the server for a cluster that nines starts.
	launch func(Launch) (server.Server, error)
	// join returns the client of an existing cluster. It is nil if the server has none.
	join func(Existing) (server.Server, error)
	// pods returns the Kubernetes workload that runs the server. It is nil if the server cannot run on
	// Kubernetes.
	pods func(s *System, settings map[string]string, w *host.World) (kubernetes.Workload, error)
	// weaken applies the product's own options to its guarantees. It is nil if none affects them.
	weaken func(g results.Guarantees, options map[string]string) results.Guarantees
	// install says how to install a server that is written in Go, if Debian has no package.
	install string
	// broker is true if a server that is written in Go also supports the workload messages.
	broker bool
	// primitives are the server's own features for which its client supports a workload.
	primitives []bench.Primitive
	// remote is true if the server can be started on other machines, where Launch.Secret protects it.
	remote bool
	// unprotected describes the ports that Launch.Secret does not protect.
	unprotected string
}

// Launch describes a cluster that nines starts.
type Launch struct {
	// Settings are the effective settings. The server may add the versions that it finds.
	Settings map[string]string
	// Binary is the binary that the nodes run. If it is empty, the adapter only connects to nodes, as in
	// a load agent.
	Binary string
	// Secret is the value from which the nodes' credentials are derived. If it is empty, the nodes
	// require no credentials.
	Secret string
}

// Existing describes a cluster that nines did not start itself.
type Existing struct {
	// Settings are the effective settings. Only the client settings are used.
	Settings map[string]string
	// TLS is true if the nodes are reached over TLS.
	TLS bool
	// Getenv looks up the credentials, under the names that the product's own tools use.
	Getenv func(name string) string
	// Secret replaces TLS and Getenv for pods that nines has created. See [Launch.Secret].
	Secret string
	// Dial connects to a node in a pod. It is nil for nodes that can be reached directly.
	Dial func(ctx context.Context, address string) (net.Conn, error)
	// Timeout is the client timeout of a request. Zero selects the client's default.
	Timeout time.Duration
}

func (e *Existing) readOnly() bool { return e.Settings[ReadOnly] == "true" }

func (e *Existing) acceptsUnknownRole() bool { return e.Settings[AcceptUnknownRole] == "true" }

// Launch returns the server for a cluster that nines starts.
func (s *System) Launch(l Launch) (server.Server, error) {
	if s.driver.launch == nil {
		return nil, fmt.Errorf("%s is not a real server", s.Name)
	}
	return s.driver.launch(l)
}

// Join returns the client of an existing cluster.
func (s *System) Join(e Existing) (server.Server, error) {
	if s.driver.join == nil || e.Dial != nil && !s.RunsInPods() {
		return nil, fmt.Errorf("nines has no client for an existing %s cluster on this host", s.Name)
	}
	if err := s.checkConnStrings(e.Settings["endpoints"]); err != nil {
		return nil, err
	}
	return s.driver.join(e)
}

// IsBroker reports whether the system has a built-in client for the workload messages.
func (s *System) IsBroker() bool {
	return s.driver.broker || s.driver.file != nil && s.driver.file.Client.Protocol == "amqp"
}

// Primitives returns the server's own features, such as watches, for which it has a built-in client.
func (s *System) Primitives() []bench.Primitive { return slices.Clone(s.driver.primitives) }

// RunsOverSSH reports whether nines can start the system on other machines.
func (s *System) RunsOverSSH() bool { return s.driver.remote }

// RunsInPods reports whether nines can run the system on Kubernetes.
func (s *System) RunsInPods() bool { return s.driver.pods != nil }

// Unprotected describes the ports that accept connections without credentials on other machines,
// or returns "".
func (s *System) Unprotected() string { return s.driver.unprotected }

// Processes returns the names of the processes that accept overrides, the main process first.
func (s *System) Processes() []string {
	if s.driver.format == nil {
		return nil
	}
	return slices.Clone(s.driver.format.Processes)
}

// Resolved is the result of parsing the user's args, env and config.
type Resolved struct {
	Overrides map[string]host.Override // for [host.World]
	Settings  map[string]string        // the named settings that they imply
	Ignored   []string                 // options that were removed because nines controls them
	Options   map[string]string        // the options that remain, by name, with their values in lower case
}

// Resolve reads the user's overrides of a system with the given settings.
func (s *System) Resolve(given map[string]string, overrides map[string]host.Override) (Resolved, error) {
	switch {
	case len(overrides) == 0:
		return Resolved{}, nil
	case s.driver.format == nil:
		return Resolved{}, fmt.Errorf("%s is not a real server, and takes no args, env or config", s.Name)
	case given["endpoints"] != "" || Lodged(given):
		return Resolved{}, errors.New("args, env and config are for servers that nines starts, and this cluster already runs: remove them")
	}
	r, err := s.driver.format.Resolve(given, overrides)
	return Resolved(r), err
}
