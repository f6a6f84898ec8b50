package cmd

import (
	"fmt"
	"io"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"nines/cmd/internal/exit"
	"nines/testbed/support/clitest"
)

// liveClient keeps no connections, so that a request fails once the page is no longer served.
var liveClient = http.Client{Transport: &http.Transport{DisableKeepAlives: true}}

// awaitLivePage waits until the live page contains all of want, and returns its URL.
func awaitLivePage(t *testing.T, p *watchProcess, want ...string) (url string) {
	t.Helper()
	printed := regexp.MustCompile(`(?m)(http://127\.0\.0\.1:\d+/)$`)
	p.await(t, "nines prints the URL of the live page", func() bool { return printed.MatchString(p.err.String()) })
	url = printed.FindStringSubmatch(p.err.String())[1]
	p.await(t, fmt.Sprintf("the live page contains %q", want), func() bool {
		time.Sleep(100 * time.Millisecond) // each request renders the page
		r, err := liveClient.Get(url)
		if err != nil {
			return false
		}
		defer r.Body.Close()
		page, _ := io.ReadAll(r.Body)
		return !slices.ContainsFunc(want, func(text string) bool { return !strings.Contains(string(page), text) })
	})
	return url
}

// The live page shows the current trial on loopback, and is no longer served after the run.
func TestLive(t *testing.T) {
	clitest.Slow(t)
	p := startNines(t, "run", "steady", "--systems", "single", "--live", "--duration", "2m", "--rate", "100", "--set", "warmup=0s",
		"--set", "disk.kind=memory", "--set", "workload.keys=50", "--set", "faults=[{at: 500ms, for: 1s, fault: kill(leader)}]")
	url := awaitLivePage(t, p, `title="kill(leader)`, `data-of="succeeded" d="M`)
	other, err := http.NewRequest(http.MethodGet, url, nil)
	if err != nil {
		t.Fatal(err)
	}
	other.Host = "elsewhere.example"
	r, err := liveClient.Do(other)
	if err != nil {
		t.Fatal(err)
	}
	if _ = r.Body.Close(); r.StatusCode == http.StatusOK {
		t.Errorf("a request with another Host header got %s, want a refusal", r.Status)
	}
	if code := p.interrupt(t); code != exit.Interrupted {
		t.Errorf("exit code %d, want %d", code, exit.Interrupted)
	}
	if r, err := liveClient.Get(url); err == nil {
		_ = r.Body.Close()
		t.Errorf("the live page responds with %s after the run, want no server", r.Status)
	}
}

// The live page of a watch shows an ongoing outage.
func TestLiveWatch(t *testing.T) {
	t.Parallel()
	s := newFlakyServer(t, nil)
	p := startWatch(t, "--http", s.URL, "--live")
	s.awaitRequests(t, 100)
	s.down.Store(true)
	awaitLivePage(t, p, `data-of="unavailable"`)
	p.end(t)
}
