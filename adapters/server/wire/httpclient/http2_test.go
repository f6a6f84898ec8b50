package httpclient

import (
	"bufio"
	"crypto/tls"
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	"nines/adapters/host"
	"nines/adapters/server/wire"
	"nines/bench"
)

func serveHTTP2(t *testing.T, h http.HandlerFunc) (host.Place, wire.Config) {
	s := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.ProtoMajor != 2 {
			t.Errorf("got a request over %s, want HTTP/2", r.Proto)
		}
		h(w, r)
	}))
	s.EnableHTTP2 = true
	s.StartTLS()
	t.Cleanup(s.Close)
	cfg := storeConfig()
	cfg.Options = map[string]string{"tls": "skip-verify"}
	return host.Place{Name: "n", Client: s.Listener.Addr().String()}, cfg
}

// A reset stream may have been processed, so the write is neither repeated nor rejected.
func TestHTTP2WriteIsSentOnce(t *testing.T) {
	var writes atomic.Int64
	at, cfg := serveHTTP2(t, func(http.ResponseWriter, *http.Request) {
		writes.Add(1)
		panic(http.ErrAbortHandler)
	})
	_, do := open(t, cfg, at)
	if _, err := do(bench.Op{Kind: bench.Write, Arg: 1}); err == nil || errors.Is(err, bench.ErrRejected) || writes.Load() != 1 {
		t.Errorf("got %v after %d requests, want an unknown outcome after one", err, writes.Load())
	}
}

// A server that ends a connection gracefully ignores the requests that cross its GOAWAY frame.
func TestHTTP2IgnoredWriteIsRejected(t *testing.T) {
	const settings, goAway = "\x00\x00\x00\x04\x00\x00\x00\x00\x00", "\x00\x00\x08\x07\x00\x00\x00\x00\x00" + "\x00\x00\x00\x00\x00\x00\x00\x00"
	var connections atomic.Int64
	s := httptest.NewUnstartedServer(nil)
	s.EnableHTTP2 = true
	s.Config.TLSNextProto = map[string]func(*http.Server, *tls.Conn, http.Handler){"h2": func(_ *http.Server, c *tls.Conn, _ http.Handler) {
		connections.Add(1)
		_, _ = io.WriteString(c, settings)
		for in := bufio.NewReader(c); ; { // wait for the value, which is the body of the request
			if text, err := in.ReadString('7'); err != nil || strings.HasSuffix(text, "v7") {
				break
			}
		}
		_, _ = io.WriteString(c, goAway)
		_, _ = io.Copy(io.Discard, c)
	}}
	s.StartTLS()
	t.Cleanup(s.Close)
	cfg := storeConfig()
	cfg.Options = map[string]string{"tls": "skip-verify"}
	_, do := open(t, cfg, host.Place{Name: "n", Client: s.Listener.Addr().String()})
	if _, err := do(bench.Op{Kind: bench.Write, Arg: 7}); !errors.Is(err, bench.ErrRejected) || connections.Load() != 1 {
		t.Errorf("got %v after %d connections, want a rejection after 1", err, connections.Load())
	}
}
