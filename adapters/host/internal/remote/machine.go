//go:build linux

package remote

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"net"
	"net/netip"
	"net/rpc"
	"time"

	"nines/adapters/host/internal/agent"
	"nines/internal/sleep"
)

// A Conn is the connection to an agent that has reported that it is ready.
type Conn struct {
	// The agent's standard output and input. Close may be called more than once. Its error reports why
	// the connection ended earlier, or that the machine was not cleaned up.
	io.ReadWriteCloser
	To       string     // the machine's name, as the user gave it
	At, From netip.Addr // the connection's remote and local addresses, if known
}

// A Dialer starts an agent on the machine of the node with the given index. packed is the agent's binary
// in gzip format.
type Dialer func(node int, packed []byte) (Conn, error)

// IdleTimeout is how long either side of a connection may be silent before the other considers it lost.
// TCP retransmits after 0.2, 0.6, 1.4, 3, 6 and 13 s, so a connection survives a network outage of more
// than ten seconds.
const IdleTimeout = 20 * time.Second

// ErrLost reports that a connection ended for an unknown reason.
var ErrLost = errors.New("the connection was lost")

// CheckDistinct returns an error if two connections lead to the same machine, which may have several
// names.
func CheckDistinct(all []Conn) error {
	for i, l := range all {
		for _, other := range all[:i] {
			if other.At == l.At {
				return fmt.Errorf("%s and %s are the same machine, at %v: each node needs its own machine", other.To, l.To, l.At)
			}
		}
	}
	return nil
}

// A machine runs one node.
type machine struct {
	Conn
	node     string
	client   *rpc.Client
	info     agent.Info
	binaries map[string]string // remote path by local path; guarded by Site.mu
}

// call calls a method of the agent. It has no timeout.
func (m *machine) call(method string, args, reply any) error {
	err := m.client.Call("Agent."+method, args, reply)
	if reported := rpc.ServerError(""); errors.As(err, &reported) {
		return fmt.Errorf("on %s: %s", m.To, reported)
	}
	if err != nil {
		return fmt.Errorf("on %s: %w", m.To, cmp.Or(m.Close(), ErrLost))
	}
	return nil
}

// clientAddress returns the address from which the machine sees this process connect to a server. That
// is known only if the control connection comes straight from here. Otherwise the result is zero.
func (m *machine) clientAddress() netip.Addr {
	// Connecting a UDP socket looks up the route and sends nothing.
	c, err := net.DialUDP("udp", nil, net.UDPAddrFromAddrPort(netip.AddrPortFrom(m.At, 1)))
	if err != nil {
		return netip.Addr{}
	}
	defer c.Close()
	if c.LocalAddr().(*net.UDPAddr).AddrPort().Addr().Unmap() != m.From {
		return netip.Addr{}
	}
	return m.From
}

// heartbeat keeps the agent's idle timeout from expiring until done is closed.
func (m *machine) heartbeat(idleTimeout time.Duration, done <-chan struct{}) {
	for range sleep.Ticks(done, idleTimeout/agent.HeartbeatsPerTimeout) {
		m.client.Go("Agent.Beat", struct{}{}, new(struct{}), make(chan *rpc.Call, 1)) // other calls detect a lost connection
	}
}

// minRTT returns the shortest round-trip time of a few RPCs.
func (m *machine) minRTT() (least time.Duration, err error) {
	const tries = 3
	for range tries {
		began := time.Now()
		if err := m.call("Beat", struct{}{}, new(struct{})); err != nil {
			return 0, err
		}
		if took := time.Since(began); least == 0 || took < least {
			least = took
		}
	}
	return least, nil
}
