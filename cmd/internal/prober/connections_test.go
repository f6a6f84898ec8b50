package prober

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"
	"time"

	"nines/adapters/existing/reconnect"
	"nines/bench"
	"nines/internal/testenv"
	"nines/results/measure/outage"
	"nines/testbed/support/golden"
)

// A gateway is a scenario with one node, to which clients keep one connection.
type gateway struct {
	*scenario
	silent   outage.Outage // connections that exist in this period never respond again
	demoted  outage.Outage // connections that exist in this period refuse writes for good
	refusing outage.Outage // new connections fail with refusal
	refusal  error

	mu             sync.Mutex
	current        *connection
	open, mostOpen int
}

type connection struct {
	*gateway
	opened time.Duration // 0 until it has connected
}

func (c *connection) affected(period outage.Outage) bool {
	return period.To > 0 && c.opened < period.To && time.Since(c.base) >= period.From
}

func (c *connection) Do(ctx context.Context, op *bench.Op) (bench.Reply, error) {
	c.mu.Lock()
	if now := time.Since(c.base); c.opened == 0 && !contains(c.refusing, now) {
		c.opened = now + 1
	}
	connected, silent, demoted := c.opened != 0, c.affected(c.silent), c.affected(c.demoted)
	c.mu.Unlock()
	switch {
	case !connected:
		time.Sleep(ms)
		return bench.Reply{}, c.refusal
	case silent:
		<-ctx.Done()
		return bench.Reply{}, ctx.Err()
	case demoted && op.Kind != bench.Read:
		return bench.Reply{}, reconnect.Mark(errors.New("READONLY"), reconnect.ErrReadOnly)
	}
	return session{c.scenario, "n1"}.Do(ctx, op)
}

func (*connection) Close() error { return nil }

func (g *gateway) Dial(context.Context, string, uint64) (bench.Client, error) {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.current, nil
}

func (g *gateway) NewConn(context.Context, string) (reconnect.Conn, error) {
	g.count(1)
	return &spare{&connection{gateway: g}}, nil
}

func (g *gateway) count(opened int) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.open += opened
	g.mostOpen = max(g.mostOpen, g.open)
}

type spare struct{ conn *connection }

func (s *spare) Probe(ctx context.Context) error {
	_, err := s.conn.Do(ctx, &bench.Op{Kind: bench.Write})
	return err
}

func (s *spare) Swap() {
	g := s.conn.gateway
	g.mu.Lock()
	defer g.mu.Unlock()
	g.current, s.conn = s.conn, g.current
}

func (s *spare) Close() { s.conn.count(-1) }

// run watches the gateway for 30 s, and checks that the analysis agrees and that connections are bounded.
func (g *gateway) run(t *testing.T) *recording {
	t.Helper()
	if g.scenario == nil {
		g.scenario = new(scenario)
	}
	g.nodes, g.length, g.current = 1, 30*time.Second, &connection{gateway: g}
	adjust := g.adjust
	g.adjust = func(c *Config) {
		if c.Cluster = g; adjust != nil {
			adjust(c)
		}
	}
	r := g.scenario.run(t)
	if sum := r.analyze(g.scenario); !slices.Equal(measured(r.analyzed(&sum)), measured(r.Outages)) {
		t.Errorf("live %q, analysis %q", measured(r.Outages), measured(r.analyzed(&sum)))
	}
	if g.open != 0 || g.mostOpen > 8 {
		t.Errorf("%d new connections were open at once, and %d at the end; want at most 8 and 0", g.mostOpen, g.open)
	}
	return r
}

func TestConnections(t *testing.T) {
	messages := golden.Open(t)
	refused := errors.New("connection refused")
	for name, c := range map[string]struct {
		*gateway
		want []string // how the values of each line begin
	}{
		"healthy": {&gateway{}, nil},
		"half-open": {&gateway{silent: between(10000, 12000)}, []string{
			"begin [reads and writes]", "down [reads and writes] 2.0", "established-connections-down [n1] 12.0",
		}},
		"only the old connection is silent": {&gateway{silent: between(10000, 10001)}, []string{"established-connections-down [n1] 10."}},
		"demoted": {&gateway{demoted: between(10000, 11200)}, []string{
			"begin [writes] READONLY", "down [writes] 1.2", "established-connections-down [n1] 11.2",
		}},
		"read-only for long": {&gateway{demoted: between(10000, 15000)}, []string{
			"begin [writes] READONLY", "down [writes] 5.", "established-connections-down [n1] 15.",
		}},
		"refusing": {&gateway{refusing: between(10000, 14000), refusal: refused}, []string{
			"begin new-connections-down [] connection refused", "down [new connections] 4.0",
		}},
		"refusing, while the pool needs another connection": {&gateway{
			refusing: between(10000, 12000), refusal: refused, scenario: &scenario{failures: []failure{{Outage: between(10300, 10320)}}},
		}, []string{"begin new-connections-down []", "down [new connections] 2.0"}},
		"draining": {&gateway{refusing: between(10000, 25000), refusal: refused}, []string{
			"begin new-connections-down []", "disconnected [n1]", "begin [reads and writes]", "down [new connections] 15.1",
		}},
		"shutting down": {&gateway{refusing: between(10000, 25000), refusal: reconnect.Mark(errors.New("shutting down"), reconnect.ErrShuttingDown)}, []string{
			"disconnected [n1]", "begin new-connections-down []", "begin [reads and writes] shutting down", "down [new connections] 1",
		}},
		"frozen": {&gateway{scenario: &scenario{failures: []failure{{Outage: between(10000, 15000), hangs: true}}}}, []string{
			"begin [reads and writes]", "down [reads and writes] 5.00 s ± 10 ms",
		}},
		"slow": {&gateway{scenario: &scenario{slow: between(10000, 20000), latency: 1500 * ms}}, []string{
			"begin [reads and writes]", "down [reads and writes] 1.50 s",
		}},
		"a third fails": {&gateway{scenario: &scenario{flaky: between(0, 20000)}}, []string{"begin degraded", "degraded"}},
	} {
		t.Run(name, func(t *testing.T) {
			c.run(t).want(t, messages, name, c.want...)
		})
	}
}

// TestConnectionErrorBound: the true length of an outage is within the reported error, although new
// connections are rarer than probes.
func TestConnectionErrorBound(t *testing.T) {
	seed := testenv.FirstSeed() + 3
	random := rand.New(rand.NewPCG(seed, 4))
	for i := range testenv.Seeds(3, 30) {
		from := 8*time.Second + time.Duration(random.Int64N(int64(time.Second)))
		fault := outage.Outage{From: from, To: from + time.Second + time.Duration(random.Int64N(int64(3*time.Second)))}
		g := &gateway{refusal: fmt.Errorf("too many clients: %w", bench.ErrRejected)}
		*[]*outage.Outage{&g.silent, &g.demoted, &g.refusing}[i%3] = fault
		if r := g.run(t); len(r.Outages) != 1 || (r.Outages[0].Length()-fault.Length()).Abs() > r.Outages[0].ErrorBound() {
			t.Errorf("seed %d, fault %d of %v: reported as\n%s", seed, i%3, fault.Length(), r.text())
		}
	}
}
