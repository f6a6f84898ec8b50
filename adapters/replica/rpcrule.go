package replica

import "time"

// This file has the sizes and timeouts with which RPCs over lossy messages imitate TCP. They are the same for
// every library, so that none gains from its adapter.

// Sizes in bytes.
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
