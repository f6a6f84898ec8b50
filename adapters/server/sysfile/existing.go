package sysfile

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"nines/adapters/existing/refusal"
	"nines/adapters/host"
	"nines/adapters/host/endpoints"
	"nines/adapters/server"
	"nines/adapters/server/wire"
	"nines/bench"
)

// Join returns the client of an existing cluster. It uses only the client section and the leader check,
// and runs no command of the file other than a driver.
func (f *File) Join(settings map[string]string, access wire.Existing) (server.Server, error) {
	clientOnly := *f
	clientOnly.Processes, clientOnly.Init, clientOnly.Health = nil, nil, nil
	if f.Leader.needsNode() || f.Leader.usesVars() {
		clientOnly.Leader = nil
	}
	s, err := clientOnly.NewServer(settings, "", &access)
	if err != nil {
		return nil, err
	}
	if s.config.Protocol == "http" && s.usesTLS() {
		if s.transport.TLSClientConfig, err = endpoints.TLS("NINES_HTTP_", access.Getenv); err != nil {
			return nil, errors.Join(err, s.Close())
		}
	}
	funcs := server.FuncsOf(s)
	funcs.Open = nil // it would run the setup steps
	return existing{funcs, s}, nil
}

// existing is the client of an existing cluster. It has none of the server's methods that start or change a cluster.
type existing struct {
	server.ClientFuncs // of the server
	server             *Server
}

// Attach drops a leader check with a whole URL if nodes share a host, because it would send every
// node's request to the same port.
func (e existing) Attach(w *host.World) error {
	if c := e.server.file.Leader; c != nil && c.hasWholeURL() && shareHosts(w.Site.Places()) {
		e.server.file.Leader = nil
	}
	return e.server.Attach(w)
}

func (c *Check) hasWholeURL() bool { return c.Method != "" && !strings.HasPrefix(c.URL.Text, "/") }

func shareHosts(nodes []host.Place) bool {
	hosts := make(map[string]bool)
	for _, at := range nodes {
		hosts[wire.Host(at.Client)] = true
	}
	return len(hosts) < len(nodes)
}

// needsNode reports whether a check works only on a node that nines started. c may be nil.
func (c *Check) needsNode() bool { return c != nil && (c.Command.IsSet() || c.Line != nil) }

// FindsLeader reports whether the leader check can be relied on to identify one of the endpoints of an
// existing cluster. A single endpoint may be a load balancer, and a server may know its nodes by other
// names than the endpoints have.
func (f *File) FindsLeader(nodes []host.Place) bool {
	c := f.Leader
	switch {
	case c == nil || c.needsNode() || c.usesVars() || len(nodes) == 1:
		return false
	case c.Address != nil && !(f.Client.Protocol == "etcd" && c.Query.IsSet()): // etcd's status query is exempt, because it returns endpoint names
		return !shareHosts(nodes) && !slices.ContainsFunc(nodes, func(at host.Place) bool { return net.ParseIP(wire.Host(at.Client)) == nil })
	}
	return !c.hasWholeURL() || !shareHosts(nodes)
}

func (existing) Processes(int, []host.Place, *host.World) []host.Process { return nil }

func (e existing) Dial(ctx context.Context, at host.Place, keys string, session uint64) (bench.Client, error) {
	return e.server.Dial(ctx, at, keys, session)
}

func (e existing) Status(ctx context.Context, at host.Place) (bench.Status, error) {
	return e.server.Status(ctx, at)
}

func (e existing) Close() error { return e.server.Close() }

// Clean implements [server.Cleaner].
func (e existing) Clean(ctx context.Context, at host.Place, keys string) (left []string, err error) {
	if e.ClientFuncs.Clean != nil {
		return e.ClientFuncs.Clean(ctx, at, keys)
	}
	if e.server.config.Existing.ReadOnly {
		return nil, nil
	}
	return nil, fmt.Errorf("the client cannot delete keys: %w", errors.ErrUnsupported)
}

// Describe says how the client reaches a node, so that a refusal can be explained.
func (e existing) Describe(at host.Place, to *refusal.Endpoint) {
	c := &e.server.config
	if to.Protocol, to.TLS = refusal.Lookup(c.Protocol), nil; to.Protocol == nil {
		return
	}
	port, _ := strconv.Atoi(to.Protocol.Port) // always a number
	if e.server.usesTLS() {
		to.TLS, _ = endpoints.TLS(to.Protocol.Prefix, c.Existing.Getenv) // the client has validated the variables
		if to.Protocol == refusal.HTTP {
			port = 443
		}
	}
	to.Address = c.Address(at, port)
	if e.ClientFuncs.Describe != nil {
		e.ClientFuncs.Describe(at, to)
	}
}

// LeavesKeys reports whether the file lacks the request that deletes keys from an existing cluster.
func (f *File) LeavesKeys() bool { return f.Client.Protocol == "http" && f.Client.Delete == nil }

// ClientSettings returns the names of the settings that can affect the client of an existing cluster.
func (f *File) ClientSettings() (names []string) {
	c := &f.Client
	var texts []string
	for _, t := range slices.Concat([]Template{c.Port, c.User, c.Password, c.Database}, slices.Collect(maps.Values(c.Options)), slices.Collect(maps.Values(f.Guarantees))) {
		texts = append(texts, t.Text)
	}
	for _, r := range []*wire.Request{c.Read, c.Write, c.CAS, c.Delete} {
		if r != nil {
			texts = slices.AppendSeq(append(texts, r.Path, r.Body), maps.Values(r.Headers))
		}
	}
	for _, s := range f.Shards {
		texts = append(texts, s.Key.Text)
	}
	text := templateName(strings.Join(texts, " "))
	for _, s := range f.Settings {
		if c.Driver.IsSet() || regexp.MustCompile(`Settings(\.|\s+")`+templateName(s.Name)+`\b`).MatchString(text) { // a driver receives all settings
			names = append(names, s.Name)
		}
	}
	return names
}
