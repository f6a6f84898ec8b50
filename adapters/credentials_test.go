//go:build unix

package adapters_test

import (
	"crypto/rand"
	"crypto/tls"
	"fmt"
	"io"
	"net"
	"strconv"
	"strings"
	"testing"
	"time"

	"nines/adapters"
	"nines/adapters/host"
	"nines/adapters/internal/livetest"
	"nines/adapters/server"
	"nines/adapters/server/servertest"
	"nines/bench"
	"nines/internal/test/testenv"
)

// TestSecretProtectsPorts starts every server that runs on other machines with a secret. The
// client of nines must be served, and a plain client must be refused on every port that is not
// declared unprotected.
func TestSecretProtectsPorts(t *testing.T) {
	for _, sys := range adapters.Servers() {
		if !sys.RunsOverSSH() || sys.FileText() != nil { // the built-in system files declare all their ports unprotected
			continue
		}
		t.Run(sys.Name, func(t *testing.T) {
			binary := testenv.Program(t, sys.Program.Name)
			version, err := sys.Program.Version(t.Context(), binary)
			if err != nil {
				t.Fatal(err)
			}
			t.Parallel()
			s, err := sys.Launch(adapters.Launch{Settings: sys.Effective(map[string]string{"version": version}), Binary: binary, Secret: rand.Text()})
			if err != nil {
				t.Fatal(err)
			}
			nodes := []string{"n1", "n2", "n3"}
			site := servertest.New(t, nodes...)
			w := host.World{Nodes: nodes, Site: site, Keys: "test/"}
			w.Timing.Heartbeat, w.Timing.Election = 100*time.Millisecond, time.Second
			c, err := server.Start(s)(w)
			if err != nil {
				t.Fatal(err)
			}
			defer func() {
				if err := c.Close(); err != nil {
					t.Error(err)
				}
			}()
			leader := servertest.Leader(t, c.(bench.Inspector), nodes, "") // electing a leader shows that the nodes accept each other's credentials
			if _, err := livetest.Definite(t, livetest.Once(t, c))(leader, bench.Op{Kind: bench.Write, Key: 1, Arg: 7}); err != nil {
				t.Errorf("write with the secret: %v", err)
			}
			for _, p := range s.Processes(0, site.Places(), &w) {
				for _, port := range p.Ports {
					if port := strconv.Itoa(port); !strings.Contains(sys.Unprotected(), port) {
						wantRefusal(t, sys.Name, site.Places()[0].ClientAt(port))
					}
				}
			}
		})
	}
}

// wantRefusal sends a request without credentials in the server's protocol.
func wantRefusal(t *testing.T, system, address string) {
	t.Helper()
	conn, err := net.Dial("tcp", address)
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	_ = conn.SetDeadline(time.Now().Add(livetest.Timeout))
	request, want := "PING\r\n", "NOAUTH"
	switch system {
	case "nats":
		request, want = "CONNECT {}\r\nPING\r\n", "Authorization Violation"
	case "etcd":
		conn = tls.Client(conn, &tls.Config{InsecureSkipVerify: true})
		request, want = "GET /version HTTP/1.0\r\n\r\n", "certificate"
	}
	_, _ = io.WriteString(conn, request) // only the response matters
	var got string
	for buf := make([]byte, 4096); err == nil && !strings.Contains(got, want); { // a Sentinel keeps the connection open
		var n int
		n, err = conn.Read(buf)
		got += string(buf[:n])
	}
	if got = fmt.Sprint(got, err); !strings.Contains(got, want) {
		t.Errorf("%s responds to a client without credentials with %q, want %q", address, got, want)
	}
}
