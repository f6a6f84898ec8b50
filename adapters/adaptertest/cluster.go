package adaptertest

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	"nines/adapters/disk"
	"nines/adapters/host/inproc"
	"nines/adapters/link"
	"nines/adapters/replica"
	"nines/bench"
	"nines/chaos"
	"nines/results/measure/shard"
)

// timing holds the protocol timeouts that every test of the suite uses.
var timing = replica.Timing{Heartbeat: 50 * time.Millisecond, Election: 500 * time.Millisecond}

// cluster is a running system under test, with helper methods.
type cluster struct {
	host
	t        *testing.T
	s        System
	sessions uint64
	targets  int                  // counter with which the method target cycles through the nodes
	installs chan string          // nodes that have received a snapshot
	tune     func(*inproc.Config) // adjusts the configuration; may be nil

	dismissed    atomic.Bool // ends the clients before their period is over
	tookSnapshot atomic.Bool
}

// A host has the cluster operations that all systems support. Optional ones are reached by type
// assertion.
type host interface {
	bench.Cluster
	bench.Inspector
	bench.Coster
	chaos.Killer
	chaos.Crasher
	chaos.Linker
	chaos.Disker
	BreakDisk(node string) error
}

// members and leaders may be called only for systems that support membership changes and leadership
// transfer.
func (c *cluster) members() chaos.Memberer { return c.host.(chaos.Memberer) }
func (c *cluster) leaders() chaos.Leaderer { return c.host.(chaos.Leaderer) }

func start(t *testing.T, s System, tune func(*inproc.Config)) *cluster {
	c := &cluster{t: t, s: s, installs: make(chan string, 1000), tune: tune}
	c.host = c.boot(replica.ServerConfig{})
	return c
}

func (c *cluster) boot(server replica.ServerConfig) host {
	c.t.Helper()
	var names []string
	for i := range c.s.Nodes {
		names = append(names, fmt.Sprintf("n%d", i+1))
	}
	lan, err := link.ParseProfile("lan")
	if err != nil {
		c.t.Fatal(err)
	}
	cfg := inproc.Config{
		Nodes:  names,
		Links:  link.Config{Profile: lan},
		Disk:   disk.Config{SyncLatency: time.Millisecond},
		Timing: timing,
		Batch:  replica.Batch{MaxBytes: 1 << 20, MaxEntries: 64, SnapshotEvery: 100, Trailing: 20},
		Server: server,
		Seed:   1,
		Lacks:  c.s.unsupported,

		Staggered: !c.s.clock.real.Load(),
		OwnFiles:  c.s.ownFiles,
		Events: func(_ time.Time, e bench.Event) {
			switch e.Kind {
			case bench.EventInstalling, bench.EventInstalled: // a node may use a snapshot before it is durable
				c.installs <- e.Node
			case bench.EventSnapshot:
				c.tookSnapshot.Store(true)
			case bench.EventRewound:
				c.t.Errorf("the applied index of %s fell %s without a restart, when it restored a snapshot", e.Node, e.Detail)
			case bench.EventFailed:
				c.t.Logf("node %s failed: %s", e.Node, e.Detail)
			}
		},
	}
	cfg.Leaderless = c.s.Leaderless || c.s.Partitioned && c.s.replicas == 0
	if c.s.replicas > 0 {
		cfg.Shards = shard.ConsecutiveMap(names, c.s.replicas, c.s.owner)
	}
	if c.tune != nil {
		c.tune(&cfg)
	}
	var h host
	if c.s.queued {
		h, err = inproc.Queue(cfg, c.s.Open)
	} else {
		h, err = inproc.Start(cfg, c.s.Open)
	}
	if err != nil {
		c.t.Fatalf("start: %v", err)
	}
	return h
}

func (c *cluster) stop() {
	if err := c.Close(); err != nil {
		c.t.Errorf("close: %v", err)
	}
}

// session opens a session with a node.
func (c *cluster) session(node string) bench.Client {
	c.t.Helper()
	c.sessions++
	cl, err := c.Dial(c.t.Context(), node, c.sessions)
	if err != nil {
		c.t.Fatalf("dial %s: %v", node, err)
	}
	return cl
}

// do performs an operation that must succeed within 30 seconds.
func (c *cluster) do(cl bench.Client, op bench.Op) bench.Reply {
	c.t.Helper()
	ctx, cancel := context.WithTimeout(c.t.Context(), 30*time.Second)
	defer cancel()
	if op.Size == 0 {
		op.Size = 16
	}
	r, err := cl.Do(ctx, &op)
	for c.s.Partitioned && isRejected(err) && ctx.Err() == nil {
		time.Sleep(timing.Heartbeat)
		r, err = cl.Do(ctx, &op)
	}
	if ctx.Err() != nil && err != nil && c.lacksLeader() {
		c.t.Fatalf("no leader was elected within 30 s, so a %v of key %d got no response:%s", op.Kind, op.Key, c.describeNodes())
	}
	if err != nil {
		c.t.Fatalf("%v of key %d: %v%s", op.Kind, op.Key, err, c.describeNodes())
	}
	return r
}

func (c *cluster) write(cl bench.Client, key, id uint64) {
	c.t.Helper()
	c.do(cl, bench.Op{Kind: bench.Write, Key: key, Arg: id})
}

func (c *cluster) read(cl bench.Client, key uint64) uint64 {
	c.t.Helper()
	return c.do(cl, bench.Op{Kind: bench.Read, Key: key}).Value
}

// ready waits until the cluster can serve requests.
func (c *cluster) ready() {
	c.t.Helper()
	if !c.s.Partitioned {
		c.leader()
	}
}

// target returns the node on which to inject a fault: the leader or, in a sharded system, each node in
// turn.
func (c *cluster) target() string {
	c.t.Helper()
	if !c.s.Partitioned {
		return c.leader()
	}
	c.targets++
	return c.Nodes()[c.targets%len(c.Nodes())]
}

// leader waits until all running nodes agree on a leader. In a leaderless system it returns any running
// node.
func (c *cluster) leader() string {
	c.t.Helper()
	for range 1000 {
		if l := c.agreed(); l != "" {
			return l
		}
		time.Sleep(20 * time.Millisecond)
	}
	if c.lacksLeader() {
		c.t.Fatalf("no leader was elected within 20 s:%s", c.describeNodes())
	}
	c.t.Fatalf("the nodes have not agreed on a leader after 20 s:%s", c.describeNodes())
	return ""
}

func (c *cluster) agreed() string {
	var leader string
	for _, n := range c.Nodes() {
		s := c.Status(n)
		if !s.Up {
			continue
		}
		if c.s.Leaderless {
			return n
		}
		if s.Leader == "" || leader != "" && s.Leader != leader || !c.Status(s.Leader).Up {
			return ""
		}
		leader = s.Leader
	}
	return leader
}

func (c *cluster) follower() string {
	leader := c.leader()
	for _, n := range c.Nodes() {
		if n != leader {
			return n
		}
	}
	return leader
}

// converge waits until all nodes have applied the same commands or, in a sharded system, until no locks
// or in-doubt transactions remain.
func (c *cluster) converge() {
	c.t.Helper()
	for range 1000 {
		if c.same() {
			return
		}
		time.Sleep(20 * time.Millisecond)
	}
	c.t.Fatalf("the nodes have not converged after 20 s: %s%s", c.whyNotConverged(), c.describeNodes())
}

func (c *cluster) same() bool {
	first := c.Status(c.Nodes()[0])
	for _, n := range c.Nodes() {
		s := c.Status(n)
		if !s.Up || s.Locks > 0 || s.InDoubt > 0 {
			return false
		}
		if !c.s.Partitioned && (s.Applied != first.Applied || s.Digest != first.Digest) {
			return false
		}
	}
	return true
}

// kill simulates a power loss. A node with its own files only crashes.
func (c *cluster) kill(node string) {
	c.t.Helper()
	end := c.Kill
	if c.s.ownFiles {
		end = c.Crash
	}
	if err := end(node); err != nil {
		c.t.Fatal(err)
	}
}

func (c *cluster) restart(node string) {
	c.t.Helper()
	if err := c.Restart(c.t.Context(), node); err != nil {
		c.t.Fatal(err)
	}
}

func isRejected(err error) bool { return errors.Is(err, bench.ErrRejected) }

// powerCycle kills all nodes, restarts them, and waits until they agree.
func (c *cluster) powerCycle() {
	c.t.Helper()
	for _, n := range c.Nodes() {
		c.kill(n)
	}
	for _, n := range c.Nodes() {
		c.restart(n)
	}
	c.ready()
	c.converge()
}
