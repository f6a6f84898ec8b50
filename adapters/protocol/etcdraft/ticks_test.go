package etcdraft

import (
	"log/slog"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"

	"nines/adapters/disk"
	"nines/adapters/replica"
	"nines/bench"
)

const heartbeat, election = 50 * time.Millisecond, 500 * time.Millisecond

var timing = replica.Timing{Heartbeat: heartbeat, Election: election}

// peers simulates n2 and n3, which accept every request from n1.
type peers struct {
	lose int // drop the first this many messages of each type

	mu      sync.Mutex
	sent    map[pb.MessageType]int
	handler func(from string, payload any)
}

func (p *peers) Handle(fn func(from string, payload any)) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.handler = fn
}

// count returns how many messages of type t were sent to the peers.
func (p *peers) count(t pb.MessageType) int {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.sent[t]
}

func (p *peers) Send(from string, payload any, _ int) {
	m := payload.(envelope).Message
	p.mu.Lock()
	p.sent[m.GetType()]++
	n, tell := p.sent[m.GetType()], p.handler
	p.mu.Unlock()
	if n <= p.lose {
		return
	}
	answers := map[pb.MessageType]pb.MessageType{
		pb.MsgPreVote: pb.MsgPreVoteResp, pb.MsgVote: pb.MsgVoteResp, pb.MsgApp: pb.MsgAppResp, pb.MsgHeartbeat: pb.MsgHeartbeatResp,
	}
	if t, ok := answers[m.GetType()]; ok {
		last := m.GetIndex() + uint64(len(m.Entries))
		tell(from, envelope{&pb.Message{Type: &t, From: m.To, To: m.From, Term: m.Term, Index: &last, Context: m.Context}})
	}
}

// slowRead is a read that blocks the loop for the given duration.
type slowRead time.Duration

func (n slowRead) Complete(uint64, bench.Reply, error) { time.Sleep(time.Duration(n)) }

func (n slowRead) at(t *testing.T, r *node) {
	t.Helper()
	if err := r.Submit(replica.Call{Op: bench.Op{Kind: bench.Read}, Done: n}); err != nil {
		t.Error(err)
	}
	synctest.Sleep(time.Duration(n))
}

// startWithPeers starts n1 among peers, on links that lose messages.
func startWithPeers(t *testing.T, lose int, timing replica.Timing) (*node, *peers) {
	t.Helper()
	d, err := disk.New(disk.Config{})
	if err != nil {
		t.Fatal(err)
	}
	p := &peers{sent: make(map[pb.MessageType]int), lose: lose}
	n, err := open(replica.Env{
		ID: "n1", Members: []string{"n1", "n2", "n3"}, Link: p, Disk: open1(t, d),
		Timing: timing,
		Events: func(bench.Event) {}, Log: slog.New(slog.DiscardHandler),
	}, Config{Reads: ReadLocal, PreVote: true, CheckQuorum: true})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { n.Close() })
	return n, p
}

// A leader whose loop always runs late still sends heartbeats on time, and after a long pause does not
// send all the missed ones.
func TestLateHeartbeats(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n, p := startWithPeers(t, 0, timing)
		time.Sleep(3 * election)
		if n.lead.Load() != n.id {
			t.Fatal("n1 does not lead")
		}
		count := func(do func()) int {
			before := p.count(pb.MsgHeartbeat)
			do()
			return (p.count(pb.MsgHeartbeat) - before) / 2
		}
		got := count(func() {
			for range 1000 {
				slowRead(13*time.Millisecond).at(t, n) // a tick is 5 ms
			}
		})
		if want := 1000 * 13 / 50; got < want-1 || got > want+1 {
			t.Errorf("%d heartbeats while it was always late, want %d", got, want)
		}
		if got := count(func() { slowRead(20*election).at(t, n) }); got != 1 {
			t.Errorf("%d heartbeats when it was awake again, want 1", got)
		}
		if n.lead.Load() != n.id {
			t.Error("n1 does not lead any more")
		}
	})
}

// After a long pause, a follower campaigns only once, and only if no leader message arrived meanwhile.
func TestLateElection(t *testing.T) {
	for _, heard := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			n, p := startWithPeers(t, 0, timing)
			tell := p.handler
			beat := func() {
				tell("n2", envelope{&pb.Message{Type: pb.MsgHeartbeat.Enum(), From: new(uint64(2)), To: new(uint64(1)), Term: new(uint64(5))}})
			}
			beat()
			synctest.Wait()
			p.Handle(func(string, any) {}) // ignore vote requests
			if heard {
				time.AfterFunc(10*election, beat)
			}
			slowRead(20*election).at(t, n)
			want := 2
			if heard {
				want = 0
			}
			if got := p.count(pb.MsgPreVote); got != want {
				t.Errorf("heard of a leader: %t: asked for %d votes, want %d", heard, got, want)
			}
			if heard && n.lead.Load() == raft.None {
				t.Error("it has forgotten its leader")
			}
		})
	}
}

// A follower campaigns after one to two election timeouts, and less than 1% early, wherever the last
// heartbeat falls between ticks.
func TestElectionTimeoutRange(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n, p := startWithPeers(t, 0, replica.Timing{Heartbeat: 75 * time.Millisecond, Election: 150 * time.Millisecond})
		tell, term := p.handler, uint64(100)
		p.Handle(func(string, any) {}) // ignore vote requests
		least, most := time.Hour, time.Duration(0)
		for i := range 100 {
			time.Sleep(time.Duration(i) * n.tick / 100)
			term += 10
			tell("n2", envelope{&pb.Message{Type: pb.MsgHeartbeat.Enum(), From: new(uint64(2)), To: new(uint64(1)), Term: new(term)}})
			synctest.Wait()
			began, before := time.Now(), p.count(pb.MsgPreVote)
			for p.count(pb.MsgPreVote) == before {
				synctest.Sleep(250 * time.Microsecond)
			}
			took := time.Since(began)
			least, most = min(least, took), max(most, took)
		}
		if e := n.env.Timing.Election; least < e*99/100 || least > e*130/100 || most < e*170/100 || most > 2*e {
			t.Errorf("it waited from %v to %v, with an election timeout of %v", least, most, e)
		}
	})
}

// A candidate retransmits unanswered vote requests without waiting for another election timeout.
func TestLostVoteRequests(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n, p := startWithPeers(t, 4, timing) // drop the first two attempts of the pre-vote and of the vote
		for p.count(pb.MsgPreVote) == 0 {
			time.Sleep(n.tick)
		}
		time.Sleep(4*heartbeat + 2*n.tick)
		if n.lead.Load() != n.id {
			t.Errorf("n1 does not lead; it has asked %d times", p.count(pb.MsgPreVote))
		}
		asked := p.count(pb.MsgPreVote) + p.count(pb.MsgVote)
		if time.Sleep(election); p.count(pb.MsgPreVote)+p.count(pb.MsgVote) != asked {
			t.Error("it goes on asking although it leads")
		}
	})
}
