//go:build !unix

package httppool

import "net"

// canPeek tells whether [isReadable] works on this platform.
const canPeek = false

func isReadable(net.Conn) bool { return true }
