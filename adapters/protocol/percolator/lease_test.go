package percolator

import (
	"testing"

	"nines/adapters/protocol/raftshard"
	"nines/adapters/replica/sim"
	"nines/adapters/replica/step"
	"nines/testbed/support/committest"
)

// newLeasedShard returns one shard in which n1 has a lease, and the key has the value 1.
func newLeasedShard(t *testing.T) *cluster {
	t.Helper()
	c := &cluster{lease: true}
	machines := c.machines(raftshard.Config{Replicas: 3})
	simulated, err := sim.New(sim.ClusterConfig{
		Nodes: 3, Serves: raftshard.Serves, HeartbeatTicks: heartbeat, ElectionTicks: election,
		New: func(env step.Config) (step.Machine, error) {
			env.ElectionMaxTicks = election * (1 + 1000*(env.Self/n3)) // n3 only votes
			return machines(env)
		},
	})
	if err != nil {
		t.Fatal(err)
	}
	c.ShardCluster = &committest.ShardCluster{Cluster: simulated, T: t}
	c.Run(election, n3)
	c.Elect(n1)
	c.Execute(n1, committest.Write(0, 1))
	return c
}

func TestLeaseExpiresBeforeAnElection(t *testing.T) {
	c := newLeasedShard(t)
	c.Held = isolated(n1)
	c.Run(election/2, n1)
	c.WantValue(n1, 0, 1)
	c.Run(election*3/10, n1)
	c.Submit(n1, committest.Read(0))
	c.WantNoReply()
}

func TestRestartedFollowerRespectsTheLease(t *testing.T) {
	c := newLeasedShard(t)
	c.Held = isolated(n1)
	c.Crash(n3)
	if err := c.Restart(n3); err != nil {
		t.Fatal(err)
	}
	c.Run(2*election, n2)
	if leader := c.Status(n2).Leader; leader != "" {
		t.Fatalf("%s was elected during the lease", leader)
	}
	c.Run(election, n3)
	c.Elect(n2)
}

func TestLeadershipTransferRevokesTheLease(t *testing.T) {
	c := newLeasedShard(t)
	c.Held = func(from, to int, _ any) bool { return from == n1 && to == n2 }
	c.Do(&sim.Action{Kind: sim.Deliver, Node: n1, Message: step.Message{Peer: n1, Body: raftshard.TransferRequest{To: n2}}})
	c.Run(2*election, n1) // it gives up the transfer, whose message is still in flight
	c.Held = func(_, to int, _ any) bool { return to == n1 }
	c.Settle()
	c.Execute(n2, committest.Write(0, 2))
	c.Submit(n1, committest.Read(0))
	c.WantNoReply()
}
