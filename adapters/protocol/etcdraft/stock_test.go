package etcdraft_test

import (
	"context"
	"encoding/binary"
	"io"
	"log"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"

	"nines/adapters/link"
	"nines/adapters/protocol/etcdraft"
	"nines/testbed/support/stocktest"
)

// The library has no transport, so the reference is the loop around raft.Node that its documentation describes.
func TestAgainstNodeLoop(t *testing.T) {
	synchronous := open(t, func(c *etcdraft.Config) { c.SyncWrites = true })
	t.Run("goroutines", func(t *testing.T) { stocktest.Compare(t, stocktest.Adapter{Open: synchronous}, startStock) })
	t.Run("event loop", func(t *testing.T) {
		stocktest.Compare(t, stocktest.Adapter{Open: synchronous, EventLoop: true}, startStock)
	})
}

type stockNode struct {
	raft.Node
	storage  *raft.MemoryStorage
	port     *link.Endpoint
	proposed atomic.Uint64
	waiting  sync.Map // a channel for each proposal's number
}

func startStock(t *testing.T, ports []*link.Endpoint) (write func() error) {
	var nodes []*stockNode
	var running sync.WaitGroup
	t.Cleanup(running.Wait)
	for i, port := range ports {
		n := &stockNode{storage: raft.NewMemoryStorage(), port: port}
		members := &pb.SnapshotMetadata{Index: new(uint64(1)), Term: new(uint64(1)), ConfState: &pb.ConfState{Voters: []uint64{1, 2, 3}}}
		if err := n.storage.ApplySnapshot(&pb.Snapshot{Metadata: members}); err != nil {
			t.Fatal(err)
		}
		n.Node = raft.RestartNode(&raft.Config{ // with the values of the etcd server
			ID: uint64(i + 1), Storage: n.storage, Logger: &raft.DefaultLogger{Logger: log.New(io.Discard, "", 0)},
			HeartbeatTick: 1, ElectionTick: 10, MaxSizePerMsg: 1 << 20, MaxInflightMsgs: 512, CheckQuorum: true, PreVote: true,
		})
		port.Handle(func(_ string, m any) { _ = n.Step(t.Context(), m.(*pb.Message)) }) // it fails only at the end
		running.Go(func() { n.run(t) })
		nodes = append(nodes, n)
	}
	leader := nodes[slices.Index(stocktest.Nodes(), stocktest.Leader)]
	if err := leader.Campaign(t.Context()); err != nil {
		t.Fatal(err)
	}
	return func() error { return leader.write(t.Context()) }
}

func (n *stockNode) write(ctx context.Context) error {
	number := n.proposed.Add(1)
	applied := make(chan struct{})
	n.waiting.Store(number, applied)
	if err := n.Propose(ctx, binary.BigEndian.AppendUint64(nil, number)); err != nil {
		return err
	}
	<-applied
	return nil
}

func (n *stockNode) run(t *testing.T) {
	defer n.Stop()
	ticks := time.Tick(stocktest.Heartbeat)
	for {
		select {
		case <-t.Context().Done():
			return
		case <-ticks:
			n.Tick()
		case rd := <-n.Ready():
			if err := n.handle(rd); err != nil {
				t.Error(err)
			}
			n.Advance()
		}
	}
}

// handle overlaps the fsync with applying, and on the leader with sending, as the etcd server does.
func (n *stockNode) handle(rd raft.Ready) error {
	for _, e := range rd.CommittedEntries {
		if len(e.Data) == 0 {
			continue
		}
		if applied, ok := n.waiting.Load(binary.BigEndian.Uint64(e.Data)); ok {
			close(applied.(chan struct{}))
		}
	}
	if n.Status().RaftState == raft.StateLeader {
		n.send(rd.Messages)
	} else {
		defer n.send(rd.Messages)
	}
	if rd.MustSync {
		time.Sleep(stocktest.Fsync)
	}
	return n.storage.Append(rd.Entries)
}

func (n *stockNode) send(messages []*pb.Message) {
	for _, m := range messages {
		n.port.Send(stocktest.Nodes()[m.GetTo()-1], m, 0)
	}
}
