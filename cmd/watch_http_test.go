package cmd

import (
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"nines/analysis"
	"nines/analysis/project"
	"nines/cmd/internal/prober"
	"nines/cmd/internal/watch"
	"nines/internal/testenv"
	"nines/results"
	"nines/testbed/support/clitest"
	"nines/testbed/support/noise"
)

// A flakyServer is an HTTP server that responds with status 503 while the test says so.
type flakyServer struct {
	*httptest.Server
	down     atomic.Bool
	requests atomic.Int64
}

// newFlakyServer starts a server. While it is up, respond returns the status of the nth request. If respond
// is nil, the status is 200.
func newFlakyServer(t *testing.T, respond func(n int64) (status int)) *flakyServer {
	s := new(flakyServer)
	s.Server = httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		if n := s.requests.Add(1); s.down.Load() {
			w.WriteHeader(http.StatusServiceUnavailable)
		} else if respond != nil {
			w.WriteHeader(respond(n))
		}
	}))
	t.Cleanup(s.Close)
	return s
}

// awaitRequests waits for n more requests.
func (s *flakyServer) awaitRequests(t *testing.T, n int64) {
	t.Helper()
	want := s.requests.Load() + n
	clitest.Await(t, fmt.Sprintf("the server has got %d requests", want), func() bool { return s.requests.Load() >= want })
}

func (s *flakyServer) outage(hold time.Duration) knownFault {
	return knownFault{name: "status 503", hold: hold, begin: func() { s.down.Store(true) }, end: func() { s.down.Store(false) }}
}

// The thresholds of a watch are tested on recorded samples, in package watch.
func TestWatchHTTP(t *testing.T) {
	t.Parallel()
	watchHTTP(t)
}

func TestAccuracyWatchHTTP(t *testing.T) {
	testenv.Accuracy(t)
	r := watchHTTP(t, "--threshold", "any_outages <= 5", "--threshold", "gap_max < 5s")
	if got := r.outages(t); r.Gaps.Max > 1000 || got[0].length() < 600*time.Millisecond {
		t.Errorf("outages %v, want the first and the longest to last 600 to 1000 ms for a fault of 700 ms", got)
	}
}

// watchHTTP checks that an outage appears in the output, the CSV file and the report.
func watchHTTP(t *testing.T, flags ...string) *watchRecord {
	s := newFlakyServer(t, nil)
	p := startWatch(t, append([]string{"--http", s.URL}, flags...)...)
	s.awaitRequests(t, 100)
	f := p.inject(t, s.outage(700*time.Millisecond))
	s.awaitRequests(t, 100)
	clitest.WantCompleted(t, p.dir, p.interrupt(t), p.output())
	if !slices.ContainsFunc(p.lines(), func(l outageLine) bool {
		return l.counted && l.what == s.URL && l.within > 0 && strings.Contains(l.text, "503")
	}) {
		t.Errorf("live lines %v, want an outage of %s with its error bound and its cause", p.lines(), s.URL)
	}
	r := readWatch(t, p.dir)
	noise.Only(t, &r.Summary)
	if r.Verdict != analysis.VerdictNA || r.Gaps.Max < 600 || r.Counts.Due < 200 {
		t.Errorf("verdict %s, longest gap %v ms, %d probes; want %s, at least 600 ms and at least 200", r.Verdict, r.Gaps.Max, r.Counts.Due, analysis.VerdictNA)
	}
	for _, got := range [][]reportedOutage{r.outages(t), r.fullOutages()} {
		r.wantCovered(t, got, f)
		r.wantOnlyRealOutages(t, got)
	}
	file, err := os.Open(filepath.Join(p.dir, watch.OutagesFile))
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	rows, _, err := project.ReadCSV(watch.OutagesFile, file)
	found := false
	for _, row := range rows {
		found = found || row.Fault == watch.Unmarked && row.Outage >= 0.6
	}
	if err != nil || !found {
		t.Fatalf("nines project reads %+v, %v; want an episode %q of at least 0.6 s", rows, err, watch.Unmarked)
	}
	return r
}

func TestWatchUntilOutage(t *testing.T) {
	t.Parallel()
	watchUntilOutage(t)
}

func TestAccuracyWatchUntilOutage(t *testing.T) {
	testenv.Accuracy(t)
	if got := watchUntilOutage(t); len(got) != 1 {
		t.Errorf("outages %v, want one", got)
	}
}

// watchUntilOutage checks that --until-outage stops when the first outage has ended, long before --for.
func watchUntilOutage(t *testing.T) []reportedOutage {
	s := newFlakyServer(t, nil)
	p := startWatch(t, "--http", s.URL, "--for", "1h", "--until-outage")
	// A busy machine can cause an outage first, which ends the watch just as well.
	p.await(t, "the server has got 30 requests", func() bool { return s.requests.Load() >= 30 || p.hasExited() })
	s.down.Store(true)
	p.await(t, "nines announces an outage", func() bool { return len(p.lines()) > 0 })
	time.Sleep(300 * time.Millisecond)
	s.down.Store(false)
	clitest.WantCompleted(t, p.dir, p.wait(t), p.output())
	r := readWatch(t, p.dir)
	got := r.outages(t)
	if censored := readCells(t, filepath.Join(p.dir, watch.OutagesFile), "censored"); !slices.Contains(censored, "false") {
		t.Errorf("outages %v, censored: %v; want one that ended before the watch did", got, censored)
	}
	r.wantOnlyRealOutages(t, got)
	return got
}

func TestWatchUpDegradedOrDown(t *testing.T) {
	clitest.Slow(t)
	for _, c := range imperfectServices {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			c.watch(t)
		})
	}
}

func TestAccuracyWatchUpDegradedOrDown(t *testing.T) {
	testenv.Accuracy(t)
	for _, c := range imperfectServices {
		t.Run(c.name, func(t *testing.T) {
			r, want := c.watch(t), 1.0
			if c.deadline != "" {
				want = 0
			}
			if c.latency > 0 && (r.Gaps.Count != 0 || float64(r.SuccessRatio) != want) {
				t.Errorf("outages %v and success ratio %v, want none and %v", r.fullOutages(), r.SuccessRatio, want)
			}
			if got := r.Response.Successful; c.latency == 0 && got.Max >= 1000 {
				t.Errorf("the slowest success took %v ms, want less than 1000", got.Max)
			}
		})
	}
}

// An imperfectService is an HTTP service that is not simply up or down.
type imperfectService struct {
	name     string
	latency  time.Duration
	statuses []int  // repeated from the 50th request on; 200 before that
	deadline string // the value of --deadline
	degraded bool   // a degraded period is reported; otherwise statuses cause an outage
	mentions string // a part of the reported error
}

var imperfectServices = []imperfectService{
	{name: "slow is up", latency: 700 * time.Millisecond},
	{name: "slower than the deadline", latency: 150 * time.Millisecond, deadline: "100ms", degraded: true},
	{name: "a third fails", statuses: []int{200, 200, 502}, degraded: true, mentions: "502"},
	{name: "a new redirect", statuses: []int{302}, mentions: "302"},
	{name: "rate limit", statuses: []int{429}, mentions: "--rate"},
	{name: "errors are not latency", statuses: []int{503}, mentions: "503"},
}

// watch checks how a watch classifies the service.
func (c imperfectService) watch(t *testing.T) *watchRecord {
	s := newFlakyServer(t, func(n int64) int {
		if time.Sleep(c.latency); n < 50 || c.statuses == nil {
			return http.StatusOK
		}
		return c.statuses[int(n)%len(c.statuses)]
	})
	args := []string{"--http", s.URL, "--least", "400ms"}
	if c.deadline != "" {
		args = append(args, "--deadline", c.deadline)
	}
	p := startWatch(t, args...)
	s.awaitRequests(t, 150)
	if c.degraded {
		p.await(t, "nines finds a degraded period", func() bool { return slices.ContainsFunc(p.checkpoint().Facts.Incidents, c.explains) })
	} else if c.statuses != nil {
		p.await(t, "nines announces an outage", func() bool { return p.countLines(outageLine.begins) > 0 })
	}
	r := p.end(t)
	c.wantReported(t, r, p.out.String())
	var slowest time.Duration
	for _, probe := range r.samples {
		if succeeded(probe) {
			slowest = max(slowest, probe.Response())
		} else if c.latency > 0 && probe.Done <= r.Facts.Duration {
			t.Fatalf("a probe has the outcome %v after %v, want slow responses to succeed", probe.Outcome, probe.Done-probe.Sent)
		}
	}
	if c.latency == 0 {
		if got, want := r.Response.Successful, 1000*slowest.Seconds(); got == nil || float64(got.Max) > 1.01*want {
			t.Fatalf("the latency of successes is %+v, want a maximum of %v ms, which the slowest one took", got, want)
		}
		return r
	}
	for _, gap := range r.Gaps.List { // a longer gap needs a pause of the whole machine
		if !gap.Censored && float64(gap.Length) < 2000*c.latency.Seconds() {
			t.Errorf("an outage of %v ms is reported, want none that the latency of %v explains", gap.Length, c.latency)
		}
	}
	want := r.Counts.OK
	if c.deadline != "" {
		want = 0
	}
	if r.Counts.OK == 0 || r.Counts.Good != want {
		t.Errorf("%d of %d successful probes met the deadline, want %d", r.Counts.Good, r.Counts.OK, want)
	}
	return r
}

// explains reports whether an incident is the degraded period that the service causes.
func (c imperfectService) explains(i results.Incident) bool {
	if c.deadline != "" {
		return i.Kind == results.Degraded && i.Late == i.Probes
	}
	return i.Kind == results.Degraded && i.Failed > 0 && strings.Contains(i.Error, c.mentions)
}

// wantReported checks that a watch has recorded and printed the service's degraded period and its error.
func (c imperfectService) wantReported(t *testing.T, r *watchRecord, out string) {
	t.Helper()
	printed := func(i results.Incident) bool {
		return c.explains(i) && strings.Contains(out, prober.Notice{Incident: i}.String())
	}
	if c.degraded && !slices.ContainsFunc(r.Facts.Incidents, printed) {
		t.Errorf("incidents %+v, want a degraded period with a live line", r.Facts.Incidents)
	}
	listed := func(err string) bool { // in the summary, which has no times of day
		return strings.Contains(err, c.mentions) && strings.Contains(unwrapped(liveLine.ReplaceAllString(out, "")), err)
	}
	if c.mentions != "" && !slices.ContainsFunc(slices.Collect(maps.Keys(r.Facts.Errors)), listed) {
		t.Errorf("errors %v, want one with %q that the summary lists", r.Facts.Errors, c.mentions)
	}
}

// TestShortWatchIsValid checks that --for ends a watch, and that too few probes for a p99 do not make it
// invalid.
func TestShortWatchIsValid(t *testing.T) {
	t.Parallel()
	dir := filepath.Join(t.TempDir(), "run")
	out, errs, code := nines(t, "watch", "--exec", "true", "--rate", "2", "--for", "1s", "--out", dir)
	clitest.WantCompleted(t, dir, code, out+errs)
	if r := readWatch(t, dir); r.Facts.Duration < 900*time.Millisecond || r.Counts.Due == 0 {
		t.Errorf("%d probes in %v, want at least one in about a second or more", r.Counts.Due, r.Facts.Duration)
	}
}
