package etcdraft

import (
	"fmt"
	"testing"

	pb "go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"
	"pgregory.net/rapid"

	"nines/adapters/replica"
	"nines/testbed/support/property"
)

// Member IDs are unique and map back to their members.
func TestMemberIDs(t *testing.T) {
	env := replica.Env{Members: []string{"a", "b", "c"}, Spares: []string{"d"}}
	seen := make(map[uint64]replica.Member)
	property.Check(t, func(t *rapid.T) {
		m := replica.Member{
			Node: rapid.SampledFrom([]string{"a", "b", "c", "d"}).Draw(t, "node"),
			Life: rapid.Uint64Range(0, 1<<40).Draw(t, "life"),
		}
		id := memberID(env, m)
		if got := member(env, id); got != m {
			t.Fatalf("%v has the id %x, which is that of %v", m, id, got)
		}
		if other, ok := seen[id]; ok && other != m {
			t.Fatalf("%v and %v have the id %x", m, other, id)
		}
		seen[id] = m
	})
	if ids := fmt.Sprint(memberID(env, replica.Member{Node: "c"}), initialConfState(env).Voters); ids != "3 [1 2 3]" {
		t.Errorf("the founders have the ids %s", ids)
	}
	for _, id := range []uint64{0, 5, 1 << incarnationShift} {
		if m := member(env, id); m != (replica.Member{}) {
			t.Errorf("the id %x is that of %v", id, m)
		}
	}
	if id := memberID(env, replica.Member{Node: "e"}); id != 0 {
		t.Errorf("a stranger has the id %x", id)
	}
}

// Messages for a previous incarnation of the node are dropped.
func TestMessagesForPreviousIncarnation(t *testing.T) {
	wake := make(chan struct{}, 1)
	n := &node{id: 1<<incarnationShift | 2, msgs: replica.NewInbox[*pb.Message](wake)}
	n.receive("n1", envelope{&pb.Message{To: new(uint64(2))}})
	if got := n.msgs.Take(); len(got) != 0 {
		t.Errorf("took %v", got)
	}
	n.receive("n1", envelope{&pb.Message{To: new(uint64(1<<incarnationShift | 2))}})
	if got := n.msgs.Take(); len(got) != 1 {
		t.Errorf("took %v", got)
	}
}

// Recovery takes the configuration from the snapshot, not from the initial membership, so a joint
// configuration survives a restart.
func TestRecoverConfiguration(t *testing.T) {
	_, s := newStore(t)
	joint := &pb.ConfState{Voters: []uint64{1, 3, 1<<incarnationShift | 2}, VotersOutgoing: []uint64{1, 2, 3}, AutoLeave: new(true)}
	snap := snapshotOf(7, 2)
	snap.conf = joint
	b, err := encodeSnapshot(snap)
	if err != nil {
		t.Fatal(err)
	}
	if err := s.SaveSnapshot(7, b); err != nil {
		t.Fatal(err)
	}
	r, err := recoverNode(s, members)
	if err != nil {
		t.Fatal(err)
	}
	_, conf, err := r.log.InitialState()
	if err != nil || !proto.Equal(conf, joint) || !proto.Equal(r.conf, joint) {
		t.Errorf("recovered %v and %v, %v; want %v", conf, r.conf, err, joint)
	}
}

// A snapshot taken before a member was added is not offered, because that member would reject it.
func TestSnapshotKnowsAllMembers(t *testing.T) {
	n, _ := writer(t)
	if _, err := n.log.Snapshot(); err != nil {
		t.Fatal(err)
	}
	n.log.minSnapshotIndex.Store(5)
	if s, err := n.log.Snapshot(); err == nil {
		t.Errorf("offered the snapshot at %d", s.GetMetadata().GetIndex())
	}
	n.kv.Advance(6)
	n.compacts = replica.NewInbox[*snapshot](make(chan struct{}, 1))
	n.maybeSnapshot() // takes a snapshot although few entries were applied
	n.running.Wait()
	if got := n.compacts.Take(); len(got) != 1 || got[0].index != 6 {
		t.Errorf("took the snapshots %v", got)
	}
}
