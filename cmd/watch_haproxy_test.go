//go:build unix

package cmd

import (
	"fmt"
	"math"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"nines/adapters/existing/reconnect"
	"nines/internal/testenv"
	"nines/testbed/support/clitest"
)

// startHAProxy balances over two backends, with default retries and no health checks. It returns the URL of each
// named proxy, and the log.
func startHAProxy(t *testing.T, first, second string, names ...string) (urls []string, log *clitest.SyncBuffer) {
	t.Helper()
	path := filepath.Join(t.TempDir(), "haproxy.cfg")
	cmd := exec.Command(testenv.Program(t, "haproxy"), "-db", "-f", path)
	config := "global\n maxconn 400\n nbthread 1\n log stdout format raw local0\n" +
		"defaults\n mode http\n log global\n log-format '%f %ST'\n timeout connect 5s\n timeout client 1m\n timeout server 1m\n"
	for i, name := range names {
		l, err := net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
		if err != nil {
			t.Fatal(err)
		}
		defer l.Close()
		socket, err := l.File()
		if err != nil {
			t.Fatal(err)
		}
		defer socket.Close()
		cmd.ExtraFiles = append(cmd.ExtraFiles, socket)
		urls = append(urls, "http://"+l.Addr().String())
		config += fmt.Sprintf("listen %s\n bind fd@%d\n balance roundrobin\n server a %s\n server b %s\n", name, 3+i, first, second)
	}
	write(t, path, config)
	log = new(clitest.SyncBuffer)
	cmd.Stdout = log
	cmd.Stderr = os.Stderr
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = cmd.Process.Kill()
		_ = cmd.Wait()
	})
	return urls, log
}

// failedFraction sends 20 requests per second with net/http, without a limit on its connections.
func failedFraction(url string, requests int) float64 {
	client := http.Client{Transport: &http.Transport{DisableKeepAlives: true}, Timeout: time.Minute}
	var failed atomic.Int64
	var all sync.WaitGroup
	for range requests {
		all.Go(func() {
			r, err := client.Get(url)
			if err == nil {
				defer r.Body.Close()
			}
			if err != nil || r.StatusCode != http.StatusOK {
				failed.Add(1)
			}
		})
		time.Sleep(50 * time.Millisecond)
	}
	all.Wait()
	return float64(failed.Load()) / float64(requests)
}

// TestWatchHAProxy compares a watch with another client and with the log of HAProxy, which holds each request to a dead
// backend for 3 s. That needs more connections than a watch has.
func TestWatchHAProxy(t *testing.T) {
	testenv.Program(t, "haproxy")
	t.Parallel()
	serve := http.HandlerFunc(func(http.ResponseWriter, *http.Request) {})
	alive := httptest.NewServer(serve)
	defer alive.Close()
	dying := httptest.NewServer(serve)
	defer dying.Close()
	urls, log := startHAProxy(t, alive.Listener.Addr().String(), dying.Listener.Addr().String(), "nines", "other")
	if failed := failedFraction(urls[1], 2); failed > 0 {
		t.Fatalf("%g of the requests fail while both backends are up", failed)
	}

	p := startWatch(t, "--http", urls[0], "--for", "6s", "--timeout", "1m")
	dying.Close()
	independent := failedFraction(urls[1], 120)
	p.wait(t)

	logged := func(status string) float64 {
		return float64(len(regexp.MustCompile(`(?m)^nines `+status+`$`).FindAllString(log.String(), -1)))
	}
	r := readWatch(t, p.dir)
	c := r.Counts
	requests := float64(c.Due - c.Unfinished.Excused)
	failed := requests - float64(c.OK)
	certain := failed - float64(c.Unfinished.Inferred)
	doubtful := float64(c.Unfinished.Doubtful)
	lower := certain / (requests + doubtful)
	upper := (failed + doubtful) / (requests + doubtful)
	inLog := logged("503") / logged(`\S+`)
	t.Logf("error rates: nines %.3f (%.3f to %.3f), net/http %.3f, HAProxy %.3f", failed/requests, lower, upper, independent, inLog)

	const tolerance = 0.1 // the backend dies a little after the watch has begun
	if math.Abs(independent-inLog) > tolerance || inLog < lower-tolerance || inLog > upper+tolerance {
		t.Error("the error rates disagree")
	}
	if certain == 0 || certain > logged(`\S+`)-logged("200") || r.Facts.Errors[reconnect.TimedOut] > 0 {
		t.Errorf("the watch has %g errors (%v), want some of the %g that HAProxy logged, and no timeout", certain, r.Facts.Errors, logged("503"))
	}
}
