package paxoscommit

import (
	"fmt"
	"testing"

	"nines/adapters/commit"
	"nines/adapters/replica"
	"nines/adapters/replica/sim"
	"nines/bench"
)

// cost is the cost of one transaction in an idle cluster without failures.
type cost struct {
	messages, syncs int
	answered, over  int // message delays until the client, and the last participant, know the outcome
}

// discardReply ignores the reply to a call.
type discardReply struct{}

func (discardReply) Complete(uint64, bench.Reply, error) {}

// measure commits one transaction with n participants in a cluster of the given size. The coordinator is
// one of them if participates is true.
func measure(t *testing.T, f, n, nodes int, participates bool) cost {
	t.Helper()
	c, err := sim.New(sim.ClusterConfig{Nodes: nodes, New: New(Config{F: f})})
	if err != nil {
		t.Fatal(err)
	}
	c.Exec("settle") // the nodes log their epochs
	first := 0
	if !participates {
		first = 1
	}
	txn := &bench.Txn{}
	for node := first; node < first+n; node++ {
		key := uint64(0)
		for commit.Owner(key, nodes) != node {
			key++
		}
		txn.Micros = append(txn.Micros, bench.Micro{Kind: bench.Write, Key: key, Arg: key + 1})
	}
	before := c.Cost()
	op := bench.Op{Kind: bench.Transact, Key: txn.Micros[0].Key, Arg: 1, Size: 8, Txn: txn}
	if err := c.Call(0, replica.Call{Session: 1, Seq: 1, Attempt: 1, Op: op, Done: discardReply{}}); err != nil {
		t.Fatal(err)
	}
	var got cost
	answered := func() {
		if r := c.Replies(); len(r) > 0 {
			if r[0].Err != nil {
				t.Fatal(r[0].Err)
			}
			got.answered = got.over
		}
	}
	for len(c.Pending()) > 0 {
		forcing := false
		for _, a := range c.Pending() {
			if a.Kind != sim.Deliver {
				forcing = true
				c.Do(a)
			}
		}
		answered()
		if forcing {
			continue
		}
		got.over++ // one more message delay: deliver everything in flight
		for _, a := range c.Pending() {
			c.Do(a)
		}
		answered()
	}
	spent := c.Cost().Less(before)
	got.messages, got.syncs = int(spent.Messages), int(spent.Syncs)
	for i := range nodes {
		if s := c.Status(i); s.InDoubt != 0 || s.Locks != 0 {
			t.Errorf("n%d: %+v", i+1, s)
		}
	}
	return got
}

// TestCost checks the formulas in doc.go against the actual messages and fsyncs.
func TestCost(t *testing.T) {
	for f := range 3 {
		for n := 2; n <= 6; n++ {
			t.Run(fmt.Sprintf("f=%d/participants=%d", f, n), func(t *testing.T) {
				delays := 2
				if f > 0 {
					delays = 3 // one more delay, from acceptor to coordinator
				}
				formula := Config{F: f}.Cost(n)
				want := cost{messages: formula.Messages, syncs: formula.Forced, answered: formula.Delays, over: formula.Delays + 1}
				if got := measure(t, f, n, max(n, 2*f+1), true); got != want {
					t.Errorf("the coordinator takes part: %+v, want %+v", got, want)
				}
				if gray := n*(f+3) - 3; f+1 <= n && want.messages != gray {
					t.Errorf("%d messages, and the paper has %d", want.messages, gray)
				}
				want.messages, want.answered, want.over = n*(f+3)+f-min(n, f), delays, delays+1
				if got := measure(t, f, n, max(n+1, 2*f+1), false); got != want {
					t.Errorf("the coordinator does not take part: %+v, want %+v", got, want)
				}
			})
		}
	}
}
