package topology

import (
	"cmp"
	"net"
	"slices"
)

// An Endpoint is an address that the user has given.
type Endpoint struct {
	Name, Address string
	// Aliases are the address with its host resolved. They identify a node that has not responded.
	Aliases []string
}

// Prefer makes clients use an address for whichever node responds there, instead of the one that it announces. It
// does nothing for an address that is bypassed.
func (t *Topology) Prefer(address string) {
	if t.endpoints == nil {
		t.endpoints = make(map[string]*member)
		t.bypassed = make(map[string]string)
	}
	if _, ok := t.endpoints[address]; !ok && !t.Bypassed(address) {
		t.endpoints[address] = nil
	}
}

// identify finds the nodes at the endpoints that have not responded.
func (t *Topology) identify(endpoints []Endpoint) {
	for _, e := range endpoints {
		for _, m := range t.members {
			if m.isAt(e) && t.endpoints[e.Address] == nil && m.endpoint == "" && !t.Bypassed(e.Address) {
				t.Prefer(e.Address)
				t.endpoints[e.Address] = m
				m.endpoint = e.Address
			}
		}
	}
}

// isAt reports whether an endpoint is, or resolves to, an address that the node announces.
func (m *member) isAt(e Endpoint) bool {
	own := []string{m.announced, net.JoinHostPort(m.IP, m.Port), net.JoinHostPort(m.Hostname, m.Port)}
	matches := func(address string) bool { return address == e.Address || slices.Contains(e.Aliases, address) }
	return m.IP != "" && slices.ContainsFunc(own, matches)
}

// Indirect reports whether an endpoint is still in use, and is not the address of one node. It may then be a load
// balancer, a DNS name of several nodes, or a forwarded port.
func (t *Topology) Indirect(e Endpoint) bool {
	found := make(map[string]bool) // a new node may have the address of a removed one
	for _, m := range t.members {
		if m.isAt(e) {
			found[m.announced] = true
		}
	}
	return len(found) != 1 && !t.Bypassed(e.Address)
}

// Listed reports whether the user has given a separate address for each node that is up.
func (t *Topology) Listed() bool {
	for address, m := range t.endpoints {
		if m != nil && m.endpoint != address {
			return false
		}
	}
	up := 0
	for _, m := range t.members {
		if !m.Suspect {
			up++
		}
	}
	return len(t.endpoints) >= up
}

// Announced returns the address that the cluster gives its clients for a known node.
func (t *Topology) Announced(id string) string { return t.byID[id].announced }

// Hostname returns the host name that the node at an address announces, or "".
func (t *Topology) Hostname(address string) string {
	for _, m := range slices.Backward(t.members) {
		if m.announced == address {
			return m.Hostname
		}
	}
	return ""
}

// Bypass undoes [Topology.Prefer] for good. id is the one node that the address leads to, or "" if there are several.
// The address still stands for that node, unless another one does.
func (t *Topology) Bypass(address, id string) {
	delete(t.endpoints, address)
	t.bypassed[address] = ""
	for _, m := range t.members {
		if m.endpoint == address {
			m.endpoint = ""
		}
		if m.announced == address && m.IP == "" {
			m.announced = ""
		}
	}
	for other, m := range t.endpoints {
		if m != nil {
			m.endpoint = cmp.Or(m.endpoint, other)
		}
	}
	if m := t.byID[id]; m != nil && m.endpoint == "" {
		t.bypassed[address] = m.announced
		t.endpoints[m.announced] = m
		m.endpoint = m.announced
	}
}

// Bypassed reports whether [Topology.Bypass] has been called for an address.
func (t *Topology) Bypassed(address string) bool {
	_, ok := t.bypassed[address]
	return ok
}

// Direct returns the address of the node that a bypassed address stands for, and any other address unchanged.
func (t *Topology) Direct(address string) string { return cmp.Or(t.bypassed[address], address) }
