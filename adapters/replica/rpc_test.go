package replica

import (
	"context"
	"errors"
	"log/slog"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"nines/adapters/link"
	"nines/bench"
	"nines/chaos"
)

// An echo is a request, and also its response.
type echo struct {
	id           int
	work         time.Duration // of the handler
	responseSize int
	entries      bool
}

func (e echo) Appends() bool { return e.entries }

// A pair is the nodes a and b on real links. Both echo requests.
type pair struct {
	t      *testing.T
	fabric *link.Fabric
	timing Timing

	mu      sync.Mutex
	nodes   map[string]*Node
	ports   map[string]*link.Endpoint
	handled map[int]int // how often, by the ID of the request
}

const oneWay = 5 * time.Millisecond

func newPair(t *testing.T, cfg link.Config, timing Timing) *pair {
	cfg.Nodes = []string{"a", "b"}
	fabric, err := link.New(cfg)
	if err != nil {
		t.Fatal(err)
	}
	p := &pair{t: t, fabric: fabric, timing: timing, nodes: map[string]*Node{}, ports: map[string]*link.Endpoint{}, handled: map[int]int{}}
	p.start("a")
	p.start("b")
	t.Cleanup(func() {
		p.stop("a")
		p.stop("b")
		fabric.Close()
	})
	return p
}

// inPair runs a test in virtual time, on links with the given delay in each direction.
func inPair(t *testing.T, delay time.Duration, test func(*testing.T, *pair)) {
	synctest.Test(t, func(t *testing.T) {
		p := newPair(t, link.Config{}, timing)
		p.hurt("a", "b", chaos.LinkFault{Delay: delay})
		p.hurt("b", "a", chaos.LinkFault{Delay: delay})
		time.Sleep(time.Second)
		test(t, p)
	})
}

func (p *pair) start(name string) {
	port, err := p.fabric.Attach(name)
	if err != nil {
		p.t.Fatal(err)
	}
	n := NewNode(Env{ID: name, Link: port, Timing: p.timing, Events: func(bench.Event) {}, Log: slog.New(slog.DiscardHandler)})
	n.HandleRequests(p.handle)
	p.mu.Lock()
	defer p.mu.Unlock()
	p.nodes[name], p.ports[name] = n, port
}

func (p *pair) handle(ctx context.Context, _ string, request any) (any, int) {
	e := request.(echo)
	p.mu.Lock()
	p.handled[e.id]++
	p.mu.Unlock()
	select {
	case <-time.After(e.work):
	case <-ctx.Done():
	}
	return echo{id: e.id}, e.responseSize
}

func (p *pair) stop(name string) {
	p.ports[name].Detach()
	p.node(name).Close()
}

func (p *pair) restart(name string) {
	p.stop(name)
	p.start(name)
}

func (p *pair) node(name string) *Node {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.nodes[name]
}

func (p *pair) timesHandled(id int) int {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.handled[id]
}

func (p *pair) hurt(from, to string, fault chaos.LinkFault) (heal func()) {
	undo, err := p.fabric.HurtLink(from, to, fault)
	if err != nil {
		p.t.Fatal(err)
	}
	return func() { undo() }
}

// request sends a request, checks its response, and returns its duration.
func (p *pair) request(from, to string, e echo, size int) (time.Duration, error) {
	began := time.Now()
	response, err := p.node(from).Request(context.Background(), to, e, size)
	if err == nil && response.(echo).id != e.id {
		p.t.Errorf("request %d got the response to %d", e.id, response.(echo).id)
	}
	return time.Since(began), err
}

func TestRequestCostsTwoMessagesOfTheGivenSizes(t *testing.T) {
	for _, delay := range []time.Duration{0, oneWay} {
		inPair(t, delay, func(t *testing.T, p *pair) {
			took, err := p.request("a", "b", echo{responseSize: 30}, 100)
			time.Sleep(time.Minute)
			if messages, bytes := p.fabric.Cost(); err != nil || took != 2*delay || messages != 2 || bytes != 130 {
				t.Errorf("delay %v: took %v, with %d messages of %d bytes, and error %v", delay, took, messages, bytes, err)
			}
		})
	}
}

func TestLossIsRepairedAfterAHeartbeatInterval(t *testing.T) {
	const small, large = 100, 100_000
	for name, c := range map[string]struct {
		from, to                  string
		requestSize, responseSize int
		roundTrips                time.Duration
		bytes                     uint64
	}{
		"request":        {"a", "b", small, small, 1, 3 * small},
		"response":       {"b", "a", small, small, 1, 4 * small},
		"large request":  {"a", "b", large, small, 2, 2*large + 2*ControlSize + small},
		"large response": {"b", "a", small, large, 2, 2*large + ControlSize + 3*small},
	} {
		t.Run(name, func(t *testing.T) {
			inPair(t, oneWay, func(t *testing.T, p *pair) {
				time.AfterFunc(timing.Heartbeat/2, p.hurt(c.from, c.to, chaos.LinkFault{Cut: true}))
				took, err := p.request("a", "b", echo{responseSize: c.responseSize}, c.requestSize)
				if want := timing.Heartbeat + c.roundTrips*2*oneWay; err != nil || took != want {
					t.Errorf("took %v with error %v, want %v", took, err, want)
				}
				if _, bytes := p.fabric.Cost(); bytes != c.bytes || p.timesHandled(0) != 1 {
					t.Errorf("sent %d bytes, want %d, and handled the request %d times", bytes, c.bytes, p.timesHandled(0))
				}
			})
		})
	}
}

// Several reminders are then in flight at once, and each gets a reply.
func TestLargeMessageIsSentAgainOnceOnALongLink(t *testing.T) {
	const large = 1 << 20
	for _, c := range []struct {
		from, to                  string
		requestSize, responseSize int
	}{{"a", "b", large, 1}, {"b", "a", 1, large}} {
		delay := 4 * timing.Heartbeat
		inPair(t, delay, func(t *testing.T, p *pair) {
			time.AfterFunc(delay+timing.Heartbeat/2, p.hurt(c.from, c.to, chaos.LinkFault{Cut: true}))
			_, err := p.request("a", "b", echo{responseSize: c.responseSize}, c.requestSize)
			time.Sleep(time.Minute)
			if _, bytes := p.fabric.Cost(); err != nil || bytes/large != 2 {
				t.Errorf("%+v: sent %d bytes, with error %v", c, bytes, err)
			}
		})
	}
}

func TestLongLinkNeedsNoRemindersOnceItsRoundTripIsKnown(t *testing.T) {
	inPair(t, 2*timing.Heartbeat, func(t *testing.T, p *pair) {
		p.request("a", "b", echo{id: 1}, 1)
		time.Sleep(time.Second)
		before, _ := p.fabric.Cost()
		_, err := p.request("a", "b", echo{id: 2}, 1)
		if after, _ := p.fabric.Cost(); err != nil || after-before != 2 {
			t.Errorf("sent %d messages, with error %v", after-before, err)
		}
	})
}

func TestStallDelaysLaterRepairsByOneElectionTimeoutAtMost(t *testing.T) {
	inPair(t, oneWay, func(t *testing.T, p *pair) {
		p.request("a", "b", echo{id: 1, work: 9 * time.Second}, 1)
		time.AfterFunc(timing.Heartbeat, p.hurt("a", "b", chaos.LinkFault{Cut: true}))
		if took, err := p.request("a", "b", echo{id: 2}, 1); err != nil || took != timing.Election+2*oneWay {
			t.Errorf("took %v with error %v", took, err)
		}
	})
}

func TestSnapshotOnASlowLinkOutlastsTheTimeoutAndIsSentOnce(t *testing.T) {
	const size, rate = 10 << 20, 100 << 10
	for _, c := range []struct {
		tcp                       bool
		requestSize, responseSize int
	}{{false, size, 1}, {true, size, 1}, {false, 1, size}, {true, 1, size}} {
		synctest.Test(t, func(t *testing.T) {
			p := newPair(t, link.Config{TCP: c.tcp}, timing)
			time.Sleep(time.Second)
			p.hurt("a", "b", chaos.LinkFault{Rate: rate})
			p.hurt("b", "a", chaos.LinkFault{Rate: rate})
			took, err := p.request("a", "b", echo{responseSize: c.responseSize}, c.requestSize)
			if _, bytes := p.fabric.Cost(); err != nil || took/time.Second != size/rate || bytes/size != 1 {
				t.Errorf("%+v: took %v and sent %d bytes, with error %v", c, took, bytes, err)
			}
		})
	}
}

func TestRequestFails(t *testing.T) {
	const soon = 20 * time.Millisecond
	cut := chaos.LinkFault{Cut: true}
	failure := errors.New("the disk is full")
	for name, c := range map[string]struct {
		before, during func(*pair)
		want           error
		after          time.Duration
		handled        int
	}{
		"partition":      {before: func(p *pair) { p.hurt("a", "b", cut) }, want: errRPCTimeout, after: 10 * time.Second},
		"append loss":    {before: func(p *pair) { p.hurt("a", "b", chaos.LinkFault{Appends: true}) }, want: errRPCTimeout, after: 10 * time.Second},
		"lost responses": {before: func(p *pair) { p.hurt("b", "a", cut) }, want: errRPCTimeout, after: 10 * time.Second, handled: 1},
		"peer fails":     {during: func(p *pair) { p.node("b").Fail(failure) }, want: errRPCTimeout, after: 10 * time.Second, handled: 1},
		"peer restarts":  {during: func(p *pair) { p.restart("b") }, want: errPeerRestarted, after: timing.Heartbeat + 2*oneWay, handled: 1},
		"caller fails":   {during: func(p *pair) { p.node("a").Fail(failure) }, want: errNodeStopped, after: soon, handled: 1},
		"caller closed":  {before: func(p *pair) { p.node("a").Close() }, want: errNodeStopped},
	} {
		t.Run(name, func(t *testing.T) {
			inPair(t, oneWay, func(t *testing.T, p *pair) {
				if c.before != nil {
					c.before(p)
				} else {
					time.AfterFunc(soon, func() { c.during(p) })
				}
				took, err := p.request("a", "b", echo{work: 2 * soon, entries: true}, 1)
				if !errors.Is(err, c.want) || took != c.after || p.timesHandled(0) != c.handled {
					t.Errorf("got %v after %v, and the request was handled %d times", err, took, p.timesHandled(0))
				}
			})
		})
	}
}

func TestRequestEndsWithItsContext(t *testing.T) {
	inPair(t, oneWay, func(t *testing.T, p *pair) {
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		for id := range 2 { // the second begins too late
			_, err := p.node("a").Request(ctx, "b", echo{id: id, work: time.Hour}, 1)
			time.Sleep(time.Second)
			if !errors.Is(err, context.DeadlineExceeded) || p.timesHandled(id) != 1-id {
				t.Errorf("request %d: got %v, and it was handled %d times", id, err, p.timesHandled(id))
			}
		}
	})
}

func TestResponseToAnEarlierIncarnationIsIgnored(t *testing.T) {
	inPair(t, oneWay, func(t *testing.T, p *pair) {
		time.AfterFunc(2*oneWay, func() { p.restart("a") })
		p.request("a", "b", echo{id: 1, work: time.Second}, 1)
		synctest.Wait()
		if took, err := p.request("a", "b", echo{id: 2, work: 2 * time.Second}, 1); err != nil || took < 2*time.Second {
			t.Errorf("took %v with error %v", took, err)
		}
	})
}

func TestOneWayMessagesShareTheLinkUntilANodeStops(t *testing.T) {
	for _, stopped := range []string{"a", "b"} {
		inPair(t, 0, func(t *testing.T, p *pair) {
			var received []any
			p.node("b").Handle(func(_ string, payload any) { received = append(received, payload) })
			p.node("a").Send("b", "first", 5)
			p.request("a", "b", echo{}, 1)
			p.node(stopped).Fail(errors.New("the disk is full"))
			p.node("a").Send("b", "second", 6)
			if len(received) != 1 || received[0] != "first" {
				t.Errorf("%s failed: received %v", stopped, received)
			}
		})
	}
}
