//go:build !linux

package tcpstate

import "net"

func read(*net.TCPConn) State { return State{} }
