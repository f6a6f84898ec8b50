package replica

import "time"

// The values of a message's method Connection; see package link. They assign the messages of leader-based protocols to
// TCP connections, as the etcd server's rafthttp does.
//
// The assignment decides how soon packet loss replaces a leader: heartbeats that share a connection with log entries
// stall whenever those do. A protocol without a transport of its own must therefore use the same one as the others.
const (
	DefaultConnection uint8 = iota // heartbeats, votes, acknowledgements and forwarded requests
	EntryConnection
	SnapshotConnection
)

// The sizes in bytes with which RPCs over lossy messages imitate TCP. Like the timeouts below, they are the same for
// every library, so that none gains from its adapter.
const (
	PacketSize  = 1460  // the payload of one TCP segment on Ethernet
	ControlSize = 1 + 8 // a message without a body, which stands in for TCP's acknowledgements
	// BytesPerTimeout extend an RPC by one more timeout, as in the network transport of hashicorp/raft.
	BytesPerTimeout = 256 << 10
)

// RPCTimeout returns the time limit of a small RPC. It matters only for a peer that is unreachable or stalled, because lost
// messages are retransmitted much sooner.
func RPCTimeout(election time.Duration) time.Duration { return max(10*time.Second, election) }

// ExtendedTimeout returns the time limit of an RPC that transfers so many bytes, given that of a small one.
func ExtendedTimeout(timeout time.Duration, bytes int) time.Duration {
	return timeout * time.Duration(1+bytes/BytesPerTimeout)
}

// FitsPacket reports whether a message is sent again without asking its receiver whether it is missing. A loss is then
// repaired in one round trip, as in the protocols with one-way messages.
func FitsPacket(size int) bool { return size <= PacketSize }

// ReminderSize returns the size of the message that asks for the overdue response to a request.
func ReminderSize(requestSize int) int {
	if FitsPacket(requestSize) {
		return requestSize
	}
	return ControlSize
}
