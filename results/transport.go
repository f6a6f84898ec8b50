package results

// The values of a scenario's transport.
const (
	MessageTransport = "messages" // network faults drop whole messages
	TCPTransport     = "tcp"      // they drop packets, which are retransmitted
)
