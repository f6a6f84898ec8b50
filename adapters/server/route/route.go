// Package route defines how an application's clients reach a multi-node server, and runs the proxies
// that some routes need on the clients' machine.
//
// This package is an implementation detail of nines.
package route

import (
	"slices"

	"nines/internal/suggest"
)

// A Route is a way for clients to reach the nodes.
type Route string

// The routes.
const (
	// Nodes pins each session to one node, and spreads the sessions over all nodes.
	Nodes Route = "nodes"
	// Hosts gives the client library the addresses of all nodes, and lets it find one that serves.
	Hosts Route = "hosts"
	// HAProxy connects through HAProxy, which finds the primary with health checks.
	HAProxy Route = "haproxy"
	// PgBouncer connects through the PgBouncer pooler, which in turn connects through HAProxy.
	PgBouncer Route = "pgbouncer"
)

// Parse parses the name of a route, which must be among the given routes. Empty text selects the first
// of them.
func Parse(text string, has ...Route) (Route, error) {
	if text == "" {
		return has[0], nil
	}
	if r := Route(text); slices.Contains(has, r) {
		return r, nil
	}
	names := make([]string, len(has))
	for i, r := range has {
		names[i] = string(r)
	}
	return "", suggest.Unknown("route", text, names)
}
