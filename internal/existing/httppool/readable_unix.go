//go:build unix

package httppool

import (
	"net"
	"syscall"
)

// canPeek tells whether [isReadable] works on this platform.
const canPeek = true

// isReadable reports whether a read from a TCP connection would return at once, with data or an error.
func isReadable(c net.Conn) bool {
	raw, err := c.(*net.TCPConn).SyscallConn()
	if err != nil {
		return true
	}
	_ = raw.Control(func(fd uintptr) { // on a closed connection, err stays nil
		var b [1]byte
		_, _, err = syscall.Recvfrom(int(fd), b[:], syscall.MSG_PEEK) // the sockets of package net do not block
	})
	return err != syscall.EAGAIN
}
