package hashiraft

import (
	"testing"
	"testing/synctest"

	"github.com/hashicorp/raft"

	"nines/adapters/replica"
)

func TestMemberOf(t *testing.T) {
	for _, m := range []replica.Member{{Node: "n2"}, {Node: "n2", Life: 1}, {Node: "spare-1", Life: 41}} {
		if got := memberOf(raft.Server{ID: serverID(m), Address: raft.ServerAddress(m.Node)}); got != m {
			t.Errorf("%v is known again as %v", m, got)
		}
	}
}

// A request for a previous incarnation of the node is rejected.
func TestRequestForPreviousIncarnation(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		tr, port := newTestTransport(t, 1)
		port.take("n2", &request{to: "n1#2", id: 7, call: &raft.RequestVoteRequest{Term: 1}})
		m := port.next(t)
		if r := m.payload.(*response); r.id != 7 || r.err != errWrongMember.Error() || len(tr.requests) != 0 {
			t.Errorf("answered %+v, and queued %d", r, len(tr.requests))
		}
	})
}

// The state machine knows the newest configuration, from entries and snapshots.
func TestSetConfiguration(t *testing.T) {
	f := newFSM(func([]applied) {}, nil)
	f.setConfiguration(3, votersOf("n1", "n2"))
	f.setConfiguration(2, votersOf("n9"))
	f.ApplyBatch([]*raft.Log{{Index: 5, Type: raft.LogConfiguration, Data: raft.EncodeConfiguration(votersOf("n1", "n3"))}})
	f.setConfiguration(4, votersOf("n9"))
	if got := f.voters(); len(got) != 2 || got[1].Node != "n3" {
		t.Errorf("the voters are %v", got)
	}
}
