//go:build !linux

package nodetest

import (
	"net"
	"testing"
)

// reservePort returns a loopback address that is unused now. Only Linux can keep it reserved.
func reservePort(testing.TB) (address string, err error) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return "", err
	}
	return l.Addr().String(), l.Close()
}
