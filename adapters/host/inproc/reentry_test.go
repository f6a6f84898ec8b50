package inproc

import (
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"nines/adapters/replica"
	"nines/bench"
	"nines/internal/stacks"
)

// lockedNode does everything under one mutex, and reports a call that would deadlock on it.
type lockedNode struct {
	t     *testing.T
	env   replica.Env
	mu    sync.Mutex
	users sync.Map // the IDs of the goroutines that are inside the node

	leader   string
	calls    []replica.Call
	received []int
}

func (n *lockedNode) locked(fn func()) {
	g := stacks.Current()
	if _, inside := n.users.LoadOrStore(g.ID, true); inside {
		n.t.Errorf("%s was called back:\n%s", n.env.ID, g.Text)
		return
	}
	defer n.users.Delete(g.ID)
	n.mu.Lock()
	defer n.mu.Unlock()
	fn()
}

func (n *lockedNode) Submit(c replica.Call) (err error) {
	n.locked(func() {
		if n.leader != n.env.ID {
			err = &bench.NotLeaderError{Leader: n.leader}
			return
		}
		n.calls = append(n.calls, c)
	})
	return err
}

// receive echoes a positive number as a negative one.
func (n *lockedNode) receive(from string, payload any) {
	n.locked(func() {
		if number := payload.(int); number > 0 {
			n.env.Link.Send(from, -number, 1)
		} else {
			n.received = append(n.received, -number)
		}
	})
}

func (*lockedNode) Status() bench.Status { return bench.Status{Up: true} }
func (*lockedNode) Close() error         { return nil }

// lockedPair is a leader and a follower, on links without delay.
type lockedPair struct {
	cluster *Cluster
	nodes   []*lockedNode
	enter   func(func()) // runs a function on the event loop, if there is one
}

func (p *lockedPair) onFollower(fn func(*lockedNode)) {
	n := p.nodes[1]
	p.enter(func() { n.locked(func() { fn(n) }) })
	time.Sleep(time.Millisecond)
}

func onBothHosts(t *testing.T, test func(*testing.T, *lockedPair)) {
	for _, queued := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			p := &lockedPair{enter: func(fn func()) { fn() }}
			open := func(env replica.Env) (replica.Replica, error) {
				n := &lockedNode{t: t, env: env, leader: "n1"}
				env.Link.Handle(n.receive)
				p.nodes = append(p.nodes, n)
				return n, nil
			}
			cfg := Config{Nodes: []string{"n1", "n2"}, Timing: replica.Timing{Heartbeat: time.Second, Election: time.Minute}}
			if queued {
				q, err := Queue(cfg, open)
				if err != nil {
					t.Fatal(err)
				}
				defer q.Close()
				p.cluster = q.c
				p.enter = func(fn func()) { q.on.Update("test", fn) }
			} else {
				c, err := Start(cfg, open)
				if err != nil {
					t.Fatal(err)
				}
				defer c.Close()
				p.cluster = c
			}
			test(t, p)
		})
	}
}

func TestEventsAndCompleteDoNotCallBack(t *testing.T) {
	onBothHosts(t, func(t *testing.T, p *lockedPair) {
		p.enter(func() {
			c := &client{node: p.cluster.nodes["n2"], session: 1, loop: p.cluster.agenda}
			if op := (&bench.Op{Kind: bench.Read}); c.loop != nil {
				c.Ask(t.Context(), op, func(bench.Reply, error) {})
			} else {
				go c.Do(t.Context(), op)
			}
		})
		time.Sleep(time.Millisecond)
		p.onFollower(func(n *lockedNode) { // the forwarded call comes back to the new leader
			n.leader = "n2"
			n.env.Events(bench.Event{Kind: bench.EventLeader})
		})
		var lost []replica.Call
		p.nodes[0].locked(func() { lost = p.nodes[0].calls })
		p.onFollower(func(n *lockedNode) { // both leaders lose the call, so the client retries it
			for _, c := range slices.Concat(lost, n.calls) {
				c.Complete(bench.Reply{}, replica.ErrLost)
			}
		})
		p.onFollower(func(n *lockedNode) {
			if len(n.calls) != 2 {
				t.Errorf("the new leader got %d calls, want the forwarded one and its retry", len(n.calls))
			}
		})
	})
}

func TestSendDoesNotCallBack(t *testing.T) {
	const messages = 200
	onBothHosts(t, func(t *testing.T, p *lockedPair) {
		var senders sync.WaitGroup
		for i, n := range p.nodes {
			senders.Go(func() {
				for number := 1; number <= messages; number++ {
					p.enter(func() { n.locked(func() { n.env.Link.Send(n.env.Members[1-i], number, 1) }) })
				}
			})
		}
		senders.Wait()
		time.Sleep(time.Millisecond)
		p.onFollower(func(n *lockedNode) {
			if len(n.received) != messages || !slices.IsSorted(n.received) {
				t.Errorf("want %d echoes in order, got %v", messages, n.received)
			}
		})
	})
}
