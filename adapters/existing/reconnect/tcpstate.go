package reconnect

import (
	"crypto/tls"
	"net"
)

// A TCPState is the kernel's view of a connection that this process has opened. It tells a connection that the server
// closed while it was idle, which is no failure, from one on which the server dropped a request. It is known only on
// Linux.
type TCPState struct {
	Known        bool
	Acknowledged uint64 // how many bytes the peer has acknowledged
	Received     uint64 // how many bytes have arrived, read or not; a FIN counts as one
	ClosedByPeer bool
}

// TCPStateOf returns the state of a TCP connection, which may carry TLS. For any other, it returns the zero value.
func TCPStateOf(c net.Conn) TCPState {
	switch c := c.(type) {
	case *tls.Conn:
		return TCPStateOf(c.NetConn())
	case *net.TCPConn:
		return read(c)
	}
	return TCPState{}
}
