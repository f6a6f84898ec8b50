// Package servertest has helpers for testing server adapters. It runs nodes on this machine's loopback
// interface, without network faults, or in a sandbox.
package servertest

import (
	"io"
	"testing"

	"nines/adapters/host"
	"nines/adapters/host/endpoints"
	"nines/testbed/support/nodetest"
)

// Certificates holds the paths of PEM files: a CA certificate, and a certificate and key that are valid
// for both a server and a client.
type Certificates struct{ CA, Cert, Key string }

// NewCertificates creates certificates for a server at an IP address and a client with the given common
// name.
func NewCertificates(t testing.TB, address, name string) Certificates {
	t.Helper()
	return Certificates(nodetest.NewCertificates(t, address, name))
}

// There returns the nodes of a site as the endpoints of an existing cluster.
func There(t testing.TB, site host.Site, port string) *endpoints.Site {
	t.Helper()
	return nodetest.There(t, site, port)
}

// Free returns an unused loopback address. On Linux it stays reserved until the test ends, so that
// concurrent tests cannot take it before a server listens on it, or while that server is down.
func Free(t testing.TB) string {
	t.Helper()
	return nodetest.Free(t)
}

// Serve starts a server, waits until it accepts connections at an address, and kills it when the test
// ends.
func Serve(t testing.TB, at string, argv ...string) {
	t.Helper()
	nodetest.Serve(t, at, argv...)
}

// Enter re-executes the test binary in a sandbox. Call it from TestMain with the process's arguments. If
// inside is true, run the tests. Otherwise exit with code, unless err reports that no sandbox is
// available.
func Enter(args []string, stdout, stderr io.Writer) (code int, inside bool, err error) {
	return nodetest.Enter(args, stdout, stderr)
}

// Sandbox returns a sandbox site with the given nodes, for servers whose processes would outlive a
// [Local]. The cluster that is started on it closes it.
func Sandbox(t *testing.T, nodes ...string) host.Site {
	t.Helper()
	return nodetest.Sandbox(t, nodes...)
}
