package main

import (
	"context"
	"errors"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"
	vegeta "github.com/tsenart/vegeta/v12/lib"

	"nines/adapters/existing/service"
	"nines/adapters/host"
	"nines/adapters/server/wire"
	"nines/adapters/server/wire/httpclient"
	"nines/bench"
)

// httpRate is the rate of the open loops over HTTP. Two CPUs sustain it with room to spare.
const httpRate = 2000

// httpClients are the two ways in which nines sends HTTP requests. They share the code of their connections.
var httpClients = []struct {
	name string
	open httpClient
}{
	{"nines run", applicationClient},
	{"nines watch", watchClient},
}

// httpClosedLoops compares the throughput of nines and vegeta on an [httpTarget].
func httpClosedLoops() comparison {
	sessions := []int{1, 64}
	c := comparison{
		metrics: rateMetrics(sessions, "HTTP requests"),
		theirs:  []candidate{{"vegeta", rates(sessions, closedOnNewTarget((*httpTarget).vegetaClosedLoop))}},
	}
	for _, client := range httpClients {
		c.ours = append(c.ours, candidate{client.name, rates(sessions, closedOnNewTarget(client.open.closedLoop))})
	}
	return c
}

// httpOpenLoops compares the send lag and CPU use of nines and vegeta at a fixed rate. The CPU use
// includes the server's. Each tool's own schedule defines the due times. A request counts as sent when
// the goroutine that performs it receives it.
func httpOpenLoops() comparison {
	c := comparison{
		metrics: lagMetrics("2,000 HTTP requests/s"),
		theirs:  []candidate{{"vegeta", measureLag(openOnNewTarget((*httpTarget).vegetaOpenLoop))}},
	}
	for _, client := range httpClients {
		c.ours = append(c.ours, candidate{client.name, measureLag(openOnNewTarget(client.open.openLoop))})
	}
	return c
}

// An httpTarget is a loopback server in this process that responds at once, and a keep-alive client for
// vegeta. All tools send it GET requests without a body.
type httpTarget struct {
	*httptest.Server
	served atomic.Int64
}

// fixedPath is the path of the tools that repeat one request. It is as long as those of [applicationClient].
const fixedPath = "/items/0000000000000001"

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

// An httpClient returns a target as a cluster of one node.
type httpClient func(*httpTarget) (bench.Cluster, error)

// applicationClient is the client of applications and system files. It fills in a template for each request.
func applicationClient(t *httpTarget) (bench.Cluster, error) {
	request := &wire.Request{Method: http.MethodGet, Path: "/items/{{.Key}}"}
	c, err := httpclient.New(wire.Config{Application: true, Read: request, Write: request})
	return application{c, host.Place{Name: "n1", Client: t.Listener.Addr().String()}}, err
}

// An application is a [bench.Cluster] with one instance.
type application struct {
	*httpclient.Client
	at host.Place
}

func (a application) Nodes() []string { return []string{a.at.Name} }

// Dial returns a client that opens a session for each request, as the balancer of an application does.
func (a application) Dial(context.Context, string, uint64) (bench.Client, error) {
	return bench.Func(func(ctx context.Context, op *bench.Op) (bench.Reply, error) {
		session, _ := a.Client.Dial(ctx, a.at, "", 0) // it opens no connection, and cannot fail
		return session.Do(ctx, op)
	}), nil
}

// watchClient is the client with which nines watch probes a URL.
func watchClient(t *httpTarget) (bench.Cluster, error) {
	h := &service.HTTP{URL: t.URL + fixedPath}
	c := new(service.Cluster)
	c.Add("n1", h)
	return c, h.Open()
}

func (open httpClient) closedLoop(t *httpTarget, sessions int, d time.Duration) (float64, error) {
	w, err := mixed()
	if err != nil {
		return 0, err
	}
	c, err := open(t)
	if err != nil {
		return 0, err
	}
	defer c.Close()
	return closedLoop(&cluster{Cluster: c}, w, sessions, d)
}

func (open httpClient) openLoop(t *httpTarget, d time.Duration, late *hdrhistogram.Histogram) error {
	c, err := open(t)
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
	for r := range a.Attack(vegeta.NewStaticTargeter(vegeta.Target{Method: http.MethodGet, URL: t.URL + fixedPath}), pace, d, "") {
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
