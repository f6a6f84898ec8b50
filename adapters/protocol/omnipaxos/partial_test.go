package omnipaxos

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"nines/adapters/replica"
	"nines/adapters/replica/sim"
	"nines/bench"
	"nines/internal/testenv"
)

// testCluster is a simulated cluster in which a test can cut links. Its clocks advance together, and
// messages have no delay.
type testCluster struct {
	sim   *sim.Cluster
	nodes int
	cut   map[[2]int]bool // the links that are cut, keyed by {from, to}
	calls uint64
}

// Timeouts of a testCluster, in ticks.
const (
	heartbeatTicks = 2
	electionTicks  = 8
)

func newTestCluster(t *testing.T, nodes int, seed uint64, batch replica.Batch) *testCluster {
	t.Helper()
	c, err := sim.New(sim.ClusterConfig{
		Nodes: nodes, New: New(DefaultConfig()), Seed: seed, Batch: batch, HeartbeatTicks: heartbeatTicks, ElectionTicks: electionTicks,
	})
	if err != nil {
		t.Fatal(err)
	}
	return &testCluster{sim: c, nodes: nodes, cut: make(map[[2]int]bool)}
}

// tick advances all clocks by one tick and runs until the cluster is idle.
func (c *testCluster) tick() {
	for i := range c.nodes {
		c.sim.Tick(i, 1)
	}
	c.settle()
}

func (c *testCluster) settle() {
	for pending := c.sim.Pending(); len(pending) > 0; pending = c.sim.Pending() {
		for _, a := range pending {
			if a.Kind == sim.Deliver && c.cut[[2]int{a.Message.Peer, a.Node}] {
				c.sim.Drop(a)
			} else {
				c.sim.Do(a)
			}
		}
	}
}

// keepLinks keeps only the links for which pass returns true, in both directions.
func (c *testCluster) keepLinks(pass func(a, b int) bool) {
	clear(c.cut)
	for a := range c.nodes {
		for b := range a {
			if !pass(a, b) {
				c.cut[[2]int{a, b}], c.cut[[2]int{b, a}] = true, true
			}
		}
	}
}

// parseLinks keeps only the listed links, such as "n1-n2 n2-n3", or "all".
func (c *testCluster) parseLinks(text string) error {
	left := make(map[[2]int]bool)
	for f := range strings.FieldsSeq(text) {
		var a, b int
		if _, err := fmt.Sscanf(f, "n%d-n%d", &a, &b); err != nil && f != "all" {
			return fmt.Errorf("%q: want a link such as n1-n2, or all", f)
		}
		left[[2]int{max(a, b) - 1, min(a, b) - 1}] = true
	}
	c.keepLinks(func(a, b int) bool { return left[[2]int{a, b}] || left[[2]int{-1, -1}] })
	return nil
}

// acceptsWrite writes on every server that considers itself leader, and reports whether a write succeeded.
func (c *testCluster) acceptsWrite() bool {
	c.sim.Replies()
	for i, name := range c.sim.Names() {
		if c.sim.Status(i).Leader != name {
			continue
		}
		c.calls++
		_ = c.sim.Call(i, replica.Call{ // a rejected call counts as a failed write
			Session: c.calls, Seq: 1, Attempt: c.calls, Done: noopCompleter{},
			Op: bench.Op{Kind: bench.Write, Key: 1, Arg: c.calls, Size: 16},
		})
	}
	c.settle()
	for _, r := range c.sim.Replies() {
		if r.Err == nil {
			return true
		}
	}
	return false
}

type noopCompleter struct{}

func (noopCompleter) Complete(uint64, bench.Reply, error) {}

// quorumConnected counts the servers that can reach a majority.
func (c *testCluster) quorumConnected() (n int) {
	for a := range c.nodes {
		reached := 0
		for b := range c.nodes {
			if !c.cut[[2]int{a, b}] {
				reached++
			}
		}
		if reached > c.nodes/2 {
			n++
		}
	}
	return n
}

// For any connectivity and any prior history, the cluster is available as long as one server can reach a
// majority (section 5).
func TestOneQuorumConnectedServerSuffices(t *testing.T) {
	seeds := testenv.Seeds(30, 300)
	worst, single := 0, 0
	for seed := range testenv.ConsecutiveSeeds(seeds) {
		rng := rand.New(rand.NewPCG(seed, 0))
		c := newTestCluster(t, 3+rng.IntN(5), seed, replica.Batch{MaxEntries: 4, SnapshotEvery: 10, Trailing: 3})
		for change := range 12 {
			if share := rng.Float64(); change > 0 {
				c.keepLinks(func(int, int) bool { return rng.Float64() < share })
			}
			connected := c.quorumConnected()
			if connected == 1 {
				single++
			}
			ticks := 0
			for ; !c.acceptsWrite() && (connected > 0 || ticks < electionTicks); ticks++ {
				if c.tick(); ticks == 5*electionTicks {
					t.Fatalf("seed %d, change %d: %d of %d servers reach a majority, but none accepts a write", seed, change, connected, c.nodes)
				}
			}
			if connected > 0 {
				worst = max(worst, ticks)
			}
			c.sim.Log()
		}
	}
	t.Logf("the slowest recovery took %.1f election timeouts; in %d cases only one server reached a majority", float64(worst)/electionTicks, single)
	if single < seeds/3 {
		t.Errorf("only one server reached a majority in %d cases: too few for a meaningful test", single)
	}
}
