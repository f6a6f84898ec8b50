package nodetest

import (
	"errors"
	"net"
	"syscall"
	"testing"
)

// Without a reservation, 500 ports from the kernel's range would almost certainly include a duplicate.
func TestFreeReservesThePort(t *testing.T) {
	seen := make(map[string]bool)
	for range 500 {
		address := Free(t)
		if seen[address] {
			t.Fatalf("got %s twice, want a new address each time", address)
		}
		seen[address] = true
	}
	address := Free(t)
	if _, err := net.Dial("tcp", address); !errors.Is(err, syscall.ECONNREFUSED) {
		t.Errorf("connect to a reserved port: got %v, want a refusal", err)
	}
	l, err := net.Listen("tcp", address)
	if err != nil {
		t.Fatalf("listen on a reserved port: %v", err)
	}
	_ = l.Close()
}
