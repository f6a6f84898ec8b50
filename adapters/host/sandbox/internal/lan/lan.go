//go:build linux

package lan

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"net"
	"net/netip"

	"nines/adapters/host/internal/relay"
	"nines/adapters/link"
	"nines/chaos"
)

// LAN is the network of a trial. Its methods are safe for concurrent use.
type LAN struct {
	*relay.Relay // for the links between nodes, and between nodes and clients
	router       *relay.Namespace
	ports        []*port // the clients' port, then one per node
}

// A port connects a node, or the clients, to the router with a veth pair.
type port struct {
	name   string
	number int
	ip     netip.Addr
	mac    net.HardwareAddr

	ns    *relay.Namespace // the node's namespace
	inner int              // index of the interface in ns
	outer int              // index of the interface in the router
	tap   *relay.Tap       // captures frames on the router's interface
}

const (
	clients   = chaos.Clients // the port of the caller's own namespace
	firstNode = 11            // the host number of the first node; the others follow it
	maxNodes  = 1000
	maskBits  = 16
)

// address returns the address with host number i in the trial's subnet.
func address(i int) netip.Addr {
	b := [4]byte{10, 77}
	binary.BigEndian.PutUint16(b[2:], uint16(i))
	return netip.AddrFrom4(b)
}

// New connects the nodes of cfg to each other and to the caller's namespace, where the clients run. The
// process must be running in a container. Links between nodes get the delays of cfg. The caller must
// close the LAN.
func New(cfg link.Config) (*LAN, error) { return newLAN(cfg, relay.MinBuffer) }

// newLAN is New with a minimum receive buffer for the taps.
func newLAN(cfg link.Config, minBuffer int) (*LAN, error) {
	if n := len(cfg.Nodes); n > maxNodes {
		return nil, fmt.Errorf("a network for %d nodes: the maximum is %d", n, maxNodes)
	}
	l := new(LAN)
	if err := l.build(cfg, minBuffer); err != nil {
		return nil, errors.Join(err, l.Close())
	}
	return l, nil
}

func (l *LAN) build(cfg link.Config, minBuffer int) (err error) {
	if err := cfg.Validate(); err != nil {
		return err
	}
	if l.router, err = relay.NewNamespace("ipv4/ip_forward", relay.NoIPv6); err != nil {
		return fmt.Errorf("create the router: %w", err)
	}
	here, err := relay.Current(relay.NoIPv6)
	l.ports = []*port{{name: clients, ip: address(1), ns: here}}
	if err != nil {
		return fmt.Errorf("open the current network namespace: %w", err)
	}
	for i, name := range cfg.Nodes {
		p := &port{name: name, ip: address(firstNode + i)}
		l.ports = append(l.ports, p)
		if p.ns, err = relay.NewNamespace(relay.NoIPv6); err != nil {
			return fmt.Errorf("create a network namespace for %s: %w", name, err)
		}
	}
	for i, p := range l.ports {
		if err := l.connect(p, i); err != nil {
			return fmt.Errorf("connect %s to the network: %w", p.name, err)
		}
	}
	for _, p := range l.ports {
		if err := p.addNeighbors(l.ports); err != nil {
			return fmt.Errorf("fill the ARP table of %s: %w", p.name, err)
		}
	}
	return l.attach(cfg, minBuffer)
}

// attach connects the relay to the router's end of each veth pair.
func (l *LAN) attach(cfg link.Config, minBuffer int) (err error) {
	for _, p := range l.ports {
		if err := l.router.Within(func() error { p.tap, err = relay.Listen(p.outer, minBuffer); return err }); err != nil {
			return fmt.Errorf("attach %s to the relay: %w", p.name, err)
		}
	}
	var paths []relay.Path
	for _, from := range l.ports {
		for _, to := range l.ports {
			if from != to {
				paths = append(paths, from.pathTo(to, len(cfg.Nodes)))
			}
		}
	}
	if l.Relay, err = relay.New(cfg, paths); err != nil {
		return err
	}
	for _, p := range l.ports {
		l.AddTap(p.name, p.tap)
	}
	return nil
}

// Path returns the path of a node's network namespace.
func (l *LAN) Path(node string) string { return l.port(node).ns.Path() }

// Address returns the IP address of a node, for both peers and clients.
func (l *LAN) Address(node string) netip.Addr { return l.port(node).ip }

// Dialer returns a function that connects from a node's namespace, over the node's links. The
// connections survive the node's processes.
func (l *LAN) Dialer(node string) func(ctx context.Context, network, address string) (net.Conn, error) {
	return l.port(node).ns.Dial
}

// Within returns a function that calls another in a node's namespace.
func (l *LAN) Within(node string) func(func() error) error { return l.port(node).ns.Within }

func (l *LAN) port(name string) *port {
	for _, p := range l.ports {
		if p.name == name {
			return p
		}
	}
	panic("unknown node " + name)
}

// HurtLink implements [chaos.Linker]. A reset also aborts the connections between the two nodes at both
// ends, because an RST could not get through.
func (l *LAN) HurtLink(from, to string, f chaos.LinkFault) (heal func() chaos.LinkHarm, err error) {
	healRelay, err := l.Relay.HurtLink(from, to, f)
	if err != nil || !f.Reset {
		return healRelay, err
	}
	a, b := l.port(from), l.port(to)
	broken, err := a.ns.Disconnect(b.ip.AsSlice(), l.Affected())
	if err == nil {
		_, err = b.ns.Disconnect(a.ip.AsSlice(), l.Affected())
	}
	if err != nil {
		healRelay()
		return nil, fmt.Errorf("reset the link from %s to %s: %w", from, to, err)
	}
	return func() chaos.LinkHarm {
		harm := healRelay()
		harm.Broken = broken
		return harm
	}, nil
}

// Silence cuts all links of a node until heal is called. See [relay.Relay.Silence].
func (l *LAN) Silence(node string) (heal func(), err error) {
	return l.Relay.Silence(node, func(peer string) {
		_, _ = l.port(node).ns.Disconnect(l.port(peer).ip.AsSlice(), l.Affected()) // best effort: any remaining connections close after healing
	})
}

// Close stops the relay and removes the network.
func (l *LAN) Close() error {
	errs := []error{l.Relay.Close()}
	for _, p := range l.ports {
		errs = append(errs, p.tap.Close(), p.tap.Free())
		if p.outer != 0 {
			errs = append(errs, l.router.RemoveLink(p.outer))
		}
		errs = append(errs, p.ns.Close())
	}
	return errors.Join(append(errs, l.router.Close())...)
}
