//go:build linux

package remote

import (
	"errors"
	"io"
	"net"
	"testing"

	"go.uber.org/goleak"

	"nines/adapters/host"
	"nines/testbed/support/golden"
)

// The agents are tested through the hosts that start them.
func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// noAgent replaces the compressed binary, which these tests never send.
func noAgent(string) ([]byte, error) { return nil, nil }

// If one machine is unreachable, the other connections are closed so that their agents exit.
func TestUnreachableMachineClosesOthers(t *testing.T) {
	here, there := net.Pipe()
	missing := errors.New("no such machine")
	_, err := Open(host.World{Nodes: []string{"n1", "n2"}}, func(node int, _ []byte) (Conn, error) {
		if node == 1 {
			return Conn{}, missing
		}
		return Conn{ReadWriteCloser: here}, nil
	}, IdleTimeout, noAgent)
	if !errors.Is(err, missing) {
		t.Errorf("%v, want %v", err, missing)
	}
	if _, err := there.Write([]byte("x")); !errors.Is(err, io.ErrClosedPipe) {
		t.Errorf("the other connection: %v, want it closed", err)
	}
}

// A connection that ends for no known reason is reported as lost, with the machine's name.
func TestLostConnection(t *testing.T) {
	here, there := net.Pipe()
	there.Close()
	_, err := Open(host.World{Nodes: []string{"n1"}}, func(int, []byte) (Conn, error) {
		return Conn{ReadWriteCloser: here, To: "pod a"}, nil
	}, IdleTimeout, noAgent)
	if !errors.Is(err, ErrLost) {
		t.Errorf("%v, want %v", err, ErrLost)
	}
	golden.Open(t).Error(t, "closed", err)
}
