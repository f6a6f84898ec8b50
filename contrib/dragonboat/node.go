package dragonboat

import (
	"context"
	"fmt"
	"slices"
	"sync"

	"github.com/lni/dragonboat/v4"
	"github.com/lni/dragonboat/v4/client"
	"github.com/lni/dragonboat/v4/statemachine"
	"github.com/lni/vfs"

	"nines/adapters/kv"
	"nines/adapters/replica"
	"nines/bench"
)

// A node is a NodeHost of the library, with one replica.
type node struct {
	env     replica.Env
	ids     replicaIDs
	self    replica.Member
	host    *dragonboat.NodeHost
	session *client.Session

	alive    context.Context // ends when the node fails or is closed
	stop     context.CancelFunc
	requests sync.WaitGroup // the goroutines that use host, which must be closed after them
	closing  sync.Once

	proposals queue
	reads     queue

	mu            sync.Mutex // never held while waiting
	state         *kv.State
	waiters       replica.Waiters
	leader        replica.Member // zero if unknown
	term          uint64
	removed       bool
	leadership    context.Context // ends when leader or term changes, or the node stops
	endLeadership context.CancelFunc
}

// open is a [replica.Open].
func (s settings) open(env replica.Env) (replica.Replica, error) {
	if err := checkTiming(env.Timing); err != nil {
		return nil, err
	}
	silenceLoggers()
	n := &node{
		env:   env,
		ids:   slices.Concat(env.Members, env.Spares),
		self:  replica.Member{Node: env.ID, Life: env.Life},
		state: kv.New(),
	}
	n.alive, n.stop = context.WithCancel(context.Background())
	n.leadership, n.endLeadership = context.WithCancel(n.alive)

	files := vfs.NewMem()
	log, err := openLog(env.Disk, files, n.report, n.fail)
	if err != nil {
		return nil, err
	}
	network := &transport{port: env.Link, self: n.ids.of(n.self), alive: n.alive}
	cfg := hostConfig(env.ID, env.Timing, files)
	cfg.RaftEventListener = listener{n}
	cfg.SystemEventListener = listener{n}
	cfg.Expert.Engine = engineConfig()
	cfg.Expert.LogDBFactory = log
	cfg.Expert.TransportFactory = network
	if n.host, err = dragonboat.NewNodeHost(cfg); err != nil {
		return nil, fmt.Errorf("create the NodeHost: %w", err)
	}
	n.session = n.host.GetNoOPSession(shardID) // kv.State removes duplicates, as in the other systems

	newMachine := func(_, _ uint64) statemachine.IConcurrentStateMachine { return machine{n} }
	replicaConfig := s.replicaConfig(n.ids.of(n.self), env.Timing, env.Batch)
	if err := n.host.StartConcurrentReplica(n.initialMembers(), env.Join, newMachine, replicaConfig); err != nil {
		n.host.Close()
		return nil, fmt.Errorf("start the replica: %w", err)
	}
	n.startPipelines()
	env.Link.Handle(network.receive)
	return n, nil
}

// Status implements [replica.Replica]. The library does not publish its commit index.
func (n *node) Status() bench.Status {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.alive.Err() != nil {
		return bench.Status{}
	}
	applied := n.state.Applied()
	return bench.Status{Up: true, Leader: n.leader.Node, Term: n.term, Committed: applied, Applied: applied, Digest: n.state.Digest()}
}

// Close implements [replica.Replica].
func (n *node) Close() error {
	n.silence()
	n.requests.Wait()
	n.closing.Do(n.host.Close)
	return nil
}

// fail stops the node after a disk error. The library would panic, and so end all nodes of the process.
func (n *node) fail(err error) {
	if n.silence() {
		n.env.Events(bench.Event{Kind: bench.EventFailed, Detail: err.Error()})
		n.env.Log.Error("node failed", "node", n.env.ID, "err", err)
	}
}

// silence keeps everything that the library still does from reaching clients and other nodes.
func (n *node) silence() (wasAlive bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	wasAlive = n.alive.Err() == nil
	n.stop()
	n.waiters.Fail(replica.ErrLost)
	return wasAlive
}

func (n *node) report(e bench.Event) {
	if n.alive.Err() == nil {
		n.env.Events(e)
	}
}
