package etcdraft_test

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"nines/adapters/disk"
	"nines/adapters/host/inproc"
	"nines/adapters/link"
	"nines/adapters/protocol/etcdraft"
	"nines/adapters/replica"
	"nines/bench"
	"nines/chaos"
	"nines/internal/testenv"
	"nines/testbed/support/golden"
)

const heartbeat, election = 50 * time.Millisecond, 500 * time.Millisecond

// cluster is three nodes that have a leader.
type cluster struct {
	*inproc.Cluster
	t      *testing.T
	leader string
	events chan bench.Event
}

// start starts a cluster whose nodes are rtt apart.
func start(t *testing.T, rtt time.Duration, change func(*inproc.Config)) *cluster {
	t.Helper()
	return startWith(t, nil, rtt, change)
}

func startWith(t *testing.T, config func(*etcdraft.Config), rtt time.Duration, change func(*inproc.Config)) *cluster {
	t.Helper()
	return startOpen(t, open(t, config), rtt, change)
}

func startOpen(t *testing.T, open replica.Open, rtt time.Duration, change func(*inproc.Config)) *cluster {
	t.Helper()
	profile, err := link.Table([][]time.Duration{{0, rtt, rtt}, {rtt, 0, rtt}, {rtt, rtt, 0}})
	if err != nil {
		t.Fatal(err)
	}
	c := &cluster{t: t, events: make(chan bench.Event, 1000)}
	cfg := inproc.Config{
		Nodes:  []string{"n1", "n2", "n3"},
		Links:  link.Config{Profile: profile},
		Disk:   disk.Config{SyncLatency: time.Millisecond},
		Timing: replica.Timing{Heartbeat: heartbeat, Election: election},
		Batch:  replica.Batch{MaxBytes: 1 << 20, MaxEntries: 64, SnapshotEvery: 100, Trailing: 20},
		Events: func(_ time.Time, e bench.Event) { c.events <- e },
	}
	if change != nil {
		change(&cfg)
	}
	if c.Cluster, err = inproc.Start(cfg, open); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := c.Close(); err != nil {
			t.Error(err)
		}
	})
	for c.Status("n1").Leader == "" || c.Status("n2").Leader != c.Status("n3").Leader {
		time.Sleep(heartbeat)
	}
	time.Sleep(election) // let the leader commit an entry of its term
	c.leader = c.Status("n1").Leader
	return c
}

// do performs an operation on a node and returns its latency.
func (c *cluster) do(node string, session uint64, op bench.Op) (time.Duration, error) {
	c.t.Helper()
	ctx, cancel := context.WithTimeout(c.t.Context(), 30*time.Second)
	defer cancel()
	cl, err := c.Dial(ctx, node, session)
	if err != nil {
		c.t.Fatal(err)
	}
	if op.Kind != bench.Read {
		op.Size = 16
	}
	began := time.Now()
	_, err = cl.Do(ctx, &op)
	return time.Since(began), err
}

// isolate cuts all links of a node.
func (c *cluster) isolate(node string) (heal func()) {
	c.t.Helper()
	var heals []func() chaos.LinkHarm
	for _, other := range c.Nodes() {
		for _, way := range [][2]string{{node, other}, {other, node}} {
			if node == other {
				continue
			}
			h, err := c.HurtLink(way[0], way[1], chaos.LinkFault{Cut: true})
			if err != nil {
				c.t.Fatal(err)
			}
			heals = append(heals, h)
		}
	}
	return func() {
		for _, h := range heals {
			h()
		}
	}
}

// A read takes one round trip to the nearest follower, even if that is longer than a heartbeat interval.
func TestReadTakesARoundTrip(t *testing.T) {
	for _, rtt := range []time.Duration{0, time.Millisecond, 10 * heartbeat / 4, 3 * heartbeat} {
		t.Run(rtt.String(), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := start(t, rtt, nil)
				for i := range uint64(3) {
					took, err := c.do(c.leader, i+1, bench.Op{Kind: bench.Read, Key: 1})
					if err != nil || took != rtt {
						t.Errorf("it took %v (%v), want a round trip of %v", took, err, rtt)
					}
				}
			})
		})
	}
}

// Reads that arrive during a ReadIndex round share the next round.
func TestReadsShareRounds(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const rtt, readers = 20 * time.Millisecond, 100
		c := start(t, rtt, nil)
		before := c.Cost()
		took := make(chan time.Duration, readers)
		for i := range uint64(readers) {
			go func() {
				if i > 0 {
					time.Sleep(rtt / 2)
				}
				d, err := c.do(c.leader, i+1, bench.Op{Kind: bench.Read, Key: 1})
				if err != nil {
					t.Error(err)
				}
				took <- d
			}()
		}
		for range readers {
			if d := <-took; d > 2*rtt {
				t.Errorf("a read took %v", d)
			}
		}
		// The reads need two ReadIndex rounds of four messages each. The limit also allows for a
		// heartbeat or two.
		if n := c.Cost().Less(before).Messages; n > 16 {
			t.Errorf("%d reads took %d messages", readers, n)
		}
	})
}

// A ReadIndex round whose messages are lost is retried.
func TestLostReadRound(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := start(t, time.Millisecond, nil)
		heal := c.isolate(c.leader)
		const cut = 2*heartbeat + heartbeat/2
		time.AfterFunc(cut, heal)
		took, err := c.do(c.leader, 1, bench.Op{Kind: bench.Read, Key: 1})
		if err != nil || took < cut || took > cut+2*heartbeat {
			t.Errorf("it took %v (%v), and the links were cut for %v", took, err, cut)
		}
	})
}

// A leader that is deposed fails the reads that it could not confirm.
func TestDeposedLeaderFailsReads(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := start(t, time.Millisecond, func(cfg *inproc.Config) { cfg.Server.Reject = true })
		defer c.isolate(c.leader)()
		took, err := c.do(c.leader, 1, bench.Op{Kind: bench.Read, Key: 1})
		if bench.OutcomeOf(err) != bench.Rejected || took > 2*election+heartbeat {
			t.Errorf("%v after %v, want it rejected when the leader steps down", err, took)
		}
	})
}

// A write that a deposed leader had in its log may yet take effect.
func TestDeposedLeaderWritesAreUnknown(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := start(t, time.Millisecond, func(cfg *inproc.Config) { cfg.Server.Reject = true })
		defer c.isolate(c.leader)()
		took, err := c.do(c.leader, 1, bench.Op{Kind: bench.Write, Key: 1, Arg: 1})
		if bench.OutcomeOf(err) != bench.Unknown || took > 2*election+heartbeat {
			t.Errorf("%v after %v, want it unknown when the leader steps down", err, took)
		}
	})
}

// A follower whose disk fails rejects its own clients, and the other nodes are unaffected.
func TestFollowerWithABrokenDisk(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := start(t, time.Millisecond, nil)
		broken := "n1"
		if c.leader == broken {
			broken = "n2"
		}
		if err := c.BreakDisk(broken); err != nil {
			t.Fatal(err)
		}
		if _, err := c.do(c.leader, 1, bench.Op{Kind: bench.Write, Key: 1, Arg: 1}); err != nil {
			t.Error(err)
		}
		if _, err := c.do(broken, 2, bench.Op{Kind: bench.Read, Key: 1}); bench.OutcomeOf(err) != bench.Rejected {
			t.Errorf("a read on a node that has stopped: %v, want it rejected", err)
		}
	})
}

// If the leader's disk fails under load, every call completes, the node reports that it is down and why,
// and the others continue.
func TestLeaderWithABrokenDisk(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := start(t, time.Millisecond, nil)
		const clients = 20
		ends := make(chan error, clients)
		for i := range uint64(clients) {
			go func() {
				node := c.Nodes()[i%3]
				_, err := c.do(node, i+1, bench.Op{Kind: bench.Write, Key: i, Arg: i + 1})
				if node != c.leader && err != nil {
					t.Errorf("a client of %s, which is well: %v", node, err)
				}
				ends <- err
			}()
		}
		time.Sleep(100 * time.Microsecond)
		if err := c.BreakDisk(c.leader); err != nil {
			t.Fatal(err)
		}
		for range clients {
			<-ends
		}
		if s := c.Status(c.leader); s.Up {
			t.Errorf("%s is broken and says %+v", c.leader, s)
		}
		if _, err := c.do(c.leader, 100, bench.Op{Kind: bench.Write, Key: 1, Arg: 100}); bench.OutcomeOf(err) != bench.Rejected {
			t.Errorf("a write on a node that has stopped: %v, want it rejected", err)
		}
		failed := 0
		for len(c.events) > 0 {
			if e := <-c.events; e.Kind == bench.EventFailed && e.Node == c.leader {
				failed++
			}
		}
		if failed == 0 {
			t.Error("nobody said so")
		}
	})
}

// Batching works without size limits.
func TestNoBounds(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := start(t, time.Millisecond, func(cfg *inproc.Config) { cfg.Batch = replica.Batch{} })
		for i := range uint64(200) {
			if _, err := c.do(c.leader, 1, bench.Op{Kind: bench.Write, Key: i, Arg: i + 1}); err != nil {
				t.Fatal(err)
			}
		}
		for len(c.events) > 0 {
			if e := <-c.events; e.Kind == bench.EventSnapshot {
				t.Errorf("%s took a snapshot, though none was asked for", e.Node)
			}
		}
	})
}

// The library's lease can outlast the election of a new leader; see ReadLease. If this test fails
// because no read is stale, the library has changed, and lease reads may be declared linearizable.
func TestLeaseIsTooLong(t *testing.T) {
	if testing.Short() {
		t.Skip("adds no coverage for the race detector")
	}
	var stale int
	var last time.Duration // latest stale read, measured from the partition
	// The library draws its timeouts at random, so only some runs have a stale read.
	for run := 0; run < 50 && (run < testenv.Seeds(5, 50) || stale == 0); run++ {
		synctest.Test(t, func(t *testing.T) {
			c := startWith(t, func(c *etcdraft.Config) { c.Reads = etcdraft.ReadLease }, time.Millisecond,
				func(cfg *inproc.Config) { cfg.Server.Reject = true })
			other := c.Nodes()[0]
			if other == c.leader {
				other = c.Nodes()[1]
			}
			defer c.isolate(c.leader)()
			began := time.Now()
			for c.Status(other).Leader == c.leader || c.Status(other).Leader == "" {
				time.Sleep(time.Millisecond)
			}
			if _, err := c.do(c.Status(other).Leader, 1, bench.Op{Kind: bench.Write, Key: 1, Arg: 1}); err != nil {
				t.Fatal(err)
			}
			for session := uint64(2); ; session++ {
				if _, err := c.do(c.leader, session, bench.Op{Kind: bench.Read, Key: 1}); err != nil {
					break // the isolated leader has stepped down
				}
				stale++
				last = max(last, time.Since(began))
				time.Sleep(time.Millisecond)
			}
		})
	}
	if stale == 0 {
		t.Error("no read was stale")
	}
	if last > 2*election {
		t.Errorf("a read was stale %v after the cut, which is more than two election timeouts", last)
	}
}

func TestConfigValidate(t *testing.T) {
	for _, cfg := range []etcdraft.Config{
		etcdraft.DefaultConfig(),
		{Reads: etcdraft.ReadLease, PreVote: true, CheckQuorum: true},
		{Reads: etcdraft.ReadLocal, PreVote: true},
	} {
		if _, err := etcdraft.Open(cfg); err != nil {
			t.Errorf("%+v: %v", cfg, err)
		}
	}
	messages := golden.Open(t)
	for name, cfg := range map[string]etcdraft.Config{
		"no read mode":              {PreVote: true, CheckQuorum: true},
		"lease without checkquorum": {Reads: etcdraft.ReadLease, PreVote: true},
	} {
		_, err := etcdraft.Open(cfg)
		messages.Error(t, name, err)
	}
}
