package hashiraft

import (
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"

	"nines/adapters/replica"
)

// pair is two transports whose messages a test can drop or delay. n2 simulates a library with a
// processing delay.
type pair struct {
	n1, n2 *transport
	lose   func(payload any) bool
	late   time.Duration // one-way network delay
	works  time.Duration

	mu   sync.Mutex
	sent []any
	took []any // requests that reached n2's library
}

type end struct {
	p    *pair
	name string
	to   *end
	take func(string, any)
}

func (e *end) Handle(fn func(string, any)) { e.take = fn }
func (e *end) Send(_ string, payload any, _ int) {
	e.p.mu.Lock()
	defer e.p.mu.Unlock()
	e.p.sent = append(e.p.sent, payload)
	if e.p.lose != nil && e.p.lose(payload) {
		return
	}
	time.AfterFunc(e.p.late, func() { e.to.take(e.name, payload) })
}

func newPair(t *testing.T) *pair {
	p := &pair{late: time.Millisecond}
	a, b := &end{p: p, name: "n1"}, &end{p: p, name: "n2"}
	a.to, b.to = b, a
	for i, at := range []struct {
		tr *transport
		e  *end
	}{{openTransport("n1", a, 1, Config{Pipeline: 2}), a}, {openTransport("n2", b, 2, Config{Pipeline: 2}), b}} {
		at.tr.serve(func(uint64) bool { return false })
		t.Cleanup(func() { at.tr.Close() })
		if i == 0 {
			p.n1 = at.tr
		} else {
			p.n2 = at.tr
		}
	}
	go func() {
		for {
			select {
			case rpc := <-p.n2.Consumer():
				p.mu.Lock()
				p.took = append(p.took, rpc.Command)
				p.mu.Unlock()
				time.Sleep(p.works)
				rpc.Respond(accepted(1), nil)
			case <-p.n2.stop:
				return
			}
		}
	}()
	return p
}

// count returns the number of sent messages that match the predicate.
func (p *pair) count(is func(any) bool) (n int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, m := range p.sent {
		if is(m) {
			n++
		}
	}
	return n
}

// A lost request or response is retransmitted promptly. The library sees neither an error nor a
// duplicate.
func TestLostMessagesAreRepeated(t *testing.T) {
	for _, what := range []string{"request", "response", "reminder"} {
		t.Run(what, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				p := newPair(t)
				lost := 0
				p.lose = func(payload any) bool {
					kind := "request"
					switch payload.(type) {
					case *response:
						kind = "response"
					case *reminder:
						kind = "reminder"
					}
					first := lost == 0 && (kind == what || what == "reminder" && kind == "request")
					if first || what == "reminder" && lost == 1 && kind == what {
						lost++
						return true
					}
					return false
				}
				began := time.Now()
				if err := p.n1.AppendEntries("n2", "n2", &raft.AppendEntriesRequest{Term: 1}, new(raft.AppendEntriesResponse)); err != nil {
					t.Fatal(err)
				}
				if took := time.Since(began); lost == 0 || took > 3*testTimeout/10+10*time.Millisecond {
					t.Errorf("it took %v with %d messages lost, want few heartbeat intervals of %v", took, lost, testTimeout/10)
				}
				if len(p.took) != 1 {
					t.Errorf("the library got %d requests", len(p.took))
				}
			})
		})
	}
}

// A lost request costs one heartbeat interval, as in the other protocols, and a large one another round trip.
// Neither counts as a slow response, which would delay the next repair.
func TestCostOfALostRequest(t *testing.T) {
	for size, roundTrips := range map[int]time.Duration{100: 1, replica.PacketSize: 2} {
		synctest.Test(t, func(t *testing.T) {
			p := newPair(t)
			p.lose = func(payload any) bool {
				r, is := payload.(*request)
				return is && !r.resent
			}
			args := &raft.AppendEntriesRequest{Term: 1, Entries: []*raft.Log{{Data: make([]byte, size)}}}
			for range 3 {
				began := time.Now()
				if err := p.n1.AppendEntries("n2", "n2", args, new(raft.AppendEntriesResponse)); err != nil {
					t.Fatal(err)
				}
				if took, want := time.Since(began), testTimeout/10+roundTrips*2*p.late; took != want {
					t.Errorf("an entry of %d bytes took %v, want %v", size, took, want)
				}
			}
		})
	}
}

// A slow request reaches the library only once, and reminders become rarer as the response time estimate adapts.
func TestSlowResponsesAreAwaited(t *testing.T) {
	isRequest := func(m any) bool { _, is := m.(*request); return is }
	isReminder := func(m any) bool { _, is := m.(*reminder); return is }
	for _, slow := range []func(*pair){
		func(p *pair) { p.works = 3 * testTimeout },
		func(p *pair) { p.late = 3 * testTimeout / 2 },
	} {
		synctest.Test(t, func(t *testing.T) {
			p := newPair(t)
			slow(p)
			const n = 20
			for range n {
				if err := p.n1.AppendEntries("n2", "n2", &raft.AppendEntriesRequest{Term: 1}, new(raft.AppendEntriesResponse)); err != nil {
					t.Fatal(err)
				}
			}
			if got := p.count(isRequest); got != n || len(p.took) != n {
				t.Errorf("%d requests were sent, and the library got %d; want %d", got, len(p.took), n)
			}
			before := p.count(isReminder)
			if err := p.n1.AppendEntries("n2", "n2", &raft.AppendEntriesRequest{Term: 1}, new(raft.AppendEntriesResponse)); err != nil {
				t.Fatal(err)
			}
			if got := p.count(isReminder) - before; got != 0 {
				t.Errorf("%d reminders for an answer that takes as long as all others", got)
			}
		})
	}
}

// A restarted node ignores responses to requests from before the restart.
func TestIdsDifferAfterRestart(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var seen []uint64
		port := &manualPort{}
		rnd := seeded(7) // the node's source, shared across restarts
		for range 100 {
			tr := newTransport(envOf("n1", port, rnd), Config{Pipeline: 1})
			go tr.RequestVote("n2", "n2", &raft.RequestVoteRequest{}, new(raft.RequestVoteResponse))
			id := port.next(t).payload.(*request).id
			if slices.Contains(seen, id) {
				t.Fatalf("id %d comes again", id)
			}
			seen = append(seen, id)
			tr.Close()
			synctest.Wait()
		}
	})
}

// Responses are eventually evicted, but requests in progress never are.
func TestResponseCache(t *testing.T) {
	var a responseCache
	if !a.begin(1) || a.begin(1) {
		t.Error("a request is not taken for what it is")
	}
	for id := uint64(2); id < 3*cachedResponses; id++ {
		a.begin(id)
		a.store(&response{id: id})
	}
	if m, came := a.lookup(1); m != nil || !came {
		t.Errorf("what is worked on: %v, %t", m, came)
	}
	if _, came := a.lookup(2); came || len(a.byID) != cachedResponses+1 {
		t.Errorf("%d answers are kept, want %d", len(a.byID)-1, cachedResponses)
	}
	if m, _ := a.lookup(3*cachedResponses - 1); m == nil {
		t.Error("the last answer is gone")
	}
	a.store(&response{id: 9 * cachedResponses}) // response to a request for another member
	if _, came := a.lookup(9 * cachedResponses); came {
		t.Error("a request that was not taken is known")
	}
}
