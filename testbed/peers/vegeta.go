package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"
	vegeta "github.com/tsenart/vegeta/v12/lib"

	"nines/adapters/existing/service"
	"nines/bench"
)

// httpRate is the rate of the open loops over HTTP. Two CPUs sustain it with room to spare.
const httpRate = 2000

// httpClosedLoops compares the throughput of nines and vegeta on the same [httpTarget].
func httpClosedLoops() comparison {
	sessions := []int{1, 64}
	return comparison{
		metrics: rateMetrics(sessions, "HTTP requests"),
		ours: []candidate{
			{"nines, vegeta's client", rates(sessions, closedOnNewTarget((*httpTarget).ninesClosedLoop))},
			{"nines, default client", rates(sessions, closedOnNewTarget((*httpTarget).ownClosedLoop))},
		},
		theirs: []candidate{{"vegeta", rates(sessions, closedOnNewTarget((*httpTarget).vegetaClosedLoop))}},
	}
}

// httpOpenLoops compares the send lag and CPU use of nines and vegeta at a fixed rate. The CPU use
// includes the server's. Each tool's own schedule defines the due times. A request counts as sent when
// the goroutine that performs it receives it.
func httpOpenLoops() comparison {
	return comparison{
		metrics: lagMetrics("2,000 HTTP requests/s"),
		ours: []candidate{
			{"nines, vegeta's client", measureLag(openOnNewTarget((*httpTarget).ninesOpenLoop))},
			{"nines, default client", measureLag(openOnNewTarget((*httpTarget).ownOpenLoop))},
		},
		theirs: []candidate{{"vegeta", measureLag(openOnNewTarget((*httpTarget).vegetaOpenLoop))}},
	}
}

// An httpTarget is a loopback server in this process that responds at once, and a keep-alive client for
// it. Both tools send the same GET request through that client, which compares only their load generators.
// No command of nines uses such a client, so nines is also measured with its own.
type httpTarget struct {
	*httptest.Server
	served atomic.Int64
}

func newHTTPTarget() *httpTarget {
	t := new(httpTarget)
	t.Server = httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { t.served.Add(1) }))
	t.Client().Transport.(*http.Transport).MaxIdleConnsPerHost = vegeta.DefaultConnections
	return t
}

func closedOnNewTarget(loop func(*httpTarget, int, time.Duration) (float64, error)) func(int, time.Duration) (float64, error) {
	return func(sessions int, d time.Duration) (float64, error) {
		t := newHTTPTarget()
		defer t.Close()
		return loop(t, sessions, d)
	}
}

func openOnNewTarget(loop func(*httpTarget, time.Duration, *hdrhistogram.Histogram) error) func(time.Duration, *hdrhistogram.Histogram) error {
	return func(d time.Duration, late *hdrhistogram.Histogram) error {
		t := newHTTPTarget()
		defer t.Close()
		return loop(t, d, late)
	}
}

// get sends one HTTP GET request to the server, whatever the operation.
func (t *httpTarget) get(ctx context.Context, _ *bench.Op) (bench.Reply, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, t.URL, nil)
	if err != nil {
		return bench.Reply{}, err
	}
	response, err := t.Client().Do(request)
	if err != nil {
		return bench.Reply{}, err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return bench.Reply{}, fmt.Errorf("status %s", response.Status)
	}
	_, err = io.Copy(io.Discard, response.Body)
	return bench.Reply{}, err
}

func (t *httpTarget) ninesClosedLoop(sessions int, d time.Duration) (float64, error) {
	w, err := mixed()
	if err != nil {
		return 0, err
	}
	return closedLoop(&cluster{Cluster: bench.Func(t.get)}, w, sessions, d)
}

func (t *httpTarget) ninesOpenLoop(d time.Duration, late *hdrhistogram.Histogram) error {
	return openLoopOn(bench.Func(t.get), httpRate, d, late)
}

// ownClient returns the server as nines watch sees a URL.
func (t *httpTarget) ownClient() (*service.Cluster, error) {
	h := &service.HTTP{URL: t.URL}
	c := new(service.Cluster)
	c.Add("n1", h)
	return c, h.Open()
}

func (t *httpTarget) ownClosedLoop(sessions int, d time.Duration) (float64, error) {
	w, err := mixed()
	if err != nil {
		return 0, err
	}
	c, err := t.ownClient()
	if err != nil {
		return 0, err
	}
	defer c.Close()
	return closedLoop(&cluster{Cluster: c}, w, sessions, d)
}

func (t *httpTarget) ownOpenLoop(d time.Duration, late *hdrhistogram.Histogram) error {
	c, err := t.ownClient()
	if err != nil {
		return err
	}
	defer c.Close()
	return openLoopOn(c, httpRate, d, late)
}

// vegetaClosedLoop measures vegeta's closed loop, which it runs when no rate is set.
func (t *httpTarget) vegetaClosedLoop(workers int, d time.Duration) (float64, error) {
	n, response, began := 0, histogram(), time.Now()
	err := t.attack(vegeta.Rate{}, d, func(r *vegeta.Result) error {
		n++
		return response.RecordValue(int64(r.Latency))
	}, vegeta.Workers(uint64(workers)), vegeta.MaxWorkers(uint64(workers)))
	return float64(n) / time.Since(began).Seconds(), err
}

func (t *httpTarget) vegetaOpenLoop(d time.Duration, late *hdrhistogram.Histogram) error {
	const interval = time.Second / httpRate
	pace := &startedPacer{Pacer: vegeta.Rate{Freq: httpRate, Per: time.Second}}
	return t.attack(pace, d, func(r *vegeta.Result) error {
		due := time.Duration(r.Seq+1) * interval // the first request is due one interval after the start
		if due < warmup {
			return nil
		}
		return late.RecordValue(int64(max(0, r.Timestamp.Sub(pace.began)-due)))
	})
}

// attack runs a vegeta load test for d, and calls take with the result of each request.
func (t *httpTarget) attack(pace vegeta.Pacer, d time.Duration, take func(*vegeta.Result) error, opts ...func(*vegeta.Attacker)) error {
	a := vegeta.NewAttacker(append(opts, vegeta.Client(t.Client()))...)
	var failed error
	for r := range a.Attack(vegeta.NewStaticTargeter(vegeta.Target{Method: http.MethodGet, URL: t.URL}), pace, d, "") {
		if failed == nil && r.Error != "" {
			failed = errors.New(r.Error)
		}
		if failed == nil {
			failed = take(r)
		}
	}
	return failed
}

// A startedPacer is a vegeta pacer that records when the load test started.
type startedPacer struct {
	vegeta.Pacer
	began time.Time
}

func (p *startedPacer) Pace(elapsed time.Duration, hits uint64) (time.Duration, bool) {
	if hits == 0 {
		p.began = time.Now().Add(-elapsed)
	}
	return p.Pacer.Pace(elapsed, hits)
}
