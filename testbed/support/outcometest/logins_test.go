//go:build unix

package outcometest_test

import (
	"crypto/tls"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"nines/adapters/existing/service"
	"nines/adapters/host"
	"nines/adapters/server/wire"
	"nines/internal/testenv"
	"nines/testbed/support/outcometest"
)

// testLogins runs for every client of TestOutcomes. A new client gets the full check, unless it is given a reason here.
func testLogins(t *testing.T, name string, c outcometest.Client) {
	waits := []outcometest.Admission{outcometest.Hang, outcometest.Refused}
	if strings.Contains(name, "-application") || name == "pg2pc-started-coordinator" {
		waits = nil // the library's own pool is a part of the system under test
	}
	var loginTimeout time.Duration
	if name == "pg2pc-started-coordinator" {
		loginTimeout = 2 * time.Second // of a transaction; until then, the client cannot know its outcome
	}
	outcometest.RunLogins(t, c, waits, loginTimeout)
}

// hasLogin is false for the clients that send a request as soon as the server has accepted the connection. A driver's
// connections are its own, and TestSlowHandshakes checks HTTP.
func hasLogin(name string) bool {
	return !strings.HasPrefix(name, "driver-") && !strings.HasPrefix(name, "http-") && name != "pg2pc-started"
}

// A refused connection is the response of an HTTP server, which need not keep any connection open. So only a slow
// handshake lets a request wait for another connection.
func TestSlowHandshakes(t *testing.T) {
	testenv.Integration(t)
	server := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	t.Cleanup(server.Close)
	ip, port, _ := net.SplitHostPort(server.Listener.Addr().String())
	for name, open := range map[string]func(*testing.T, host.Place, string) outcometest.Instance{
		"watch --http": func(t *testing.T, at host.Place, _ string) outcometest.Instance {
			probe := &service.HTTP{URL: "https://" + at.ClientAt(port), TLS: &tls.Config{InsecureSkipVerify: true}}
			if err := probe.Open(); err != nil {
				t.Fatal(err)
			}
			cluster := new(service.Cluster)
			cluster.Add(at.Name, probe)
			return cluster
		},
		"http-file": func(t *testing.T, at host.Place, _ string) outcometest.Instance {
			c := etcdGateway(nil)
			c.Options = map[string]string{"tls": "skip-verify"}
			at.Client = at.ClientAt(port)
			return file(c)(t, at)
		},
		"http-file-existing": func(t *testing.T, at host.Place, authority string) outcometest.Instance {
			variables := map[string]string{"NINES_HTTP_CACERT": authority}
			at.Client = at.ClientAt(port)
			return file(etcdGateway(&wire.Existing{TLS: true, Getenv: func(name string) string { return variables[name] }}))(t, at)
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			outcometest.RunHandshakes(t, ip, port, open)
		})
	}
}
