package route_test

import (
	"context"
	"log/slog"
	"net"
	"strings"
	"testing"
	"time"

	"go.uber.org/goleak"

	"nines/adapters/host"
	"nines/adapters/server/route"
	"nines/testbed/support/golden"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

func TestParse(t *testing.T) {
	if r, err := route.Parse("haproxy", route.Hosts, route.HAProxy); r != route.HAProxy || err != nil {
		t.Errorf("%s, %v", r, err)
	}
	if _, err := route.Parse("pgbouncer", route.Hosts, route.HAProxy); err == nil || !strings.Contains(err.Error(), "hosts, haproxy") {
		t.Errorf("a route that the server does not support: %v", err)
	}
}

// Start waits until the address accepts connections, and Close kills the process. If it exits by itself,
// the error has its last line.
func TestStart(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	at := l.Addr().String()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	log := slog.New(slog.DiscardHandler)
	p, err := route.Start(ctx, host.Process{Argv: []string{"sleep", "100"}}, host.Place{}, t.TempDir(), at, log)
	if err != nil {
		t.Fatal(err)
	}
	if err := p.Close(); err != nil {
		t.Error(err)
	}
	l.Close()
	says := host.Process{Argv: []string{"sh", "-c", "cat file >&2; exit 3"}, Files: map[string]string{"file": "bad\nthe port is taken\n"}}
	if _, err = route.Start(ctx, says, host.Place{}, t.TempDir(), at, log); err == nil || !strings.Contains(err.Error(), "the port is taken") {
		t.Errorf("%v", err)
	}
	golden.Open(t).Error(t, "exit 3", err)
}
