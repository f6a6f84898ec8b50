package adaptertest

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"nines/adapters/disk"
	"nines/adapters/host/inproc"
	"nines/adapters/link"
	"nines/adapters/replica"
	"nines/bench"
	"nines/chaos"
	"nines/internal/testenv"
)

// Storms runs one cluster under random faults for each seed from 1 to n. Nodes are killed, even a
// majority at once and sometimes with a torn log tail, and are then restarted, or replaced by empty
// nodes if the system supports that. Links are partitioned in one or both directions, delayed, lossy,
// clogged, reset and rate-limited, and duplicate and reorder messages. Disks are slow, snapshots are
// frequent, and logs are short. Afterwards the nodes must converge, and the history with final reads
// must be linearizable.
func Storms(t *testing.T, s System, n uint64) {
	s.effort = testenv.EffortOf(t)
	s.effort.Storms = n
	storms(t, s.withClock(), n, registers)
}

// A load starts the clients of a storm, which run for period. The wait function returns when they have
// finished. The check function checks their history and the final state, and returns the number of
// successful operations.
type load func(c *cluster, period time.Duration) (wait func(), judge func() (ok int))

// runStorms runs the storms of the suite in a subtest.
func runStorms(t *testing.T, name string, s System, l load) {
	t.Run(name, func(t *testing.T) {
		storms(t, s, testenv.MostStorms, l)
		s.skipIfIncomplete(t)
	})
}

// storms runs the seeds from 1 to n, plus the effort's offset. With less than the full effort, it stops as soon
// as enough operations have succeeded.
func storms(t *testing.T, s System, n uint64, l load) {
	s.effort.Thinning = 1 // few operations succeed in a storm even at the full request rate
	ok := 0
	enough := 3 * s.Nodes * int(n)
	for i := uint64(1); i <= n && (i <= s.effort.Storms || ok < enough); i++ {
		seed := s.effort.SeedOffset + i
		t.Run(fmt.Sprintf("seed %d", seed), func(t *testing.T) {
			s.clock.run(t, func(t *testing.T) {
				rnd := rand.New(rand.NewPCG(seed, 0))
				c := start(t, s, randomConfig(rnd))
				defer c.stop()
				ok += c.storm(rnd, l)
			})
			s.skipIfIncomplete(t)
		})
	}
	t.Logf("%d operations succeeded", ok)
	switch {
	case ok >= enough || s.Nodes <= 1: // a single-node cluster is exempt: it is down most of the time
	case s.effort.SeedOffset != 0: // new seeds can miss the count by chance, so the fixed seeds decide
		s.effort.SeedOffset = 0
		storms(t, s, n, l)
	default:
		t.Errorf("%d operations succeeded in %d storms: too few for a meaningful test", ok, n)
	}
}

// randomConfig returns a function that randomizes the network, disk and batch settings of a storm.
func randomConfig(rnd *rand.Rand) func(*inproc.Config) {
	return func(cfg *inproc.Config) {
		between := func(from, to int) int { return from + rnd.IntN(to-from+1) }
		rtt := make([][]time.Duration, len(cfg.Nodes))
		for i := range rtt {
			rtt[i] = make([]time.Duration, len(cfg.Nodes))
			for j := range rtt {
				if i != j {
					rtt[i][j] = time.Duration(between(0, 80)) * 250 * time.Microsecond
				}
			}
		}
		profile, err := link.Table(rtt)
		if err != nil {
			panic(err) // the table above is always valid
		}
		cfg.Seed = rnd.Uint64()
		cfg.Links = link.Config{Profile: profile}
		cfg.Disk = disk.Config{SyncLatency: time.Duration(between(0, 10)) * time.Millisecond, SegmentBytes: 4 << 10}
		cfg.Batch = replica.Batch{
			MaxBytes: 1 << between(8, 20), MaxEntries: between(1, 64),
			SnapshotEvery: uint64(between(5, 50)), Trailing: uint64(between(0, 10)),
		}
	}
}

func (c *cluster) storm(rnd *rand.Rand, l load) (ok int) {
	c.t.Helper()
	const period = 6 * time.Second
	base := time.Now()
	wait, check := l(c, period)
	defer wait() // the cluster must outlive its clients, even if the test fails
	s := &injector{c: c, rnd: rnd}
	for time.Since(base) < period-time.Second {
		s.inject()
		time.Sleep(time.Duration(rnd.IntN(300)) * time.Millisecond)
	}
	s.healAll()
	wait()
	c.ready()
	c.converge()
	return check()
}

// registers is the storm load whose clients read and write single keys.
func registers(c *cluster, period time.Duration) (wait func(), check func() (ok int)) {
	end := c.startClients(period, 2*len(c.Nodes()), c.readOrWrite(2*len(c.Nodes())))
	check = func() int {
		h := end()
		ok := h.count(bench.OK)
		history := append(h.samples, c.readBack(h.base)...)
		if !c.s.Stale {
			c.wantLinearizable(history)
		}
		return ok
	}
	return func() { end() }, check
}

// readBack reads every key that the clients use, on every node.
func (c *cluster) readBack(base time.Time) []bench.Sample {
	c.t.Helper()
	var out []bench.Sample
	for i, n := range c.Nodes() {
		cl := c.session(n)
		for key := range c.keys() {
			s := bench.Sample{Session: c.sessions, Node: uint16(i), Key: key, Kind: bench.Read, Class: bench.Final, Outcome: bench.OK, Sent: time.Since(base)}
			s.Result = c.read(cl, key)
			s.Due, s.Done = s.Sent, time.Since(base)
			out = append(out, s)
		}
	}
	return out
}

// injector injects random faults into a cluster.
type injector struct {
	c         *cluster
	rnd       *rand.Rand
	down      []string
	heals     []func() // one heal function per active fault
	replacing string   // node whose replacement timed out and must be retried

	transferees []string // the targets of leadership transfers so far
}

func (s *injector) inject() {
	kinds := 10
	switch {
	case s.c.s.Synchronous:
		kinds = 5
	case chaos.CapsOf(s.c.host).Lacks(chaos.CanMember|chaos.CanTransfer) == 0:
		kinds = 13
	}
	switch s.rnd.IntN(kinds) {
	case 0:
		if s.c.s.Synchronous {
			s.kill()
		} else {
			s.crashLoop()
		}
	case 1, 2:
		s.kill()
	case 3, 4:
		s.restart()
	case 5:
		s.injectLinkFault(chaos.LinkFault{Cut: true})
	case 6:
		s.isolate()
	case 7:
		s.injectLinkFault(s.partialFault())
	case 8:
		s.slowDisk()
	case 9:
		s.heal()
	case 10, 11:
		s.join()
	case 12:
		s.transferLeader()
	}
}

func (s *injector) randomNode() string {
	nodes := s.c.Nodes()
	return nodes[s.rnd.IntN(len(nodes))]
}

// kill kills a node. Its unsynced writes are lost or torn.
func (s *injector) kill() {
	n := s.randomNode()
	if slices.Contains(s.down, n) {
		return
	}
	if s.rnd.IntN(2) == 0 {
		heal, err := s.c.HurtDisk(n, chaos.DiskFault{Tear: s.rnd.Uint64()})
		if err != nil {
			s.c.t.Fatal(err)
		}
		defer heal()
	}
	s.c.kill(n)
	s.down = append(s.down, n)
}

// crashLoop kills and immediately restarts a node, up to four times, while its messages are still in
// flight.
func (s *injector) crashLoop() {
	n := s.randomNode()
	if slices.Contains(s.down, n) {
		return
	}
	late := chaos.LinkFault{Duplicate: s.rnd.Float64(), Reorder: s.rnd.Float64(), Late: time.Duration(1+s.rnd.IntN(1000)) * time.Millisecond}
	for _, other := range s.c.Nodes() {
		for _, l := range [][2]string{{n, other}, {other, n}} {
			if heal, ok := s.hurtLink(l[0], l[1], late); ok {
				defer heal()
			}
		}
	}
	life := 1 + s.rnd.IntN(1000)
	for range 1 + s.rnd.IntN(4) {
		time.Sleep(time.Duration(s.rnd.IntN(life)) * time.Millisecond)
		s.c.kill(n)
		s.c.restart(n)
	}
}

func (s *injector) restart() {
	if len(s.down) > 0 {
		i := s.rnd.IntN(len(s.down))
		s.c.restart(s.down[i])
		s.down = slices.Delete(s.down, i, i+1)
	}
}

// join replaces a running node with an empty one. Without a majority the replacement times out, and must
// be completed before another starts. Otherwise two of three nodes could be lost for good.
func (s *injector) join() {
	n := s.randomNode()
	if s.replacing != "" {
		n = s.replacing
	}
	if slices.Contains(s.down, n) {
		return
	}
	s.replacing = n
	ctx, cancel := context.WithTimeout(s.c.t.Context(), 2*timing.Election)
	defer cancel()
	if _, err := s.c.members().Join(ctx, n); err == nil {
		s.replacing = ""
	}
}

// transferLeader attempts a leadership transfer, which may fail. Each node is the target once at most. In hashicorp/raft
// v1.7.3, a second transfer to an unreachable follower can make that leader refuse writes for good, in later terms too.
func (s *injector) transferLeader() {
	to := s.randomNode()
	if slices.Contains(s.transferees, to) {
		return
	}
	s.transferees = append(s.transferees, to)
	ctx, cancel := context.WithTimeout(s.c.t.Context(), timing.Heartbeat)
	defer cancel()
	_ = s.c.leaders().TransferLeader(ctx, to)
}

func (s *injector) isolate() {
	if !s.c.s.lacksLinkFaults() {
		s.heals = append(s.heals, s.c.isolate(s.randomNode()))
	}
}

func (s *injector) injectLinkFault(f chaos.LinkFault) {
	if heal, ok := s.hurtLink(s.randomNode(), s.randomNode(), f); ok {
		s.heals = append(s.heals, heal)
	}
}

// hurtLink injects the part of a fault that the system supports. It returns false if there is no such link.
func (s *injector) hurtLink(from, to string, f chaos.LinkFault) (heal func(), ok bool) {
	if from == to || s.c.s.lacksLinkFaults() {
		return nil, false
	}
	if s.c.s.unsupported&chaos.CanDouble != 0 {
		f.Duplicate = 0
	}
	end, err := s.c.HurtLink(from, to, f)
	if err != nil {
		s.c.t.Fatal(err)
	}
	return func() { end() }, true
}

// partialFault returns a random network fault other than a partition.
func (s *injector) partialFault() chaos.LinkFault {
	d := time.Duration(1+s.rnd.IntN(100)) * time.Millisecond
	switch s.rnd.IntN(5) {
	case 0:
		return chaos.LinkFault{Loss: s.rnd.Float64(), Delay: d, Jitter: d / 2}
	case 1:
		return chaos.LinkFault{Rate: 1 + s.rnd.Int64N(1<<20)}
	case 2:
		return chaos.LinkFault{Clog: true}
	case 3:
		return chaos.LinkFault{Reset: true}
	default:
		return chaos.LinkFault{Duplicate: s.rnd.Float64(), Reorder: s.rnd.Float64(), Late: d}
	}
}

func (s *injector) slowDisk() {
	heal, err := s.c.HurtDisk(s.randomNode(), chaos.DiskFault{SyncDelay: time.Duration(s.rnd.IntN(200)) * time.Millisecond})
	if err != nil {
		s.c.t.Fatal(err)
	}
	s.heals = append(s.heals, func() { heal() })
}

func (s *injector) heal() {
	if len(s.heals) > 0 {
		i := s.rnd.IntN(len(s.heals))
		s.heals[i]()
		s.heals = slices.Delete(s.heals, i, i+1)
	}
}

func (s *injector) healAll() {
	for len(s.heals) > 0 {
		s.heal()
	}
	for len(s.down) > 0 {
		s.restart()
	}
	for range 20 {
		if s.replacing != "" {
			s.join()
		}
	}
	if s.replacing != "" {
		s.c.t.Errorf("%s cannot be replaced after all faults healed", s.replacing)
	}
}
