//go:build linux

package agent

import (
	"errors"
	"fmt"
	"net"
	"net/netip"
	"os"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"github.com/vishvananda/netlink"
	"golang.org/x/sys/unix"

	"nines/adapters/host/internal/relay"
)

// A route is the real route from this machine to another node.
type route struct {
	to, from  net.IP           // destination and source addresses
	nextHop   net.IP           // the gateway, or the destination itself
	link      int              // index of the outgoing interface
	mac       net.HardwareAddr // MAC address of the outgoing interface
	mtu       int
	out       *relay.Tap             // sends on the outgoing interface
	macHeader atomic.Pointer[[]byte] // destination and source MAC addresses, as in an Ethernet header
}

// lookUpRoute returns the current route to an address.
func (d *rerouter) lookUpRoute(at netip.Addr) (*route, error) {
	if !at.Is4() {
		return nil, fmt.Errorf("%v is not an IPv4 address: network faults require IPv4", at)
	}
	r := &route{to: at.AsSlice()}
	routes, err := d.hostNS.Net.RouteGet(r.to)
	if err != nil || len(routes) == 0 {
		return nil, errors.Join(fmt.Errorf("no route to %v", at), err)
	}
	r.from, r.nextHop, r.link, r.mtu = routes[0].Src, routes[0].Gw, routes[0].LinkIndex, routes[0].MTU
	if r.nextHop == nil {
		r.nextHop = r.to
	}
	l, err := d.hostNS.Net.LinkByIndex(r.link)
	if err != nil {
		return nil, fmt.Errorf("look up the outgoing interface for %v: %w", at, err)
	}
	a := l.Attrs()
	if r.mac = a.HardwareAddr; a.EncapType != "ether" {
		return nil, fmt.Errorf("%v is routed through %s, which is not an Ethernet interface: network faults require one", at, a.Name)
	}
	if r.mtu == 0 {
		r.mtu = a.MTU
	}
	const strict = 1
	if max(rpFilter("all"), rpFilter(a.Name)) == strict {
		// The kernel would drop incoming packets from an address that is routed to the relay.
		return nil, fmt.Errorf("network faults do not work with strict reverse path filtering (rp_filter=1); switch to loose mode with: sysctl -w net.ipv4.conf.%s.rp_filter=2", a.Name)
	}
	r.out, err = relay.OpenSender(r.link)
	return r, err
}

// resolveNextHop finds the MAC address of the next hop, and triggers an ARP request if necessary.
func (r *route) resolveNextHop(here *relay.Namespace) error {
	const timeout = 2 * time.Second
	for end := time.Now().Add(timeout); ; time.Sleep(5 * time.Millisecond) {
		known, err := here.Net.NeighList(r.link, unix.AF_INET)
		if err != nil {
			return fmt.Errorf("read the ARP table: %w", err)
		}
		for _, n := range known {
			if n.IP.Equal(r.nextHop) && len(n.HardwareAddr) == len(r.mac) && n.State&(netlink.NUD_INCOMPLETE|netlink.NUD_FAILED) == 0 {
				hop := append(append([]byte(nil), n.HardwareAddr...), r.mac...)
				r.macHeader.Store(&hop)
				return nil
			}
		}
		if time.Now().After(end) {
			return fmt.Errorf("no ARP reply from %v, the next hop to %v", r.nextHop, r.to)
		}
		probe := &netlink.Neigh{LinkIndex: r.link, Family: unix.AF_INET, Flags: netlink.NTF_USE, IP: r.nextHop}
		if err := here.Net.NeighSet(probe); err != nil {
			return fmt.Errorf("send an ARP request for %v: %w", r.nextHop, err)
		}
	}
}

// write sends a frame to the next hop.
func (r *route) write(frame []byte) error {
	copy(relay.Header(frame), *r.macHeader.Load())
	_, err := r.out.Write(frame)
	return err
}

// rpFilter returns the rp_filter sysctl of an interface, or of "all". The kernel uses the greater of the
// two.
func rpFilter(device string) int {
	text, err := os.ReadFile("/proc/sys/net/ipv4/conf/" + device + "/rp_filter")
	if err != nil {
		return 0
	}
	n, _ := strconv.Atoi(strings.TrimSpace(string(text)))
	return n
}
