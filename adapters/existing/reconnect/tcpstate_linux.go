package reconnect

import (
	"net"

	"golang.org/x/sys/unix"
)

func read(c *net.TCPConn) (state TCPState) {
	raw, err := c.SyscallConn()
	if err != nil {
		return state
	}
	_ = raw.Control(func(fd uintptr) { // if it fails, the state is unknown
		info, err := unix.GetsockoptTCPInfo(int(fd), unix.IPPROTO_TCP, unix.TCP_INFO)
		if err == nil && info.Bytes_acked > 0 { // the SYN counts as a byte, so 0 means that the kernel does not count
			state = TCPState{
				Known:        true,
				Acknowledged: info.Bytes_acked - 1,
				Received:     info.Bytes_received,
				ClosedByPeer: info.State != unix.BPF_TCP_ESTABLISHED,
			}
		}
	})
	return state
}
