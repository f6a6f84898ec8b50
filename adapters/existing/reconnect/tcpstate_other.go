//go:build !linux

package reconnect

import "net"

func read(*net.TCPConn) TCPState { return TCPState{} }
