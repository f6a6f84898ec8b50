package refusal

import (
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"
	"time"

	"go.uber.org/goleak"

	"nines/testbed/support/golden"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// TestMatch classifies the errors of the client libraries. A refusal names the setting that helps, if there is one.
func TestMatch(t *testing.T) {
	messages := golden.Open(t)
	const pg, at = "failed to connect to `user=app database=shop`:", "\n\t127.0.0.1:5432 (db): "
	for _, c := range []struct {
		protocol, err string
		refused       bool
		setting       string
	}{
		{"redis", "remote error: tls: certificate required", true, "NINES_REDIS_CERT"},
		{"redis", "remote error: tls: unknown certificate authority", true, "NINES_REDIS_CERT"},
		{"redis", "tls: failed to verify certificate: x509: certificate signed by unknown authority", true, "NINES_REDIS_CACERT"},
		{"redis", "x509: certificate is valid for a.example, not b.example", true, ""},
		{"redis", "x509: certificate has expired or is not yet valid", true, ""},
		{"redis", "NOAUTH Authentication required.", true, "REDISCLI_AUTH"},
		{"valkey", "WRONGPASS invalid username-password pair or user is disabled.", true, "VALKEYCLI_AUTH"},
		{"redis", "NOPERM this user has no permissions to run the 'set' command", true, "--read-only"},
		{"redis", "LOADING Redis is loading the dataset in memory", false, ""},
		{"redis", "READONLY You can't write against a read only replica.", false, ""},
		{"redis", "remote error: tls: internal error", false, ""},
		{"redis", "dial tcp 127.0.0.1:6379: connect: connection refused", false, ""},
		{"etcd", `rpc error: code = Unavailable desc = connection error: desc = "error reading server preface: remote error: tls: bad certificate"`, true, "ETCDCTL_CERT"},
		{"etcd", "etcdserver: user name is empty", true, "ETCDCTL_USER"},
		{"etcd", "etcdserver: no leader", false, ""},
		{"patroni", pg + at + "tls error: server refused TLS connection", true, "PGSSLMODE"},
		{"patroni", pg + at + "tls error: server refused TLS connection" + at + "failed SASL auth: FATAL: password authentication failed (SQLSTATE 28P01)", true, "PGPASSWORD"},
		{"patroni", pg + at + "tls error: server refused TLS connection" + at + "failed to receive message: unexpected EOF", false, ""},
		{"patroni", pg + at + "server error: FATAL: the database system is starting up (SQLSTATE 57P03)", false, ""},
		{"patroni", pg + at + "server error: FATAL: connection requires a valid client certificate (SQLSTATE 28000)" + at + "FATAL: no pg_hba.conf entry, no encryption (SQLSTATE 28000)", true, "PGSSLCERT"},
		{"patroni", pg + at + "server error: FATAL: remaining connection slots are reserved (SQLSTATE 53300)" + at + "FATAL: no pg_hba.conf entry, no encryption (SQLSTATE 28000)", false, ""},
		{"mysql", "Error 1045 (28000): Access denied for user 'app'@'127.0.0.1' (using password: NO)", true, "MYSQL_PWD"},
		{"mysql", "TLS requested but server does not support TLS", true, "NINES_MYSQL_CACERT"},
		{"galera", "Error 1047 (08S01): WSREP has not yet prepared node for application use", false, ""},
		{"mysql", "Error 1040: Too many connections", false, ""},
		{"mongodb", "(Unauthorized) Command create requires authentication", true, "NINES_MONGODB_PASSWORD"},
		{"mongodb", "(Unauthorized) not authorized on nines to execute command", true, "readWrite"},
		{"mongodb", "(NotWritablePrimary) not primary", false, ""},
		{"nats", "there is no connection\nnats: Authorization Violation", true, "NATS_PASSWORD"},
		{"nats", "there is no connection\nnats: tls error: x509: certificate signed by unknown authority", true, "NATS_CA"},
		{"nats", "nats: API error: code=503 err_code=10008 description=JetStream system temporarily unavailable", false, ""},
		{"nats", "nats: API error: code=400 err_code=10026 description=maximum consumers limit reached", true, "one consumer"},
		{"nats", "nats: API error: code=400 err_code=10065 description=subjects overlap with an existing stream", true, "another account"},
		{"nats", "nats: API error: code=400 err_code=10120 description=no JetStream default or applicable tiered limit present", true, "one replica per endpoint"},
		{"amqp", "NOT_ALLOWED - access to vhost '/' refused for user 'app': connection limit (5) is reached", false, ""},
		{"amqp", "NOT_ALLOWED - access to vhost 'shop' refused for user 'app'", true, "NINES_AMQP_VHOST"},
		{"amqp", "PRECONDITION_FAILED - cannot declare queue 'nines_X': queue limit in vhost '/' (5) is reached", true, "one queue"},
		{"zookeeper", "create the parent znode /nines-X: zk: not authenticated", true, "NINES_ZOOKEEPER_AUTH"},
		{"http", "status 401", true, "NINES_HTTP_AUTHORIZATION"},
		{"http", "status 503: the upstream sent status 401", false, ""},
		{"exec", "remote error: tls: certificate required", false, ""},
	} {
		e := Endpoint{Node: "n1", Protocol: Lookup(c.protocol), TLS: new(tls.Config)}
		if c.protocol == "nats" { // its library turns TLS on by itself
			e.TLS = nil
		}
		got := e.Match(t.Context(), errors.New(c.err))
		if (got != nil) != c.refused || got != nil && (!strings.Contains(got.Error(), c.setting) || strings.Contains(got.Error(), "\n")) {
			t.Errorf("%s: %q: got %v; want a refusal: %t, in one line with %q", c.protocol, c.err, got, c.refused, c.setting)
		}
		if got != nil {
			messages.Error(t, c.protocol+": "+c.err, got)
		}
	}
}

func TestUnsuitableKeepsItsText(t *testing.T) {
	text := strings.Repeat("host,", 100) + ": list them all"
	got := Endpoint{Protocol: mongodb}.Match(t.Context(), fmt.Errorf("start: %w", Unsuitable(errors.New(text))))
	if got == nil || !strings.HasSuffix(got.Error(), text) {
		t.Errorf("got %v, want the whole text", got)
	}
}

// listen calls serve for each connection to the address that it returns.
func listen(t *testing.T, serve func(net.Conn)) string {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	var all sync.WaitGroup
	all.Go(func() {
		for c, err := l.Accept(); err == nil; c, err = l.Accept() {
			all.Go(func() { serve(c); _ = c.Close() })
		}
	})
	t.Cleanup(func() { _ = l.Close(); all.Wait() })
	return l.Addr().String()
}

// TestDiagnose checks that a lost connection is a refusal only if the port shows why.
func TestDiagnose(t *testing.T) {
	messages := golden.Open(t)
	s := httptest.NewTLSServer(nil)
	s.Close()
	certs := s.TLS.Certificates
	shakeAndClose := func(auth tls.ClientAuthType) func(net.Conn) {
		return func(c net.Conn) { _ = tls.Server(c, &tls.Config{Certificates: certs, ClientAuth: auth}).Handshake() }
	}
	plain := func(c net.Conn) {
		if request := make([]byte, 4096); length(c.Read(request)) > 0 && request[0] == 'P' {
			_, _ = io.WriteString(c, "+PONG\r\n")
		}
	}
	both := func(c net.Conn) {
		if first := make([]byte, 1); length(c.Read(first)) > 0 && first[0] == 'P' {
			_, _ = c.Read(make([]byte, 64))
			_, _ = io.WriteString(c, "+PONG\r\n")
		} else {
			shakeAndClose(tls.NoClientCert)(prefixed{c, io.MultiReader(strings.NewReader(string(first)), c)})
		}
	}
	for name, c := range map[string]struct {
		serve   func(net.Conn)
		tls     *tls.Config
		refused bool
	}{
		"plain text to a TLS port":           {shakeAndClose(tls.NoClientCert), nil, true},
		"TLS to a plain port":                {plain, new(tls.Config), true},
		"no certificate, and an alert":       {shakeAndClose(tls.RequireAnyClientCert), new(tls.Config), true},
		"no certificate, and no alert":       {shakeAndClose(tls.RequestClientCert), new(tls.Config), true},
		"a TLS proxy without backend":        {shakeAndClose(tls.NoClientCert), new(tls.Config), false},
		"a mutual TLS proxy without backend": {shakeAndClose(tls.RequireAnyClientCert), &tls.Config{Certificates: certs}, false},
		"a TCP proxy without backend":        {func(net.Conn) {}, nil, false},
		"TLS to a TCP proxy without backend": {func(net.Conn) {}, new(tls.Config), false},
		"a port for both":                    {both, nil, false},
	} {
		e := Endpoint{Protocol: Lookup("redis"), Address: listen(t, c.serve), TLS: c.tls}
		got := e.diagnose(t.Context(), io.EOF, time.Minute) // each of these servers closes the connection, so nothing waits
		if (got != nil) != c.refused {
			t.Errorf("%s: got %v; want a refusal: %t", name, got, c.refused)
		}
		if got != nil {
			messages.Error(t, name, got)
		}
	}
	paused := listen(t, func(c net.Conn) { _, _ = io.Copy(io.Discard, c) })
	for _, cfg := range []*tls.Config{nil, {}} {
		if got := (Endpoint{Protocol: Lookup("redis"), Address: paused, TLS: cfg}).diagnose(t.Context(), io.EOF, 10*time.Millisecond); got != nil {
			t.Errorf("a paused server: got %v, want no refusal", got)
		}
	}
}

// length drops the error of a read, which then returns 0 bytes.
func length(n int, _ error) int { return n }

// prefixed is a connection whose first bytes were read already.
type prefixed struct {
	net.Conn
	from io.Reader
}

func (p prefixed) Read(b []byte) (int, error) { return p.from.Read(b) }

func TestCommandIsQuoted(t *testing.T) {
	e := Endpoint{Protocol: Lookup("amqp"), User: "o'brien", Scope: "my shop"}
	if got := e.Match(t.Context(), errors.New("ACCESS_REFUSED")).Fix; !strings.Contains(got, `-p 'my shop' 'o'\''brien' `) {
		t.Error(got)
	}
}
