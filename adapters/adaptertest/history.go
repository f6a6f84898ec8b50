package adaptertest

import (
	"context"
	"math/rand/v2"
	"testing"
	"time"

	"nines/analysis/linear"
	"nines/bench"
)

// linearizable checks the history of concurrent clients on every node while leaders are killed and
// isolated.
func linearizable(t *testing.T, c *cluster) {
	const period = 12 * time.Second
	wait := c.startClients(period, 3*len(c.Nodes()), c.readOrWrite(3*len(c.Nodes())))
	defer wait() // the cluster must outlive its clients, even if the test fails
	if len(c.Nodes()) > 1 {
		c.disturb(period)
	} else {
		c.killFor(c.Nodes()[0], 2*time.Second)
	}
	h := wait()
	history, ok := h.samples, h.count(bench.OK)
	if ok < 1000/c.s.effort.Thinning {
		t.Errorf("only %d of %d operations succeeded: too few for a meaningful test", ok, len(history))
	}
	if c.s.Stale {
		t.Skip("the system declares that its reads may be stale")
	}
	c.wantLinearizable(history)
	c.converge()
	c.s.skipIfIncomplete(t)
}

func (c *cluster) wantLinearizable(history []bench.Sample) {
	c.t.Helper()
	if r := linear.Check(context.Background(), history, linear.Options{}); r.Verdict != linear.OK {
		c.t.Errorf("%d operations: %v: %s", len(history), r.Verdict, r.Why)
	}
}

// disturb kills and isolates successive leaders or, in a sharded system, each node in turn.
func (c *cluster) disturb(period time.Duration) {
	for end := time.Now().Add(period - 6*time.Second); time.Now().Before(end); {
		c.killFor(c.target(), 2*time.Second)
		heal := func() {}
		if !c.s.lacksLinkFaults() {
			heal = c.isolate(c.target())
		}
		time.Sleep(2 * time.Second)
		heal()
		time.Sleep(time.Second)
	}
}

func (c *cluster) killFor(node string, d time.Duration) {
	c.kill(node)
	time.Sleep(d)
	c.restart(node)
}

// keys returns the number of keys that clients use. It is small, but large enough in a sharded system to
// keep every node busy.
func (c *cluster) keys() uint64 {
	if c.s.Partitioned {
		return 16
	}
	return 4
}

// readOrWrite generates single-key operations. The last client of each node only reads: a writing client
// blocks as soon as its node is isolated, and would never observe that node's stale reads.
func (c *cluster) readOrWrite(clients int) nextOp {
	return func(client int, rnd *rand.Rand, id uint64, _ time.Duration) bench.Op {
		op := bench.Op{Kind: bench.Read, Key: rnd.Uint64N(c.keys())}
		if client+len(c.Nodes()) < clients && rnd.IntN(2) == 0 {
			op.Kind, op.Arg = bench.Write, id
		}
		return op
	}
}
