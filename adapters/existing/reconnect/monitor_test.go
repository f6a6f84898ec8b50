package reconnect

import (
	"context"
	"errors"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"nines/bench"
	"nines/internal/sleep"
	"nines/results"
)

// A balancer is a target with one node, whose responses depend on the time and on the connection.
type balancer struct {
	// respond gets 0 for the established connection, and otherwise the number of a new one.
	respond   func(ctx context.Context, at time.Duration, connection int) error
	base      time.Time
	incidents []results.Incident

	mu                     sync.Mutex
	current                int
	opened, open, mostOpen int
	requests               []time.Duration
}

func (*balancer) Nodes() []string { return []string{"n1"} }
func (*balancer) Close() error    { return nil }

func (b *balancer) Dial(context.Context, string, uint64) (bench.Client, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	return established{b, b.current}, nil
}

func (b *balancer) NewConn(context.Context, string) (Conn, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.opened++
	b.open++
	b.mostOpen = max(b.mostOpen, b.open)
	return &spare{b, b.opened}, nil
}

func (b *balancer) request(ctx context.Context, connection int) error {
	at := time.Since(b.base)
	b.mu.Lock()
	b.requests = append(b.requests, at)
	b.mu.Unlock()
	time.Sleep(time.Millisecond)
	return b.respond(ctx, at, connection)
}

type established struct {
	*balancer
	connection int
}

func (e established) Do(ctx context.Context, _ *bench.Op) (bench.Reply, error) {
	return bench.Reply{}, e.request(ctx, e.connection)
}

type spare established

func (s *spare) Probe(ctx context.Context) error { return s.request(ctx, s.connection) }

func (s *spare) Swap() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.current, s.connection = s.connection, s.current
}

func (s *spare) Close() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.open--
}

// watch probes the balancer for 30 s in virtual time.
func (b *balancer) watch(t *testing.T, period, spacing time.Duration) (probes int, failures map[string]int) {
	var tally Tally
	synctest.Test(t, func(t *testing.T) {
		const timeout = 10 * time.Second
		b.base = time.Now()
		m := Start(t.Context(), b, Config{Base: b.base, Period: period, Timeout: timeout, Spacing: spacing, Tally: &tally})
		var all sync.WaitGroup
		for ; time.Since(b.base) < 30*time.Second; time.Sleep(period) {
			all.Go(func() {
				ctx, cancel := context.WithTimeout(t.Context(), timeout)
				defer cancel()
				s, _ := m.Dial(ctx, "n1", 0)
				_, _ = s.Do(ctx, &bench.Op{Kind: bench.Read})
			})
		}
		m.Stop()
		b.incidents = m.Incidents(0)
		all.Wait()
	})
	return tally.Counts()
}

var errDropped = errors.New("dropped")

func hang(ctx context.Context) error {
	<-ctx.Done()
	return ctx.Err()
}

func takes(d time.Duration) func(context.Context) error {
	return func(ctx context.Context) error {
		sleep.For(ctx, d)
		return ctx.Err()
	}
}

func drop(context.Context) error { return errDropped }

func TestTally(t *testing.T) {
	everyThird := func(_ time.Duration, connection int) bool { return connection%3 == 1 }
	anOutage := func(at time.Duration, _ int) bool { return at > 10005*time.Millisecond && at < 22*time.Second }
	for name, c := range map[string]struct {
		affects func(at time.Duration, connection int) bool
		effect  func(context.Context) error
		reason  string // of about a third of the probes; "" if none fails
	}{
		"a dead backend":         {everyThird, drop, "dropped"},
		"a backend that hangs":   {everyThird, hang, noResponse},
		"a slow login":           {func(_ time.Duration, connection int) bool { return connection%20 == 1 }, takes(2500 * time.Millisecond), ""},
		"an outage with errors":  {anOutage, drop, ""},
		"an outage with silence": {anOutage, hang, ""},
	} {
		b := &balancer{respond: func(ctx context.Context, at time.Duration, connection int) error {
			if c.affects(at, connection) {
				return c.effect(ctx)
			}
			return nil
		}}
		probes, failures := b.watch(t, 10*time.Millisecond, 0)
		failed := failures[c.reason]
		if probes < 80 || c.reason == "" && len(failures) > 0 || c.reason != "" && (4*failed < probes || 5*failed > 2*probes) {
			t.Errorf("%s: %d probes, and the failures %v; want a third with %q, if that is not empty", name, probes, failures, c.reason)
		}
		if b.open != 0 || b.mostOpen > maxAttempts+2 {
			t.Errorf("%s: %d connections were open at once, and %d at the end", name, b.mostOpen, b.open)
		}
	}
}

// TestSpacing checks the monitor's requests while a node is healthy, while it is down, and while its old
// connections keep failing.
func TestSpacing(t *testing.T) {
	const period = 250 * time.Millisecond
	b := &balancer{respond: func(_ context.Context, at time.Duration, connection int) error {
		if at > 5*time.Second && (connection == 0 || at < 10*time.Second) {
			return errDropped
		}
		return nil
	}}
	b.watch(t, period, 4*period)
	slices.Sort(b.requests)
	if len(b.requests) < 145 || b.current == 0 {
		t.Errorf("%d requests, over connection %d in the end; want about 150, and a replaced connection", len(b.requests), b.current)
	}
	for i := 5; i < len(b.requests); i++ {
		if at := b.requests[i]; at-b.requests[i-5] < time.Second || at-b.requests[i-1] < period/2 {
			t.Fatalf("requests at %v, want at most 5 in a second, and no burst", b.requests[i-5:i+1])
		}
	}
}

// TestFreezeIsNotReconnecting has the oldest of the waiting logins succeed first, as a listen queue does.
func TestFreezeIsNotReconnecting(t *testing.T) {
	const thaw = 4 * time.Second
	b := &balancer{respond: func(ctx context.Context, at time.Duration, connection int) error {
		if connection == 0 {
			return hang(ctx)
		}
		return takes(thaw - at + at/1000)(ctx)
	}}
	b.watch(t, 10*time.Millisecond, 0)
	i := slices.IndexFunc(b.incidents, func(i results.Incident) bool { return i.Kind == results.Reconnecting })
	if i < 0 || b.incidents[i].From < thaw-3*hurriedInterval {
		t.Errorf("incidents %+v, want a reconnection that begins shortly before %v", b.incidents, thaw)
	}
}
