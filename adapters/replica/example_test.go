package replica_test

import (
	"fmt"
	"log"
	"sync"

	"nines/adapters/kv"
	"nines/adapters/replica"
	"nines/bench"
)

// A memoryNode is the smallest replica: it has no peers and no log. Package nines/docs/example/mirror adds both.
type memoryNode struct {
	id      string
	mu      sync.Mutex
	state   *kv.State
	applied uint64
}

// openMemoryNode is a [replica.Open].
func openMemoryNode(env replica.Env) (replica.Replica, error) {
	env.Events(bench.Event{Kind: bench.EventLeader, Term: 1})
	return &memoryNode{id: env.ID, state: kv.New()}, nil
}

func (n *memoryNode) Submit(c replica.Call) error {
	n.mu.Lock()
	defer n.mu.Unlock()
	if c.Op.Kind == bench.Read {
		c.Complete(n.state.Read(c.Op.Key), nil)
		return nil
	}
	n.applied++
	_, reply, err := n.state.Apply(n.applied, c.Command().AppendTo(nil))
	c.Complete(reply, err)
	return nil
}

func (n *memoryNode) Status() bench.Status {
	n.mu.Lock()
	defer n.mu.Unlock()
	return bench.Status{Up: true, Leader: n.id, Term: 1, Committed: n.applied, Applied: n.applied}
}

func (n *memoryNode) Close() error { return nil }

// A printer is a [replica.Completer] that prints the results of a kind of call.
type printer string

func (p printer) Complete(_ uint64, r bench.Reply, err error) { fmt.Println(p, r.Value, err) }

// This does what nines does with an adapter: it opens a node, and submits calls to it.
func Example() {
	node, err := openMemoryNode(replica.Env{ID: "n1", Events: func(bench.Event) {}})
	if err != nil {
		log.Fatal(err)
	}
	defer node.Close()
	for _, call := range []replica.Call{
		{Session: 1, Seq: 1, Op: bench.Op{Kind: bench.Write, Key: 7, Arg: 100, Size: 16}, Done: printer("write")},
		{Session: 1, Op: bench.Op{Kind: bench.Read, Key: 7}, Done: printer("read")},
	} {
		if err := node.Submit(call); err != nil {
			log.Fatal(err)
		}
	}
	// Output:
	// write 0 <nil>
	// read 100 <nil>
}
