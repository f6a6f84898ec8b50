package hashiraft

import "github.com/hashicorp/raft"

// A request carries one of the library's RPCs. It is immutable once sent.
type request struct {
	to    raft.ServerID
	id    uint64 // increases with each request from a node
	call  any    // a pointer to one of the library's requests
	state []byte // snapshot data, for InstallSnapshot

	resent bool // sent again after a loss
}

// OverConnection implements link.Connected. Without it, a delayed snapshot could reach a restarted node,
// and the library would install it.
func (*request) OverConnection() {}

// Appends implements link.Appender.
func (r *request) Appends() bool {
	switch c := r.call.(type) {
	case *raft.AppendEntriesRequest:
		return len(c.Entries) > 0
	case *raft.InstallSnapshotRequest:
		return true
	}
	return false
}

// The library's transport never has two kinds of RPC in flight on one connection, so a lost append does not delay a
// heartbeat. Connection 0 carries the forwarded requests.
const (
	appendConnection uint8 = iota + 1
	heartbeatConnection
	electionConnection
)

// Connection chooses the TCP connection; see package link.
func (r *request) Connection() uint8 {
	switch c := r.call.(type) {
	case *raft.AppendEntriesRequest:
		if isHeartbeat(c) {
			return heartbeatConnection
		}
		return appendConnection
	case *raft.InstallSnapshotRequest:
		return appendConnection
	}
	return electionConnection
}

// response answers a request.
type response struct {
	id   uint64
	body any // a pointer to one of the library's responses
	err  string

	resent     bool // it or its request was sent again
	connection uint8
}

// Connection is the request's.
func (r *response) Connection() uint8 { return r.connection }

// A reminder asks for an overdue response.
type reminder struct {
	id         uint64
	request    *request // nil if it is too large to send again unasked
	connection uint8
}

// Connection is the request's.
func (r *reminder) Connection() uint8 { return r.connection }

// RedundantOverTCP makes a link drop the reminder while TCP is still retransmitting the request or its response.
func (*reminder) RedundantOverTCP() {}

// OverConnection implements link.Connected, as the request does.
func (*reminder) OverConnection() {}

// Appends implements link.Appender.
func (r *reminder) Appends() bool { return r.request != nil && r.request.Appends() }

// missing replies to a reminder whose request never arrived.
type missing struct{ id uint64 }

// Encoded sizes in bytes, as sent by the library's own network transport, which uses MessagePack with
// field names. The sender's name occurs as ID and as address, and in some requests also as leader or
// candidate. Numbers are counted as five bytes each.
const (
	appendSize   = 121 // an append request, without node names and entries
	entrySize    = 73  // one log entry, without its data
	voteSize     = 112
	preVoteSize  = 78
	snapshotSize = 170 // a snapshot request, without configuration and state
	timeoutSize  = 30
	appendedSize = 81 // a response to an append, including the empty error string that precedes it
	responseSize = 55 // any other response, including the empty error string that precedes it
)

func (r *request) size(from string) int {
	name := len(from)
	switch c := r.call.(type) {
	case *raft.AppendEntriesRequest:
		n := appendSize + 3*name + entrySize*len(c.Entries)
		for _, e := range c.Entries {
			n += len(e.Data)
		}
		return n
	case *raft.RequestVoteRequest:
		return voteSize + 3*name
	case *raft.RequestPreVoteRequest:
		return preVoteSize + 2*name
	case *raft.InstallSnapshotRequest:
		return snapshotSize + 3*name + len(c.Configuration) + len(r.state)
	default:
		return timeoutSize + 2*name
	}
}

func (r *response) size(from string) int {
	n := responseSize
	if _, ok := r.body.(*raft.AppendEntriesResponse); ok {
		n = appendedSize
	}
	return n + 2*len(from) + len(r.err)
}
