package httppool

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"maps"
	"net"
	"net/http"
	"net/http/httptest"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
)

func getWith(ctx context.Context, p *Pool, url string, header http.Header) error {
	q, _ := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	maps.Copy(q.Header, header)
	_, _, err := p.Do(q, 100)
	return err
}

func TestNoRequestFollowsConnectionClose(t *testing.T) {
	for value, want := range map[string]int64{"close": 3, "TE, Close": 3, "keep-alive": 1} {
		s := serveScript(t, func(c *net.TCPConn, _ int64) { respond(c) })
		p := openPool(t, Config{MaxConns: 1})
		for range 3 {
			if err := getWith(t.Context(), p, s.url, http.Header{"Connection": {value}}); err != nil {
				t.Fatal(err)
			}
		}
		if got := s.conns.Load(); got != want {
			t.Errorf("%s: %d connections, want %d", value, got, want)
		}
	}
}

func TestConnectionCloseOverTLS(t *testing.T) {
	for _, http2 := range []bool{false, true} {
		var clients sync.Map
		s := httptest.NewUnstartedServer(http.HandlerFunc(func(_ http.ResponseWriter, q *http.Request) {
			if _, seen := clients.LoadOrStore(string(q.TLS.TLSUnique), true); seen {
				t.Errorf("%s: a connection was used twice", q.Proto)
			}
		}))
		s.EnableHTTP2 = http2
		s.StartTLS()
		t.Cleanup(s.Close)
		p := openPool(t, Config{TLS: &tls.Config{InsecureSkipVerify: true, MaxVersion: tls.VersionTLS12}, MaxConns: 2})
		var all sync.WaitGroup
		for range 10 {
			all.Go(func() {
				if err := getWith(t.Context(), p, s.URL, http.Header{"Connection": {"close"}}); err != nil {
					t.Error(err)
				}
			})
		}
		all.Wait()
	}
}

// The server closes the second connection right after its response, and the others when more data arrives.
func TestServerThatClosesSilently(t *testing.T) {
	for _, repeatable := range []bool{true, false} {
		t.Run(fmt.Sprint("repeatable ", repeatable), func(t *testing.T) {
			var drop atomic.Bool
			s := serveScript(t, func(c *net.TCPConn, request int64) {
				if !drop.Load() {
					respond(c)
				}
				if request != 2 && !drop.Load() {
					_, _ = c.Read(make([]byte, 1))
				}
				_ = c.Close()
			})
			p := openPool(t, Config{MaxConns: 1})
			ctx := t.Context()
			if repeatable {
				ctx = Repeatable(ctx)
			}
			get := func() error { return getWith(ctx, p, s.url, nil) }
			if err := get(); err != nil {
				t.Fatal(err)
			}
			if err := get(); (err == nil) != repeatable || errors.Is(err, ErrUnprocessed) {
				t.Fatalf("the second request: %v", err)
			}
			if !repeatable {
				if err := get(); err != nil {
					t.Fatal(err)
				}
			}
			for _, h := range p.hosts {
				if !h.awaitSilentClose(ctx) {
					t.Fatal("the silent close was not noticed")
				}
			}
			if err := errors.Join(get(), get(), get()); err != nil || s.requests.Load() != 5 {
				t.Errorf("got %v, and the server has read %d requests; want 5", err, s.requests.Load())
			}
			drop.Store(true)
			if err := get(); err == nil || s.requests.Load() != 6 {
				t.Errorf("a dropped request: got %v, and the server has read %d; want an error and 6", err, s.requests.Load())
			}
		})
	}
}

func TestDroppedRepeatableRequestFails(t *testing.T) {
	for name, c := range map[string]struct {
		dropped, failed []int64
		resent          int64
	}{
		"before any connection was reused": {dropped: []int64{2, 5}, failed: []int64{2, 4}, resent: 1},
		"after that":                       {dropped: []int64{3, 5}, failed: []int64{3, 5}},
	} {
		s := serveScript(t, func(conn *net.TCPConn, request int64) {
			if slices.Contains(c.dropped, request) {
				_ = conn.Close()
			}
			respond(conn)
		})
		p := openPool(t, Config{})
		var failures []int64
		for i := range int64(8) {
			if getWith(Repeatable(t.Context()), p, s.url, nil) != nil {
				failures = append(failures, i+1)
			}
		}
		if resent := s.requests.Load() - 8; !slices.Equal(failures, c.failed) || resent != c.resent {
			t.Errorf("%s: requests %v failed and %d were resent, want %v and %d", name, failures, resent, c.failed, c.resent)
		}
	}
}
