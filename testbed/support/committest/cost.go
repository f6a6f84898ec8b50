package committest

import (
	"testing"

	"nines/adapters/commit"
	"nines/adapters/replica"
	"nines/adapters/replica/sim"
	"nines/adapters/replica/step"
	"nines/bench"
)

// Measure runs one transaction that writes on the first n nodes, and returns its cost. Delays counts the
// sequential messages until the client has its reply.
func Measure(t *testing.T, machine step.New, nodes, n, coordinator int) (c commit.Cost) {
	t.Helper()
	s, err := sim.New(sim.ClusterConfig{Nodes: nodes, New: machine})
	if err != nil {
		t.Fatal(err)
	}
	s.Exec("settle")
	op := bench.Op{Kind: bench.Transact, Arg: 1, Size: 16, Txn: &bench.Txn{}}
	for key, next := uint64(0), 0; next < n; key++ {
		if commit.Owner(key, nodes) == next {
			op.Txn.Micros = append(op.Txn.Micros, bench.Micro{Kind: bench.Write, Key: key, Arg: 1})
			next++
		}
	}
	op.Key = op.Txn.Micros[0].Key
	before := s.Cost()
	if err := s.Call(coordinator, replica.Call{Session: 1, Seq: 1, Attempt: 1, Op: op, Done: discardReply{}}); err != nil {
		t.Fatal(err)
	}
	for answered := false; len(s.Pending()) > 0; {
		messages := 0
		for _, a := range s.Pending() {
			if a.Kind == sim.Force {
				s.Do(a)
			}
		}
		answered = answered || len(s.Replies()) > 0
		for _, a := range s.Pending() {
			if a.Kind == sim.Deliver {
				s.Do(a)
				messages++
			}
		}
		if !answered && messages > 0 {
			c.Delays++
		}
	}
	spent := s.Cost().Less(before)
	c.Messages, c.Forced = int(spent.Messages), int(spent.Syncs)
	return c
}

type discardReply struct{}

func (discardReply) Complete(uint64, bench.Reply, error) {}
