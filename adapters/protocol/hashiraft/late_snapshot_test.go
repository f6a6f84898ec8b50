package hashiraft

import (
	"testing"
	"testing/synctest"

	"github.com/hashicorp/raft"
)

// Duplicate requests and delayed snapshots do not reach the library, which would install them.
func TestLateSnapshot(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		tr, port := newTestTransport(t, 1)
		install := func(term, id uint64) {
			port.take("n2", &request{to: "n1", id: id, call: &raft.InstallSnapshotRequest{Term: term}, state: []byte("state")})
		}
		add := func(term, id uint64) {
			port.take("n2", &request{to: "n1", id: id, call: &raft.AppendEntriesRequest{Term: term, PrevLogEntry: 1}})
		}
		heartbeat := func(term, id uint64) {
			port.take("n2", &request{to: "n1", id: id, call: &raft.AppendEntriesRequest{Term: term}})
		}
		tr.isFollowerIn = func(uint64) bool { return false } // it became a candidate during a long transfer
		for i, step := range []struct {
			do   func()
			gets bool // the library gets the request
		}{
			{func() { install(6, 10) }, true},
			{func() { install(6, 10) }, false}, // a duplicate request does not reach the library
			{func() { add(6, 12) }, true},
			{func() { add(6, 12) }, false},
			{func() { install(6, 11) }, false},
			{func() { install(6, 13) }, true},
			{func() { install(7, 1) }, true}, // a new leader, with its own ID sequence
			{func() { install(6, 14) }, false},
			{func() { add(7, 2) }, true},
			{func() { heartbeat(7, 4) }, true},
			{func() { install(7, 3) }, true}, // the heartbeat overtook it, and changed no data
			{func() { heartbeat(8, 20) }, true},
			{func() { install(7, 5) }, false},
		} {
			step.do()
			select {
			case rpc := <-tr.Consumer():
				rpc.Respond(nil, nil)
				if !step.gets {
					t.Errorf("step %d: the library gets %+v", i, rpc.Command)
				}
			default:
				if step.gets {
					t.Errorf("step %d: the library gets nothing", i)
				}
			}
		}
		synctest.Wait()
	})
}
