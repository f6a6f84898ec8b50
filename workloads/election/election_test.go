package election

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"go.uber.org/goleak"

	"nines/bench"
	"nines/internal/sleep"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

const (
	lease   = 9 * time.Second
	renewal = lease / 3
)

// A fakeServer keeps a queue of leases. It gets each request over the candidate's connection, so faults apply.
type fakeServer struct {
	bench.Cluster
	refusal error // of every campaign

	mu       sync.Mutex
	queue    []uint64 // tokens
	expiries map[uint64]time.Time
	revision uint64
}

func (*fakeServer) Nodes() []string { return []string{"n1"} }

// handle performs a request for a token, and returns the response. It is 0 unless the token holds the lock.
func (s *fakeServer) handle(request string, token uint64) uint64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.queue = slices.DeleteFunc(s.queue, func(t uint64) bool { return !time.Now().Before(s.expiries[t]) })
	s.revision++
	switch alive := slices.Contains(s.queue, token); {
	case request == "join":
		s.queue = append(s.queue, s.revision)
		s.expiries[s.revision] = time.Now().Add(lease)
		return s.revision
	case request == "revoke":
		s.expiries[token] = time.Now()
	case request == "renew" && alive:
		s.expiries[token] = time.Now().Add(lease)
		return s.revision
	case alive && s.queue[0] == token:
		return s.revision
	}
	return 0
}

func (s *fakeServer) serve(c net.Conn) {
	defer c.Close()
	for lines := bufio.NewScanner(c); lines.Scan(); {
		var request string
		var token uint64
		fmt.Sscan(lines.Text(), &request, &token)
		fmt.Fprintln(c, s.handle(request, token))
	}
}

func (s *fakeServer) NewCandidate(set Settings) (Candidate, error) {
	return &fakeCandidate{server: s, set: set, lost: make(chan struct{})}, nil
}

// A fakeCandidate gives up its lease when it has not been renewed in time, as etcd's client does.
type fakeCandidate struct {
	server   *fakeServer
	set      Settings
	token    uint64
	lost     chan struct{}
	renewals sync.WaitGroup
	stop     context.CancelFunc
}

func (c *fakeCandidate) send(ctx context.Context, request string) (response uint64, err error) {
	conn, err := c.set.Dial(time.Second, func(context.Context) (net.Conn, error) {
		near, far := net.Pipe()
		go c.server.serve(far)
		return near, nil
	})
	if err != nil {
		return 0, err
	}
	defer conn.Close()
	defer context.AfterFunc(ctx, func() { conn.Close() })()
	fmt.Fprintln(conn, request, c.token)
	line, err := bufio.NewReader(conn).ReadString('\n')
	fmt.Sscan(line, &response)
	return response, err
}

func (c *fakeCandidate) Campaign(ctx context.Context) (_ uint64, err error) {
	ctx, c.stop = context.WithCancel(ctx)
	if c.server.refusal != nil {
		return 0, c.server.refusal
	}
	if c.token, err = c.send(ctx, "join"); err != nil {
		return 0, err
	}
	c.renewals.Go(func() { c.renew(ctx) })
	for c.State() == Held {
		if first, _ := c.send(ctx, "check"); first != 0 {
			return c.token, nil
		}
		time.Sleep(10 * time.Millisecond)
	}
	return 0, errors.New("the lease was lost")
}

func (c *fakeCandidate) renew(ctx context.Context) {
	lose := sync.OnceFunc(func() { close(c.lost) })
	defer lose()
	expiry := time.AfterFunc(lease, lose)
	defer expiry.Stop()
	for sleep.For(ctx, renewal) {
		if alive, err := c.send(ctx, "renew"); alive != 0 {
			expiry.Reset(lease)
		} else if err == nil {
			return
		}
	}
}

func (c *fakeCandidate) State() State {
	select {
	case <-c.lost:
		return Lost
	default:
		return Held
	}
}

func (c *fakeCandidate) Changed() <-chan struct{} { return c.lost }

func (c *fakeCandidate) Write(ctx context.Context, _ *bench.Op) (Written, error) {
	revision, err := c.send(ctx, "write")
	if err == nil && revision == 0 {
		err = bench.ErrFenced
	}
	return Written{Revision: revision, Node: "n1"}, err
}

func (c *fakeCandidate) Close() {
	c.stop()
	_, _ = c.send(context.Background(), "revoke") // it fails after a crash
	c.renewals.Wait()
}

type writes struct{ last uint64 }

func (w *writes) Next(op *bench.Op) bool {
	w.last++
	*op = bench.Op{Kind: bench.Write, Arg: w.last}
	return true
}

type samples []bench.Sample

func (s *samples) Record(batch []bench.Sample) error {
	*s = append(*s, batch...)
	return nil
}

// An outcome is what the contenders recorded, and when the main load had no success.
type outcome struct {
	beliefs  []bench.Belief
	fenced   int
	downtime time.Duration
}

// impair injects a fault into the holder at 1 s, and heals it after some time. The holder last renewed its lease at 0 s.
func impair(t *testing.T, inject func(*Contenders, string) func(), length time.Duration) (o outcome) {
	c := New(Config{Lease: lease, Timeout: time.Second, Writes: new(writes)})
	base := time.Now()
	if err := c.Start(t.Context(), &fakeServer{expiries: map[uint64]time.Time{}}, new(atomic.Uint64), time.Second); err != nil {
		t.Fatal(err)
	}
	var history samples
	c.Recorder(base, &history)
	time.AfterFunc(time.Until(base.Add(time.Second)), func() { time.AfterFunc(length, inject(c, c.Holder())) })

	const period = 100 * time.Millisecond
	var load sync.WaitGroup
	var failures atomic.Int64
	source := c.Guard(new(writes))
	for time.Sleep(period / 3); time.Since(base) < 30*time.Second; time.Sleep(period) {
		var op bench.Op
		source.Next(&op)
		load.Go(func() {
			session, _ := c.Dial(t.Context(), "n1", 0)
			ctx, cancel := context.WithTimeout(t.Context(), period)
			defer cancel()
			sent := time.Now()
			if reply, err := session.Do(ctx, &op); err != nil || reply.Value == 0 || time.Since(sent) > period {
				failures.Add(1)
			}
		})
	}
	load.Wait()
	if err := c.Stop(); err != nil {
		t.Fatal(err)
	}
	for _, s := range history {
		if s.Reason() == bench.ReasonFenced {
			o.fenced++
		}
	}
	o.beliefs = bench.Beliefs(history)
	o.downtime = time.Duration(failures.Load()) * period
	return o
}

// pauseAndIsolate heals the isolation 5 s after the pause.
func pauseAndIsolate(c *Contenders, name string) func() {
	resume, reconnect := c.Pause(name), c.Isolate(name)
	return func() {
		resume()
		time.AfterFunc(5*time.Second, reconnect)
	}
}

func TestFaultsOfTheHolder(t *testing.T) {
	const s = time.Second
	for name, c := range map[string]struct {
		inject   func(*Contenders, string) func()
		length   time.Duration
		believes time.Duration // until when the first holder believes
		replaced bool          // when its lease expires
		fenced   int
		downtime time.Duration
	}{
		"crash":                    {inject: (*Contenders).Crash, length: 20 * s, believes: s, replaced: true, downtime: 8 * s},
		"quick restart":            {inject: (*Contenders).Crash, length: s, believes: s, replaced: true, downtime: 8 * s},
		"long pause":               {inject: (*Contenders).Pause, length: 14 * s, believes: 15 * s, replaced: true, fenced: 1, downtime: 8 * s},
		"short pause":              {inject: (*Contenders).Pause, length: 4 * s, believes: 30 * s, downtime: 4 * s},
		"isolated when it resumes": {inject: pauseAndIsolate, length: 14 * s, believes: 15 * s, replaced: true, downtime: 8 * s},
		"long isolation":           {inject: (*Contenders).Isolate, length: 20 * s, believes: lease, replaced: true, downtime: 8 * s},
		"short isolation":          {inject: (*Contenders).Isolate, length: 4 * s, believes: 30 * s, downtime: 4 * s},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				near := func(got, want time.Duration) bool { return (got - want).Abs() <= 200*time.Millisecond }
				o := impair(t, c.inject, c.length)
				if !near(o.beliefs[0].To, c.believes) {
					t.Errorf("the first holder believed until %v, want %v", o.beliefs[0].To, c.believes)
				}
				if replaced := len(o.beliefs) == 2 && near(o.beliefs[1].From, lease); replaced != c.replaced || !replaced && len(o.beliefs) > 1 {
					t.Errorf("beliefs %+v, want a successor at %v: %v", o.beliefs, lease, c.replaced)
				}
				if o.fenced != c.fenced || !near(o.downtime, c.downtime) {
					t.Errorf("%d writes fenced and %v of downtime, want %d and %v", o.fenced, o.downtime, c.fenced, c.downtime)
				}
			})
		})
	}
}

func TestStartFails(t *testing.T) {
	for _, c := range []struct {
		refusal error
		after   time.Duration
	}{{fmt.Errorf("another lease: %w", bench.ErrFatal), 10 * time.Millisecond}, {errors.New("no leader"), time.Minute}} {
		synctest.Test(t, func(t *testing.T) {
			contenders, began := New(Config{Lease: lease}), time.Now()
			err := contenders.Start(t.Context(), &fakeServer{refusal: c.refusal, expiries: map[uint64]time.Time{}}, new(atomic.Uint64), time.Minute)
			if !errors.Is(err, c.refusal) || time.Since(began) > c.after {
				t.Errorf("got %v after %v, want %v within %v", err, time.Since(began), c.refusal, c.after)
			}
			if err := contenders.Stop(); err != nil {
				t.Error(err)
			}
		})
	}
}

// Data that was sent during an isolation arrives afterwards, and so does the end of the connection.
func TestIsolationHoldsBackAConnection(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithCancel(t.Context())
		n := &network{ctx: ctx, process: newProcess()}
		defer n.wait()
		defer cancel()
		near, server := net.Pipe()
		client, err := n.dial(time.Second, func(context.Context) (net.Conn, error) { return near, nil })
		if err != nil {
			t.Fatal(err)
		}
		began := time.Now()
		time.AfterFunc(time.Minute, n.process.inject(func(s *processState) { s.isolations++ }, func(s *processState) { s.isolations-- }))
		fmt.Fprint(client, "late")
		client.Close()
		if got, _ := bufio.NewReader(server).ReadString('\n'); got != "late" || time.Since(began) != time.Minute {
			t.Errorf("the server got %q after %v, want it after a minute", got, time.Since(began))
		}
	})
}
