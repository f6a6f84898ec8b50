package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/lni/dragonboat/v4"
	"github.com/lni/dragonboat/v4/client"
	"github.com/lni/dragonboat/v4/config"
	"github.com/lni/dragonboat/v4/logger"
	"github.com/lni/dragonboat/v4/plugin/tan"
	"github.com/lni/dragonboat/v4/raftio"
	pb "github.com/lni/dragonboat/v4/raftpb"
	"github.com/lni/dragonboat/v4/statemachine"

	"nines/adapters/kv"
	"nines/adapters/replica"
	"nines/bench"
)

// A dragonboatCluster is three NodeHosts with one replica each. It uses the default configuration,
// except for the shared settings and the newer, faster Tan log.
type dragonboatCluster struct{ hosts []*dragonboat.NodeHost }

// shard is the ID of the only shard.
const shard = 1

func startDragonboat(dir string) (*cluster, error) {
	for _, part := range []string{"dragonboat", "config", "raft", "raftpb", "rsm", "tan", "transport"} {
		logger.GetLogger(part).SetLevel(logger.CRITICAL) // keep log output out of the table
	}
	members := map[uint64]dragonboat.Target{}
	for i, name := range nodes {
		members[uint64(i)+1] = name
	}
	b, network := &dragonboatCluster{}, &memNetwork{hosts: map[string]*memTransport{}}
	for i, name := range nodes {
		host, err := dragonboat.NewNodeHost(config.NodeHostConfig{
			NodeHostDir: filepath.Join(dir, name), RaftAddress: name, RTTMillisecond: 1,
			Expert: config.ExpertConfig{TransportFactory: network, LogDBFactory: tan.Factory},
		})
		if err != nil {
			return nil, errors.Join(err, b.Close())
		}
		b.hosts = append(b.hosts, host)
		err = host.StartReplica(members, false, func(uint64, uint64) statemachine.IStateMachine { return &store{kv.New()} }, config.Config{
			ShardID: shard, ReplicaID: uint64(i) + 1, CheckQuorum: true, PreVote: true,
			HeartbeatRTT: uint64(heartbeat.Milliseconds()), ElectionRTT: uint64(election.Milliseconds()),
			SnapshotEntries: snapshotEvery, CompactionOverhead: trailing,
		})
		if err != nil {
			return nil, errors.Join(err, b.Close())
		}
	}
	return awaitLeader(b, func() int {
		id, _, known, err := b.hosts[0].GetLeaderID(shard)
		if err != nil || !known {
			return -1
		}
		return int(id) - 1
	})
}

// Nodes implements [bench.Cluster].
func (*dragonboatCluster) Nodes() []string { return nodes }

// Dial implements [bench.Cluster].
func (b *dragonboatCluster) Dial(_ context.Context, node string, session uint64) (bench.Client, error) {
	host := b.hosts[slices.Index(nodes, node)]
	return &dragonboatSession{host: host, as: host.GetNoOPSession(shard), id: session}, nil
}

// Close implements [bench.Cluster].
func (b *dragonboatCluster) Close() error {
	for _, h := range b.hosts {
		h.Close()
	}
	return nil
}

// A dragonboatSession proposes one command at a time. As in the other clusters, the state machine
// deduplicates commands, so it uses a no-op dragonboat session.
type dragonboatSession struct {
	host    *dragonboat.NodeHost
	as      *client.Session
	id, seq uint64
	buf     []byte
}

// Do implements [bench.Client] by proposing op as a state machine command.
func (s *dragonboatSession) Do(_ context.Context, op *bench.Op) (bench.Reply, error) {
	s.seq++
	call := replica.Call{Session: s.id, Seq: s.seq, Op: *op}
	s.buf = call.Command().AppendTo(s.buf[:0])
	request, err := s.host.Propose(s.as, s.buf, time.Minute)
	if err != nil {
		return bench.Reply{}, err
	}
	defer request.Release()
	r := <-request.ResultC()
	if !r.Completed() {
		return bench.Reply{}, fmt.Errorf("the proposal was not completed: %+v", r)
	}
	return bench.Reply{Value: r.GetResult().Value}, nil
}

// Close implements [bench.Client].
func (*dragonboatSession) Close() error { return nil }

// A store adapts package kv to dragonboat's state machine interface.
type store struct{ kv *kv.State }

func (s *store) Update(e statemachine.Entry) (statemachine.Result, error) {
	_, reply, err := s.kv.Apply(e.Index, e.Cmd)
	return statemachine.Result{Value: reply.Value}, err
}

func (s *store) Lookup(any) (any, error) { return nil, errors.New("reads are not supported") }

func (s *store) SaveSnapshot(w io.Writer, _ statemachine.ISnapshotFileCollection, _ <-chan struct{}) error {
	_, err := w.Write(s.kv.Snapshot())
	return err
}

func (s *store) RecoverFromSnapshot(r io.Reader, _ []statemachine.SnapshotFile, _ <-chan struct{}) error {
	b, err := io.ReadAll(r)
	if err != nil {
		return err
	}
	return s.kv.Restore(b)
}

func (*store) Close() error { return nil }

// A memNetwork connects NodeHosts within one process. Like package link, it passes messages without
// encoding them, which spares dragonboat serialization and two trips through the kernel.
type memNetwork struct {
	mu    sync.Mutex
	hosts map[string]*memTransport
}

// Create implements [config.TransportFactory].
func (s *memNetwork) Create(host config.NodeHostConfig, take raftio.MessageHandler, _ raftio.ChunkHandler) raftio.ITransport {
	s.mu.Lock()
	defer s.mu.Unlock()
	p := &memTransport{network: s, take: take}
	s.hosts[host.RaftAddress] = p
	return p
}

// Validate implements [config.TransportFactory].
func (*memNetwork) Validate(string) bool { return true }

// A memTransport is one host's attachment to a memNetwork.
type memTransport struct {
	network *memNetwork
	mu      sync.RWMutex // read-locked during a delivery
	take    raftio.MessageHandler
}

var errNotConnected = errors.New("the host is not connected")

// SendMessageBatch delivers messages to this host. It copies everything that the sender may reuse, which
// is all but the commands.
func (p *memTransport) SendMessageBatch(b pb.MessageBatch) error {
	p.mu.RLock()
	defer p.mu.RUnlock()
	if p.take == nil {
		return errNotConnected
	}
	b.Requests = slices.Clone(b.Requests)
	for i := range b.Requests {
		b.Requests[i].Entries = slices.Clone(b.Requests[i].Entries)
	}
	p.take(b)
	return nil
}

func (p *memTransport) GetConnection(_ context.Context, to string) (raftio.IConnection, error) {
	p.network.mu.Lock()
	defer p.network.mu.Unlock()
	if other := p.network.hosts[to]; other != nil {
		return memConnection{other}, nil
	}
	return nil, errNotConnected
}

func (*memTransport) GetSnapshotConnection(context.Context, string) (raftio.ISnapshotConnection, error) {
	return nil, errors.New("a follower fell behind the compacted log, and snapshots cannot be sent")
}

func (*memTransport) Name() string { return "in-process" }
func (*memTransport) Start() error { return nil }

// Close returns once no more messages can be delivered to the host.
func (p *memTransport) Close() error {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.take = nil
	return nil
}

// A memConnection is a connection to a host. Closing it leaves the host attached.
type memConnection struct{ *memTransport }

func (memConnection) Close() {}
