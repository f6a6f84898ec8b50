//go:build unix

package cmd

import (
	"encoding/pem"
	"io"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"nines/cmd/internal/clitest"
	"nines/internal/test/golden"
)

// TestWatchHTTP2 checks that probes negotiate HTTP/2 with a private CA, that new-connection probes do not
// share the multiplexed connection, and that it is replaced when it goes silent.
func TestWatchHTTP2(t *testing.T) {
	clitest.Slow(t)
	for name, target := range map[string]func(url string) []string{
		"url":         func(url string) []string { return []string{"--http", url, "--status", "404"} },
		"system file": func(url string) []string { return []string{httpSystemFile(t), "--endpoints", url, "--read-only"} },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var (
				mu       sync.Mutex
				requests = make(map[string]int) // by connection
				silent   string                 // the connection that gets no responses
			)
			s := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, q *http.Request) {
				if q.ProtoMajor != 2 {
					t.Errorf("got a request over %s, want HTTP/2", q.Proto)
				}
				mu.Lock()
				hang := q.RemoteAddr == silent
				requests[q.RemoteAddr]++
				if mu.Unlock(); hang {
					<-q.Context().Done()
				}
				w.WriteHeader(http.StatusNotFound)
			}))
			s.EnableHTTP2 = true
			s.StartTLS()
			t.Cleanup(s.Close)
			ca := filepath.Join(t.TempDir(), "ca.pem")
			write(t, ca, string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: s.Certificate().Raw})))
			p := startWatch(t, append(target(s.URL), "--timeout", "10m", "--rate", "20", "--credentials", credentialsFile(t, "NINES_HTTP_CACERT="+ca))...)
			// silenceNext makes the next connection that carries many probes silent.
			silenceNext := func() bool {
				mu.Lock()
				defer mu.Unlock()
				for address, n := range requests {
					if n >= 10 && address != silent && len(requests) >= 5 {
						silent = address
						clear(requests)
						return true
					}
				}
				return false
			}
			p.await(t, "one connection carries the probes, and others were opened beside it", silenceNext)
			p.await(t, "another connection carries the probes", silenceNext)
		})
	}
}

func TestWatchSaysThatOnlyARedirectIsWatched(t *testing.T) {
	clitest.Slow(t)
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, q *http.Request) {
		if q.URL.Path == "/" {
			http.Redirect(w, q, "/app?ticket=madeup", http.StatusFound)
		}
	}))
	defer s.Close()
	_, errs, _ := nines(t, "watch", "--http", s.URL+"/", "--http", s.URL+"/direct", "--for", "100ms", "--out", t.TempDir())
	warnings := messagesWith(errs, s.URL)
	if len(warnings) != 1 || !strings.Contains(warnings[0], s.URL+"/app") || strings.Contains(errs, "madeup") {
		t.Fatalf("want one warning, with the target of the redirect but not its query:\n%s", errs)
	}
	golden.Open(t).Check(t, "warning", warnings[0])
}

// TestWatchPrintsNoLibraryLog provokes a log line of net/http, with bytes that follow a response.
func TestWatchPrintsNoLibraryLog(t *testing.T) {
	clitest.Slow(t)
	var closed atomic.Int64
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		c, _, _ := http.NewResponseController(w).Hijack()
		defer c.Close()
		_, _ = io.WriteString(c, "HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\nsurplus")
		_, _ = io.Copy(io.Discard, c)
		closed.Add(1)
	}))
	defer s.Close()
	p := startWatch(t, "--http", s.URL, "--rate", "20")
	p.await(t, "nines has closed 10 connections", func() bool { return closed.Load() >= 10 })
	if p.interrupt(t); strings.Contains(p.output(), "Unsolicited response") {
		t.Error("the output has a log line of net/http")
	}
}
