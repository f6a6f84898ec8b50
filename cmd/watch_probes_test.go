package cmd

import (
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"nines/cmd/internal/exit"
	"nines/testbed/support/clitest"
	"nines/testbed/support/golden"
)

func TestWatchReportsFailedNewConnections(t *testing.T) {
	clitest.Slow(t)
	s := httptest.NewUnstartedServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	var connections atomic.Int64
	s.Config.ConnState = func(c net.Conn, state http.ConnState) {
		if state == http.StateNew && connections.Add(1)%3 == 0 {
			_ = c.Close()
		}
	}
	s.Start()
	t.Cleanup(s.Close)
	p := startWatch(t, "--http", s.URL, "--rate", "50")
	p.await(t, "nines records a failed connection", func() bool { return len(p.checkpoint().Facts.ConnectionErrors) > 0 })
	f, failed := p.end(t).Facts, 0
	for _, n := range f.ConnectionErrors {
		failed += n
	}
	if int64(failed) > connections.Load()/3 || f.ConnectionProbes <= failed {
		t.Errorf("%d of %d probes failed, and the server closed a third of %d connections", failed, f.ConnectionProbes, connections.Load())
	}
	report, _, _ := nines(t, "report", p.dir)
	for _, text := range []string{p.out.String(), report} {
		if want := fmt.Sprintf("%d of %d new connections", failed, f.ConnectionProbes); !strings.Contains(unwrapped(text), want) {
			t.Errorf("the summary lacks %q:\n%s", want, text)
		}
	}
}

// TestWatchKeepsToItsRate counts from before the watch starts, so that a busy machine only lowers the rate.
func TestWatchKeepsToItsRate(t *testing.T) {
	clitest.Slow(t)
	const rate = 5
	began := time.Now()
	s := newFlakyServer(t, func(n int64) int {
		if since := time.Since(began); float64(n) > rate*since.Seconds()+2 {
			t.Errorf("request %d came after %v, want at most %d per second", n, since, rate)
		}
		return http.StatusOK
	})
	dir := filepath.Join(t.TempDir(), "run")
	out, errs, code := nines(t, "watch", "--http", s.URL, "--rate", fmt.Sprint(rate), "--for", "2s", "--out", dir)
	clitest.WantCompleted(t, dir, code, out+errs)
}

func TestWatchStartsDuringOutage(t *testing.T) {
	clitest.Slow(t)
	s := newFlakyServer(t, nil)
	s.down.Store(true)
	p := startWatch(t, "--http", s.URL, "--wait")
	s.awaitRequests(t, 100)
	s.down.Store(false)
	s.awaitRequests(t, 100)
	if r := p.end(t); r.Gaps.Total < 500 || r.Gaps.List[0].Start > 500 || r.Counts.OK == 0 {
		t.Errorf("outages %v and %d successes, want an outage from the start, and a recovery", r.fullOutages(), r.Counts.OK)
	}
}

func TestWaitingWatchIsStillRefused(t *testing.T) {
	clitest.Slow(t)
	messages := golden.Open(t)
	wantNothingStarted(t, messages, "watch", "--wait", "--exec", "nines-has-no-such-command")
	for name, outage := range map[string]int64{"at once": 0, "after the outage": 5} {
		s := newFlakyServer(t, func(n int64) int {
			if n <= outage {
				return http.StatusServiceUnavailable
			}
			return http.StatusUnauthorized
		})
		_, errs, code := nines(t, "watch", "--http", s.URL, "--wait", "--for", "2s", "--out", t.TempDir())
		if code != exit.Usage || !strings.Contains(errs, "NINES_HTTP_AUTHORIZATION") {
			t.Errorf("%s: exit code %d: %s; want %d and the variable to set", name, code, errs, exit.Usage)
		}
	}
}
