//go:build unix

package cmd

import (
	"encoding/pem"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"nines/cmd/internal/exit"
	"nines/testbed/support/clitest"
	"nines/testbed/support/golden"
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

func TestWatchRefusesARedirect(t *testing.T) {
	clitest.Slow(t)
	var requests atomic.Int64
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, q *http.Request) {
		switch {
		case q.URL.Path == "/late" && requests.Add(1) == 1:
			w.WriteHeader(http.StatusServiceUnavailable)
		case q.URL.Path != "/direct":
			w.Header().Set("Location", "http://me:madeup@"+q.Host+"/app-7f3a;jsessionid=madeup?ticket=madeup#madeup")
			w.WriteHeader(http.StatusFound)
		}
	}))
	defer s.Close()
	messages := golden.Open(t)
	for name, args := range map[string][]string{
		"beside another URL": {"--http", s.URL + "/direct", "--http", s.URL + "/"},
		"with --wait":        {"--http", s.URL + "/", "--wait"},
		"after an outage":    {"--http", s.URL + "/late", "--wait"},
	} {
		dir := t.TempDir()
		_, errs, code := nines(t, append([]string{"watch", "--for", "2s", "--out", dir}, args...)...)
		refusals := messagesWith(errs, s.URL+"/app-7f3a")
		if code != exit.Usage || len(refusals) != 1 || strings.Contains(errs, "madeup") {
			t.Fatalf("%s: exit code %d, want a refusal with the target of the redirect but not its secrets:\n%s", name, code, errs)
		}
		messages.Check(t, name, refusals[0])
		for _, pattern := range []string{"*.*", "*/*/*.*"} {
			files, _ := filepath.Glob(filepath.Join(dir, pattern))
			for _, file := range files {
				if text, _ := os.ReadFile(file); strings.Contains(string(text), "app-7f3a") {
					t.Errorf("%s: %s has the target of the redirect", name, file)
				}
			}
		}
	}
	if _, errs, code := nines(t, "watch", "--http", s.URL+"/", "--status", "302", "--for", "100ms", "--out", t.TempDir()); code == exit.Usage {
		t.Errorf("a redirect that --status names is refused:\n%s", errs)
	}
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
