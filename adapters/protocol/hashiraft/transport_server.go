package hashiraft

import (
	"bytes"

	"github.com/hashicorp/raft"
)

// A pendingRPC is an incoming request that awaits the library's response.
type pendingRPC struct {
	from string
	*request
	done chan raft.RPCResponse
}

// maxRequests is the number of incoming requests that can be queued for the library. A leader has only a
// few in flight, and excess requests are refused.
const maxRequests = 256

// handleRequest passes a request to the library.
func (t *transport) handleRequest(from string, m *request) {
	rpc := raft.RPC{Command: m.call}
	done := make(chan raft.RPCResponse, 1)
	rpc.RespChan = done
	switch c := m.call.(type) {
	case *raft.AppendEntriesRequest:
		if isHeartbeat(c) && t.isFollowerIn(c.Term) {
			t.handleHeartbeat(from, m, rpc, done)
			return
		}
		if isHeartbeat(c) { // it has its own connection and no entries, so it may overtake a snapshot of its term
			t.newest(ack{term: c.Term})
		} else {
			t.newest(ack{c.Term, m.id})
		}
	case *raft.InstallSnapshotRequest:
		if !t.newest(ack{c.Term, m.id}) {
			t.respond(pendingRPC{from: from, request: m}, raft.RPCResponse{Error: errStaleRequest})
			return
		}
		rpc.Reader = bytes.NewReader(m.state)
	}
	select {
	case t.pending <- pendingRPC{from, m, done}:
	default:
		t.respond(pendingRPC{from: from, request: m}, raft.RPCResponse{Error: errOverload})
		return
	}
	select {
	case t.requests <- rpc:
	default:
		rpc.Respond(nil, errOverload)
	}
}

// newest records an append or snapshot request, and reports whether it is newer than all earlier ones.
// The library installs any snapshot of its term, even a delayed or duplicated one, and so loses what it
// has applied since. Its own TCP transport rules that out. A term has one leader, whose request IDs
// increase.
func (t *transport) newest(r ack) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	if r.term < t.taken.term || r.term == t.taken.term && r.id <= t.taken.id {
		return false
	}
	t.taken = r
	return true
}

// isHeartbeat uses the same test as the library's network transport.
func isHeartbeat(r *raft.AppendEntriesRequest) bool {
	return r.Term != 0 && r.PrevLogEntry == 0 && r.PrevLogTerm == 0 && len(r.Entries) == 0 && r.LeaderCommitIndex == 0
}

// handleHeartbeat responds to a heartbeat immediately, so that it does not queue behind an append that
// waits for the disk. The library's network transport does this for every heartbeat. Here only
// heartbeats of the current term take the fast path: one with a new term would write to disk, and could
// overwrite a higher term that another goroutine is storing.
func (t *transport) handleHeartbeat(from string, m *request, rpc raft.RPC, done <-chan raft.RPCResponse) {
	t.heartbeat(rpc)
	select {
	case r := <-done:
		t.respond(pendingRPC{from: from, request: m}, r)
	default: // the library has stopped
	}
}

// respondLoop sends the library's responses in request order.
func (t *transport) respondLoop() {
	for {
		select {
		case <-t.stop:
			return
		case a := <-t.pending:
			select {
			case <-t.stop:
				return
			case r := <-a.done:
				t.respond(a, r)
			}
		}
	}
}

func (t *transport) respond(a pendingRPC, r raft.RPCResponse) {
	if t.stopped() {
		return
	}
	m := &response{id: a.id, body: r.Response, resent: a.resent, connection: a.Connection()}
	if r.Error != nil {
		m.err = r.Error.Error()
	}
	t.responses.store(m)
	t.port.Send(a.from, m, m.size(t.id))
}
