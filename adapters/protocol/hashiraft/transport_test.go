package hashiraft

import (
	"bytes"
	"errors"
	"io"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"

	"nines/adapters/replica"
)

// manualPort is a port whose messages the test delivers itself.
type manualPort struct {
	mu   sync.Mutex
	sent []message
	take func(from string, payload any)
}

type message struct {
	to      string
	payload any
	size    int
}

func (p *manualPort) Send(to string, payload any, size int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.sent = append(p.sent, message{to, payload, size})
}
func (p *manualPort) Handle(fn func(string, any)) { p.take = fn }

func (p *manualPort) next(t *testing.T) message {
	t.Helper()
	synctest.Wait()
	p.mu.Lock()
	defer p.mu.Unlock()
	if len(p.sent) == 0 {
		t.Fatal("nothing was sent")
	}
	m := p.sent[0]
	p.sent = p.sent[1:]
	return m
}

// reply answers a request that was sent.
func (p *manualPort) reply(m message, body any) {
	p.take(m.to, &response{id: m.payload.(*request).id, body: body})
}

const testTimeout = time.Second

func seeded(seed uint64) *rand.Rand { return rand.New(rand.NewPCG(seed, 0)) }

func envOf(id string, port replica.Port, rnd *rand.Rand) replica.Env {
	return replica.Env{ID: id, Link: port, Rand: rnd, Timing: replica.Timing{Heartbeat: testTimeout / 10, Election: testTimeout}}
}

func openTransport(id string, port replica.Port, seed uint64, cfg Config) *transport {
	return newTransport(envOf(id, port, seeded(seed)), cfg)
}

func newTestTransport(t *testing.T, pipeline int) (*transport, *manualPort) {
	port := &manualPort{}
	tr := openTransport("n1", port, 1, Config{Pipeline: pipeline, RPCTimeout: testTimeout})
	tr.serve(func(term uint64) bool { return term == 5 })
	t.Cleanup(func() {
		if err := tr.Close(); err != nil {
			t.Error(err)
		}
	})
	return tr, port
}

func accepted(term uint64) *raft.AppendEntriesResponse {
	return &raft.AppendEntriesResponse{Term: term, Success: true}
}

func TestRequestAndResponse(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		tr, port := newTestTransport(t, 1)
		args := &raft.RequestVoteRequest{Term: 7}
		var resp raft.RequestVoteResponse
		done := make(chan error, 1)
		go func() { done <- tr.RequestVote("n2", "n2", args, &resp) }()
		m := port.next(t)
		if m.to != "n2" || m.payload.(*request).call == any(args) {
			t.Errorf("sent %+v: the library changes its requests later, they must be copied", m)
		}
		port.take("n2", &response{id: 99, body: &raft.RequestVoteResponse{Term: 1}}) // matches no request
		port.reply(m, &raft.RequestVoteResponse{Term: 7, Granted: true})
		if err := <-done; err != nil || !resp.Granted {
			t.Errorf("%+v, %v", resp, err)
		}
		port.reply(m, &raft.RequestVoteResponse{Term: 8}) // a duplicate response
		if resp.Term != 7 {
			t.Error("a response was taken twice")
		}
	})
}

func TestRequestErrors(t *testing.T) {
	for _, test := range []struct {
		name string
		do   func(*transport, *manualPort, message)
		want string
	}{
		{"the other node says no", func(_ *transport, p *manualPort, m message) {
			p.take("n2", &response{id: m.payload.(*request).id, err: "no thanks"})
		}, "no thanks"},
		{"a response of another kind", func(_ *transport, p *manualPort, m message) {
			p.reply(m, &raft.RequestVoteResponse{})
		}, "*raft.AppendEntriesResponse"},
		{"no response", func(*transport, *manualPort, message) {
			time.Sleep(testTimeout)
		}, errTimeout.Error()},
		{"the node stops", func(t *transport, _ *manualPort, _ message) {
			t.shutdown()
		}, errStopped.Error()},
	} {
		t.Run(test.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				tr, port := newTestTransport(t, 1)
				done := make(chan error, 1)
				go func() {
					done <- tr.AppendEntries("n2", "n2", &raft.AppendEntriesRequest{Term: 1}, &raft.AppendEntriesResponse{})
				}()
				test.do(tr, port, port.next(t))
				if err := <-done; err == nil || !strings.Contains(err.Error(), test.want) {
					t.Errorf("%v, want %q in it", err, test.want)
				}
				if len(tr.calls) != 0 {
					t.Errorf("%d calls are still under way", len(tr.calls))
				}
			})
		})
	}
}

func TestLibraryAnswersInOrder(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		tr, port := newTestTransport(t, 1)
		port.take("n2", &request{to: "n1", id: 1, call: &raft.RequestVoteRequest{Term: 1}})
		port.take("n3", &request{to: "n1", id: 9, call: &raft.InstallSnapshotRequest{Term: 2}, state: []byte("state")})
		for _, want := range []message{{to: "n2"}, {to: "n3"}} {
			rpc := <-tr.Consumer()
			if rpc.Reader != nil {
				if b, err := io.ReadAll(rpc.Reader); err != nil || !bytes.Equal(b, []byte("state")) {
					t.Errorf("the snapshot arrives as %q, %v", b, err)
				}
			}
			rpc.Respond(&raft.RequestVoteResponse{}, errors.New("but"))
			m := port.next(t)
			if r := m.payload.(*response); m.to != want.to || r.err != "but" {
				t.Errorf("answered %+v to %s", r, m.to)
			}
		}
	})
}

func TestTooManyRequestsAreRefused(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		tr, port := newTestTransport(t, 1)
		for i := range uint64(10 * maxRequests) { // must never block
			port.take("n2", &request{to: "n1", id: i, call: &raft.RequestVoteRequest{}})
		}
		for range maxRequests {
			rpc := <-tr.Consumer()
			rpc.Respond(&raft.RequestVoteResponse{}, nil)
		}
		synctest.Wait()
		var refused int
		for _, m := range port.sent {
			if m.payload.(*response).err == errOverload.Error() {
				refused++
			}
		}
		if refused == 0 || len(port.sent) != maxRequests+refused {
			t.Errorf("%d answers, %d of them refusals", len(port.sent), refused)
		}
	})
}

// Only heartbeats of the current term bypass the library's queue.
func TestHeartbeatShortcut(t *testing.T) {
	for _, test := range []struct {
		name string
		call *raft.AppendEntriesRequest
		fast bool
	}{
		{"heartbeat of the term", &raft.AppendEntriesRequest{Term: 5}, true},
		{"heartbeat of a new term", &raft.AppendEntriesRequest{Term: 6}, false},
		{"append without entries", &raft.AppendEntriesRequest{Term: 5, PrevLogEntry: 3, PrevLogTerm: 5}, false},
		{"append", &raft.AppendEntriesRequest{Term: 5, Entries: []*raft.Log{{Index: 1}}}, false},
	} {
		t.Run(test.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				tr, port := newTestTransport(t, 1)
				tr.SetHeartbeatHandler(func(rpc raft.RPC) { rpc.Respond(accepted(5), nil) })
				port.take("n2", &request{to: "n1", id: 1, call: test.call})
				if fast := len(port.sent) == 1 && len(tr.requests) == 0; fast != test.fast {
					t.Errorf("answered %d, queued %d", len(port.sent), len(tr.requests))
				}
			})
		})
	}
}

// votersOf returns a configuration in which all the named nodes vote.
func votersOf(names ...string) (c raft.Configuration) {
	for _, n := range names {
		c.Servers = append(c.Servers, raft.Server{ID: raft.ServerID(n), Address: raft.ServerAddress(n)})
	}
	return c
}

// Leadership is confirmed only by voters that acknowledge an append of the current term sent after the
// read began.
func TestConfirmed(t *testing.T) {
	three, five := votersOf("n1", "n2", "n3"), votersOf("n1", "n2", "n3", "n4", "n5")
	synctest.Test(t, func(t *testing.T) {
		tr, port := newTestTransport(t, 10)
		send := func(to string, term uint64) message {
			p := newPipeline(tr, raft.ServerID(to), to)
			if _, err := p.AppendEntries(&raft.AppendEntriesRequest{Term: term}, &raft.AppendEntriesResponse{}); err != nil {
				t.Fatal(err)
			}
			return port.next(t)
		}
		old, other := send("n2", 5), send("n3", 5)
		mark := tr.last.Load()
		port.reply(old, accepted(5))
		if tr.confirmed(5, mark, three) {
			t.Error("an append sent before the mark confirms")
		}
		port.reply(send("n2", 4), accepted(4))
		if tr.confirmed(5, mark, three) {
			t.Error("an append of another term confirms")
		}
		port.reply(send("n2", 5), &raft.AppendEntriesResponse{Term: 6})
		if tr.confirmed(5, mark, three) {
			t.Error("a refusal confirms")
		}
		port.reply(send("n2", 5), accepted(5))
		if !tr.confirmed(5, mark, three) || tr.confirmed(5, mark, five) {
			t.Error("an append after the mark does not confirm, or for two nodes")
		}
		port.reply(send("n2", 4), accepted(4))
		if !tr.confirmed(5, mark, three) {
			t.Error("a late append of an older term takes the confirmation back")
		}
		port.reply(other, accepted(5))
		if tr.confirmed(5, mark, five) {
			t.Error("an append sent before the mark confirms")
		}
		port.reply(send("n3", 5), accepted(5))
		if !tr.confirmed(5, mark, five) {
			t.Error("two nodes do not confirm")
		}
		for _, test := range []struct {
			of   raft.Configuration
			want bool
		}{
			{votersOf("n1"), true}, {votersOf("n1", "n4"), false}, {votersOf("n1", "n2", "n4", "n5"), false},
			{votersOf("n2", "n3", "n4"), true}, // a configuration that does not include the leader
			{votersOf("n2", "n4", "n5"), false}, {votersOf("n1", "n2#2", "n4"), false},
			{raft.Configuration{Servers: append(votersOf("n1", "n2").Servers, raft.Server{Suffrage: raft.Nonvoter, ID: "n4"})}, true},
		} {
			if got := tr.confirmed(5, mark, test.of); got != test.want {
				t.Errorf("of %v: %t", test.of, got)
			}
		}
	})
}

// A later response covers earlier lost ones.
func TestLostResponses(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		tr, port := newTestTransport(t, 4) // the append that fills the pipeline would block
		p, err := tr.AppendEntriesPipeline("n2", "n2")
		if err != nil {
			t.Fatal(err)
		}
		var sent []message
		for term := range uint64(3) {
			if _, err := p.AppendEntries(&raft.AppendEntriesRequest{Term: term}, &raft.AppendEntriesResponse{}); err != nil {
				t.Fatal(err)
			}
			sent = append(sent, port.next(t))
		}
		port.reply(sent[1], accepted(1))
		port.reply(sent[0], accepted(0)) // ignored: the later response has already covered it
		port.reply(sent[2], accepted(2))
		var got []uint64
		for range 2 {
			f := <-p.Consumer()
			if f.Error() != nil || !f.Response().Success || f.Request().Term != f.Response().Term {
				t.Errorf("%+v for %+v", f.Response(), f.Request())
			}
			got = append(got, f.Request().Term)
		}
		if !slices.Equal(got, []uint64{1, 2}) || len(p.Consumer()) != 0 || len(tr.calls) != 0 {
			t.Errorf("responses to %v, %d more, %d calls under way", got, len(p.Consumer()), len(tr.calls))
		}
		for range 3 { // all slots are free again
			if _, err := p.AppendEntries(&raft.AppendEntriesRequest{}, &raft.AppendEntriesResponse{}); err != nil {
				t.Fatal(err)
			}
		}
	})
}

func TestPipelineIsBounded(t *testing.T) {
	for _, test := range []struct {
		name string
		do   func(*transport, raft.AppendPipeline, *manualPort, message)
		want error
	}{
		{"a response", func(_ *transport, _ raft.AppendPipeline, p *manualPort, m message) { p.reply(m, accepted(1)) }, nil},
		{"silence", func(*transport, raft.AppendPipeline, *manualPort, message) { time.Sleep(testTimeout) }, errTimeout},
		{"close", func(_ *transport, pl raft.AppendPipeline, _ *manualPort, _ message) { _ = pl.Close() }, raft.ErrPipelineShutdown},
		{"stop", func(t *transport, _ raft.AppendPipeline, _ *manualPort, _ message) { t.shutdown() }, errStopped},
	} {
		t.Run(test.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				tr, port := newTestTransport(t, 2)
				p, err := tr.AppendEntriesPipeline("n2", "n2")
				if err != nil {
					t.Fatal(err)
				}
				app := func() error {
					_, err := p.AppendEntries(&raft.AppendEntriesRequest{}, &raft.AppendEntriesResponse{})
					return err
				}
				if err := app(); err != nil {
					t.Fatal(err)
				}
				first := port.next(t)
				done := make(chan error, 1)
				go func() { done <- app() }()
				synctest.Wait()
				if len(done) > 0 {
					t.Fatal("a second append did not wait for the first")
				}
				port.next(t) // it was sent nevertheless
				test.do(tr, p, port, first)
				if err := <-done; !errors.Is(err, test.want) {
					t.Errorf("%v, want %v", err, test.want)
				}
				if err := p.Close(); err != nil {
					t.Error(err)
				}
				if len(tr.calls) > 0 {
					t.Errorf("%d calls are under way after Close", len(tr.calls))
				}
			})
		})
	}
}

// The pipeline times out even with free slots, because the library treats only an error from
// AppendEntries as a failure.
func TestPipelineTimesOut(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		tr, _ := newTestTransport(t, 10)
		p := newPipeline(tr, "n2", "n2")
		if _, err := p.AppendEntries(&raft.AppendEntriesRequest{}, &raft.AppendEntriesResponse{}); err != nil {
			t.Fatal(err)
		}
		time.Sleep(testTimeout + 1)
		if _, err := p.AppendEntries(&raft.AppendEntriesRequest{}, &raft.AppendEntriesResponse{}); !errors.Is(err, errTimeout) {
			t.Errorf("after %v without a response: %v", testTimeout, err)
		}
		if len(p.Consumer()) > 0 {
			t.Error("a response that was not received was handed on")
		}
	})
}
