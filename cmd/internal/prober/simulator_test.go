package prober

import (
	"context"
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"nines/adapters/existing/reconnect"
	"nines/analysis"
	"nines/bench"
	"nines/results"
	"nines/results/measure/outage"
	"nines/results/measure/shard"
)

// A shape is what a simulated service does with the requests that arrive during an incident.
type shape string

const (
	refuse   shape = "refuse"   // they fail at once
	hang     shape = "hang"     // they are served when it ends
	freeze   shape = "freeze"   // as hang, and the requests in flight stop too
	silence  shape = "silence"  // they are lost, and so is every later request on the same connections
	slowdown shape = "slowdown" // they take longer, so the responses pause once
)

// An incident is a period in which a simulated service misbehaves. It is the truth that the tests know.
type incident struct {
	outage.Outage
	shape shape
	node  string     // empty for all nodes
	kind  bench.Kind // 0 for reads and writes
	shard string     // empty for all shards

	// From the end of an outage, or from the start of a slowdown, requests take extra longer for a while.
	// With a backlog, that falls to 0 over the time.
	extra, slowFor time.Duration
	backlog        bool
	logins         time.Duration // in a slowdown, the further round trips of a request that must open a connection
}

func (i *incident) affects(node string, kind bench.Kind) bool {
	return (i.node == "" || i.node == node) && (i.kind == 0 || i.kind == kind)
}

// delay returns the extra latency of a request that is served at a time, and that arrived at another.
func (i *incident) delay(arrived, served time.Duration) time.Duration {
	from := i.To
	if i.shape == slowdown {
		from = i.From
	}
	switch {
	case served < from || served >= from+i.slowFor:
		return 0
	case !i.backlog:
		return i.extra
	case arrived < from: // the queue is served in order
		return time.Duration(float64(i.extra) * float64(arrived-i.From) / float64(i.Length()))
	}
	return time.Duration(float64(i.extra) * (1 - float64(served-from)/float64(i.slowFor)))
}

// A service is a simulated cluster behind connection pools of limited size, and the prober's own pauses.
type service struct {
	nodes, connections int
	readOnly           bool
	sharding
	rate     float64
	length   time.Duration
	killedAt time.Duration // if set, the results are those of a snapshot at that time

	latency, jitter time.Duration // a request takes latency, and a uniformly distributed part of jitter
	cacheHits       float64       // the fraction of the requests that take 3 ms
	spread          float64       // the standard deviation of the logarithm of the latency
	batch           time.Duration // responses wait for a multiple of this time
	stragglers      float64       // the fraction of the requests that take 2.5 s
	errors          float64       // the fraction of the requests that fail
	errorsHang      bool          // they never get a response
	errorsIn        outage.Outage
	held            func(arrived time.Duration, random *rand.Rand) (time.Duration, error) // if not nil, the further latency and the result
	load            float64                                                               // requests per second besides the probes
	incidents       []incident
	pauses          []outage.Outage // in which the prober neither sends requests nor reads responses

	base    time.Time
	seed    uint64
	mu      sync.Mutex
	pools   map[string]*pool
	limiter reconnect.Limiter
	served  []response // the successful responses over established connections
}

// A response is an entry of the service's own record.
type response struct {
	arrived, done time.Duration
	node          string
	kind          bench.Kind
}

func (s *service) Nodes() []string { return numbered("n", s.nodes) }
func (s *service) Close() error    { return nil }
func (s *service) MaxInFlight() int {
	return s.connections
}

func (s *service) Dial(_ context.Context, node string, _ uint64) (bench.Client, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.routed {
		return router{s}, nil
	}
	return s.pools[node], nil
}

func (s *service) NewConn(_ context.Context, node string) (reconnect.Conn, error) {
	return &sparePool{&pool{service: s, node: node, opened: time.Since(s.base)}}, nil
}

// A pool is the connections to one node.
type pool struct {
	*service
	node   string
	opened time.Duration
	idle   atomic.Int64 // open connections that are not in use

	lastArrival time.Duration
	burst       uint64 // how many requests arrived then
}

func (p *pool) Do(ctx context.Context, op *bench.Op) (bench.Reply, error) {
	limit := p.connections
	if !p.readOnly {
		limit /= 2
	}
	var lane any = p
	if p.layout != nil && p.layout.SeparatePools {
		lane = shard.OfProbe(op.Key)
	}
	release, err := p.limiter.Acquire(ctx, lane, op.Kind, limit)
	if err != nil {
		return bench.Reply{}, err
	}
	defer release()
	defer p.idle.Add(1)
	if p.idle.Add(-1) < 0 {
		p.idle.Add(1)
		p.logIn(ctx)
	}
	arrived := time.Since(p.base)
	if err := p.request(ctx, op.Kind, shard.Name(shard.OfProbe(op.Key))); err != nil {
		return bench.Reply{}, err
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.served = append(p.served, response{arrived, time.Since(p.base), p.node, op.Kind})
	return bench.Reply{}, nil
}

func (p *pool) logIn(ctx context.Context) {
	for _, i := range p.incidents {
		if i.logins > 0 && contains(i.Outage, time.Since(p.base)) {
			select {
			case <-time.After(i.logins * i.extra):
			case <-ctx.Done():
			}
		}
	}
}

func (p *pool) request(ctx context.Context, kind bench.Kind, shard string) error {
	now := time.Since(p.base)
	done, err := p.respond(now, kind, shard)
	for _, pause := range p.pauses {
		if contains(pause, done) {
			done = pause.To + (done-pause.From)/1e4
		}
	}
	select {
	case <-time.After(done - now):
		return err
	case <-ctx.Done():
		return ctx.Err()
	}
}

// random returns the source of a request's luck. It does not depend on the order of goroutines, and differs
// between the requests of a burst.
func (p *pool) random(arrived time.Duration) *rand.Rand {
	p.mu.Lock()
	defer p.mu.Unlock()
	if arrived != p.lastArrival {
		p.lastArrival = arrived
		p.burst = 0
	}
	p.burst++
	return rand.New(rand.NewPCG(p.seed+(p.burst-1)<<32, uint64(arrived+p.opened)*uint64(p.node[1])))
}

// respond returns when and how a request is answered.
func (p *pool) respond(arrived time.Duration, kind bench.Kind, shard string) (done time.Duration, err error) {
	random := p.random(arrived)
	latency := p.latency + time.Duration(random.Float64()*float64(p.jitter+p.latency/20))
	latency = time.Duration(float64(latency) * math.Exp(p.spread*random.NormFloat64()))
	switch draw := random.Float64(); {
	case draw < p.stragglers:
		latency = 2500 * ms
	case draw < p.stragglers+p.cacheHits:
		latency = 3 * ms
	case p.batch > 0:
		latency += p.batch - (arrived+latency)%p.batch
	}
	fails := contains(p.errorsIn, arrived) && random.Float64() < p.errors

	if p.held != nil {
		extra, err := p.held(arrived, random)
		if latency += extra; err != nil {
			return arrived + latency, err
		}
	}

	const never = time.Hour
	switch {
	case fails && p.errorsHang:
		return never, nil
	case fails:
		return arrived + latency, errors.New("status 502")
	}
	served := arrived
	for _, i := range p.incidents {
		switch during := contains(i.Outage, served); {
		case !i.affects(p.node, kind), i.shard != "" && i.shard != shard:
			continue
		case i.shape == silence && p.opened < i.To && arrived >= i.From:
			return never, nil
		case i.shape == refuse && during:
			return served + latency/100, errors.New("status 503")
		case i.shape == freeze && served < i.From && served+latency > i.From:
			latency += i.Length()
		case during && i.shape != slowdown:
			served = i.To
		}
		latency += i.delay(arrived, served)
	}
	return served + latency, nil
}

type sparePool struct{ *pool }

func (s *sparePool) Probe(ctx context.Context) error {
	if strings.Contains(s.refusing, s.node) && contains(between(5000, 12_000), time.Since(s.base)) {
		return errors.New("too many clients")
	}
	return s.request(ctx, bench.Read, s.newConnectionsRead)
}

func (s *sparePool) Close() {}

func (s *sparePool) Swap() {
	all := s.service
	all.mu.Lock()
	defer all.mu.Unlock()
	all.pools[s.node], s.pool = s.pool, all.pools[s.node]
}

// watch probes the service in virtual time, and analyzes the recording.
func (s *service) watch(t *testing.T, seed uint64) (*recording, analysis.Summary) {
	t.Helper()
	r := new(recording)
	s.seed, s.pools = seed, make(map[string]*pool)
	for _, node := range s.Nodes() {
		s.pools[node] = &pool{service: s, node: node}
	}
	synctest.Test(t, func(t *testing.T) {
		s.base = time.Now()
		dispatcher := &scenario{base: s.base, readOnly: s.readOnly, stalls: s.pauses}
		c := r.config(s, s.base, func(int) bench.Source { return &probes{scenario: dispatcher} })
		c.Rate, c.Writes, c.Latency, c.Sessions = s.rate, !s.readOnly, s.latency, new(atomic.Uint64)
		c.Load = s.otherLoad(dispatcher)
		p := New(s.followShards(t, c))
		s.sendEvents(p)
		defer s.kill(p, r)()
		ctx, cancel := context.WithTimeout(t.Context(), s.length)
		defer cancel()
		var err error
		if r.Result, err = p.Run(ctx); err != nil {
			t.Error(err)
		}
	})
	facts := results.Facts{
		Trial: "watch", System: "service", Host: results.Endpoints, Nodes: s.Nodes(), Deadline: 10 * time.Second, Abandon: 10 * time.Second,
		Guarantees: results.Guarantees{Reads: "none", Durability: "none"},
	}
	r.Result.Record(&facts)
	shard.Record(&facts, s.ShardMap())
	return r, analysis.Analyze(analysis.Input{Facts: facts, Samples: r.samples}, analysis.Options{})
}

func (s *service) String() string {
	return fmt.Sprintf("%d nodes, read-only %t, %g probes per second, %d connections, latency %v + %v, cache hits %g, spread %g, batch %v, stragglers %.3f, errors %.2f (hang %t) in %v, pauses %v, incidents %v",
		s.nodes, s.readOnly, s.rate, s.connections, s.latency, s.jitter, s.cacheHits, s.spread, s.batch, s.stragglers, s.errors, s.errorsHang, s.errorsIn, s.pauses, s.incidents)
}
