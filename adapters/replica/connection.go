package replica

// This file assigns the messages of leader-based protocols to TCP connections, as the etcd server's rafthttp does.
//
// The assignment decides how soon packet loss replaces a leader: heartbeats that share a connection with log entries
// stall whenever those do. A protocol without a transport of its own must therefore use the same one as the others.

// The values of a message's method Connection; see package link.
const (
	DefaultConnection uint8 = iota // heartbeats, votes, acknowledgements and forwarded requests
	EntryConnection
	SnapshotConnection
)
