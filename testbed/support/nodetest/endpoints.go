package nodetest

import (
	"log/slog"
	"strings"
	"testing"

	"nines/adapters/host"
	"nines/adapters/host/endpoints"
	"nines/adapters/server/route"
)

// There returns the nodes of a site as the endpoints of an existing cluster.
func There(t testing.TB, site host.Site, port string) *endpoints.Site {
	t.Helper()
	var all []string
	for _, p := range site.Places() {
		all = append(all, p.Name+"="+p.ClientAt(port))
	}
	s, err := endpoints.Parse(strings.Join(all, ","))
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// Free returns an unused loopback address. On Linux it stays reserved until the test ends, so that
// concurrent tests cannot take it before a server listens on it, or while that server is down.
func Free(t testing.TB) string {
	t.Helper()
	address, err := reservePort(t)
	if err != nil {
		t.Fatalf("reserve a port: %v", err)
	}
	return address
}

// Serve starts a server, waits until it accepts connections at an address, and kills it when the test
// ends.
func Serve(t testing.TB, at string, argv ...string) {
	t.Helper()
	p, err := route.Start(t.Context(), host.Process{Argv: argv}, host.Place{}, t.TempDir(), at, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := p.Close(); err != nil {
			t.Error(err)
		}
	})
}
