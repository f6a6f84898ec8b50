// Package memnet is an in-memory network whose connections behave like those of TCP. It waits only in ways that let
// the clock of a testing/synctest bubble advance.
//
// A write is one segment. A lost segment is retransmitted with exponential backoff, and holds back those behind it.
// Acknowledgements are not modelled: a cut in one direction does not slow down the data in the other.
package memnet

import (
	"fmt"
	"math/rand/v2"
	"net"
	"net/netip"
	"slices"
	"strconv"
	"sync"
	"time"

	"nines/chaos"
	"nines/internal/eventloop"
)

// minDelay is the shortest time that a packet takes. Without it, an exchange of messages could stop virtual time.
const minDelay = 25 * time.Microsecond

// A Network connects hosts. One mutex guards all of its state, and is never held while waiting.
type Network struct {
	mu     sync.Mutex
	hosts  []*host
	delays [][]time.Duration
	faults []*fault
	conns  map[*conn]struct{} // those that are neither closed nor reset
	rand   *rand.Rand
	closed bool
}

type host struct {
	index     int
	name      string
	ip        netip.Addr
	listeners map[uint16]*listener
	lastPort  uint16          // the last ephemeral port
	silenced  int             // the number of active calls of Silence
	turn      *eventloop.Turn // nil unless the host is staggered
}

// A fault is active on the link from one host to another.
type fault struct {
	from, to *host
	chaos.LinkFault
	harm chaos.LinkHarm
}

// New returns a network of the named hosts. delays has the one-way delay between each pair of them. Hosts beyond
// that table have none.
//
// The IP addresses begin at 192.0.2.1. That range is reserved for documentation (RFC 5737), so code that dials one
// on the real network by mistake reaches no server.
func New(names []string, delays [][]time.Duration, seed uint64) *Network {
	n := &Network{delays: delays, conns: make(map[*conn]struct{}), rand: rand.New(rand.NewPCG(seed, 0))}
	ip := netip.AddrFrom4([4]byte{192, 0, 2, 0})
	for i, name := range names {
		ip = ip.Next()
		n.hosts = append(n.hosts, &host{index: i, name: name, ip: ip, listeners: make(map[uint16]*listener)})
	}
	return n
}

// Stagger keeps data from arriving at two of the named hosts in the same microsecond. Call it before the network is used.
func (n *Network) Stagger(names []string) {
	var turns eventloop.Stagger
	for _, h := range n.hosts {
		if slices.Contains(names, h.name) {
			h.turn = turns.NewTurn()
		}
	}
}

// Close ends all retransmissions. The caller closes the endpoints.
func (n *Network) Close() {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.closed = true
}

// host finds a host by its name or its IP address.
func (n *Network) host(name string) (*host, error) {
	for _, h := range n.hosts {
		if h.name == name || h.ip.String() == name {
			return h, nil
		}
	}
	return nil, &net.DNSError{Err: "no such host", Name: name, IsNotFound: true}
}

// resolve returns the host and the port of an address, as they are seen from a host.
func (n *Network) resolve(from *host, network, address string) (*host, uint16, error) {
	if network != "tcp" && network != "tcp4" {
		return nil, 0, net.UnknownNetworkError(network)
	}
	name, digits, err := net.SplitHostPort(address)
	if err != nil {
		return nil, 0, err
	}
	port, err := strconv.ParseUint(digits, 10, 16)
	if err != nil {
		return nil, 0, &net.AddrError{Err: "invalid port", Addr: address}
	}
	if ip := net.ParseIP(name); name == "" || name == "localhost" || ip.IsLoopback() || ip.IsUnspecified() {
		return from, uint16(port), nil
	}
	to, err := n.host(name)
	return to, uint16(port), err
}

func (h *host) address(port uint16) *net.TCPAddr {
	return net.TCPAddrFromAddrPort(netip.AddrPortFrom(h.ip, port))
}

// ephemeralPort returns a port on which nothing listens.
func (h *host) ephemeralPort() uint16 {
	const first = 32768
	for {
		if h.lastPort = max(first, h.lastPort+1); h.listeners[h.lastPort] == nil {
			return h.lastPort
		}
	}
}

// send returns how long a packet takes, or false if it is lost.
func (n *Network) send(from, to *host) (delay time.Duration, ok bool) {
	if from.silenced > 0 || to.silenced > 0 {
		return 0, false
	}
	if max(from.index, to.index) < len(n.delays) {
		delay = n.delays[from.index][to.index]
	}
	ok = true
	for _, f := range n.faults {
		switch {
		case f.from != from || f.to != to:
		case f.Cut || f.Clog || f.Loss > 0 && n.rand.Float64() < f.Loss:
			f.harm.Dropped++
			ok = false
		case f.Delay > 0:
			f.harm.Delayed++
			delay += max(0, f.Delay-f.Jitter+time.Duration(n.rand.Int64N(int64(2*f.Jitter)+1)))
		}
	}
	return max(delay, minDelay), ok
}

// HurtLink implements [chaos.Linker] for cuts, loss, delays and resets.
func (n *Network) HurtLink(from, to string, lf chaos.LinkFault) (heal func() chaos.LinkHarm, err error) {
	if lf.Duplicate > 0 || lf.Reorder > 0 || lf.Rate > 0 || lf.Appends {
		return nil, fmt.Errorf("the in-memory network does not support the fault %v", lf)
	}
	f := &fault{LinkFault: lf}
	if f.from, err = n.host(from); err != nil {
		return nil, err
	}
	if f.to, err = n.host(to); err != nil {
		return nil, err
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	if f.Reset {
		f.harm.Broken = n.resetAll(f.from, f.to)
	}
	n.faults = append(n.faults, f)
	return func() chaos.LinkHarm {
		n.mu.Lock()
		defer n.mu.Unlock()
		n.faults = slices.DeleteFunc(n.faults, func(other *fault) bool { return other == f })
		return f.harm
	}, nil
}

// resetAll resets both ends of the connections between two hosts, and returns their number.
func (n *Network) resetAll(a, b *host) (count uint64) {
	for c := range n.conns {
		if c.owner.host == a && c.peer.owner.host == b {
			c.fail(errReset)
			c.peer.fail(errReset)
			count++
		}
	}
	return count
}

// Hurts lists the active link faults, for [chaos.Sufferer].
func (n *Network) Hurts() (all []string) {
	n.mu.Lock()
	defer n.mu.Unlock()
	for _, f := range n.faults {
		all = append(all, fmt.Sprintf("link %s -> %s (%v)", f.from.name, f.to.name, f.LinkFault))
	}
	return all
}

// Silence drops every packet from and to a host until heal is called.
func (n *Network) Silence(name string) (heal func(), err error) {
	h, err := n.host(name)
	if err != nil {
		return nil, err
	}
	add := func(delta int) {
		n.mu.Lock()
		defer n.mu.Unlock()
		h.silenced += delta
	}
	add(1)
	return sync.OnceFunc(func() { add(-1) }), nil
}
