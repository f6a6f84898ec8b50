package topology

import (
	"cmp"
	"slices"
)

// A Topology combines views as the cluster itself does: a slot belongs to the primary that claims it with the
// highest config epoch. So the stale view of an isolated node cannot undo a failover. The zero value is ready for
// use. It is not safe for concurrent use.
type Topology struct {
	// Hostnames means that the cluster directs its clients to host names instead of IP addresses.
	Hostnames bool

	members   []*member // in the order in which they became known
	byID      map[string]*member
	endpoints map[string]*member // the node that last responded at each of the user's addresses; nil until one has
	slots     [Slots]binding
	layout    *layout // nil until Fix is called
}

// A member is what is known of a node.
type member struct {
	Node             // its own latest report, or else another node's
	announced string // the address that the cluster gives its clients
	endpoint  string // the user's address for it, or ""
	reported  bool   // it has sent a view itself

	shard int    // its current shard, or noShard
	term  uint64 // the config epoch with which it became the primary, or 0. Importing a slot raises only Epoch.
}

const noShard = -1

// A binding is the owner of a slot.
type binding struct {
	owner *member // nil if no view has named one
	epoch uint64  // of the owner's claim; 0 once it has given the slot up
	shard int     // the owner's shard when it got the slot
}

// Prefer makes clients use an address for whichever node responds there, instead of the one that it announces.
func (t *Topology) Prefer(address string) {
	if t.endpoints == nil {
		t.endpoints = make(map[string]*member)
	}
	if _, ok := t.endpoints[address]; !ok {
		t.endpoints[address] = nil
	}
}

// Merge adds the view of the node at an address. It reports whether [Topology.Routes] has changed.
func (t *Topology) Merge(origin string, v View) (changed bool) {
	for _, n := range v {
		changed = t.update(origin, n) || changed
	}
	self := t.byID[v.Self().ID]
	if before, preferred := t.endpoints[origin]; preferred && before != self {
		if before != nil && before.endpoint == origin {
			before.endpoint = ""
		}
		t.endpoints[origin] = self
		self.endpoint = cmp.Or(self.endpoint, origin)
		changed = true
	}
	t.release(self)
	for _, n := range v {
		t.follow(n)
	}
	for _, n := range v {
		if n.Primary == "" {
			changed = t.claim(n) || changed
		}
	}
	return changed
}

// update records a line of a view, and reports whether the node's address has changed.
func (t *Topology) update(origin string, n Node) (changed bool) {
	m := t.byID[n.ID]
	if m == nil {
		if t.byID == nil {
			t.byID = make(map[string]*member)
		}
		m = &member{shard: noShard}
		t.byID[n.ID] = m
		t.members = append(t.members, m)
	}
	if n.Self && m.reported && m.Primary != "" && n.Primary == "" && len(n.Slots) == 0 {
		m.shard = noShard // a replica that was reset, not promoted
	}
	if n.Self || !m.reported {
		m.Node = n
	}
	m.reported = m.reported || n.Self
	if n.Suspect && m.announced != "" { // the sender may not know the node's new address
		return false
	}
	host := n.IP
	if t.Hostnames {
		host = cmp.Or(n.Hostname, host)
	}
	address := reachable(host, n.Port, origin)
	if n.IP == "" {
		address = origin
	}
	// A node may not notice that its own address has changed, so the word of the others counts.
	if address == m.announced || n.Self && m.announced != "" {
		return false
	}
	m.announced = address
	return true
}

// release lets any primary claim the slots that a node no longer lists as its own. Until one does, requests for
// them still go to that node, which redirects them.
func (t *Topology) release(self *member) {
	for i := range t.slots {
		if t.slots[i].owner == self {
			t.slots[i].epoch = 0
		}
	}
}

// follow puts a replica into the shard of its primary.
func (t *Topology) follow(n Node) {
	m, primary := t.byID[n.ID], t.byID[n.Primary]
	if primary != nil && primary.shard != noShard && (n.Self || !m.reported || m.shard == noShard) {
		m.shard = primary.shard
	}
}

// claim applies a primary's claim of its slots, and reports whether one of them has a new owner.
func (t *Topology) claim(n Node) (changed bool) {
	m := t.byID[n.ID]
	for _, r := range n.Slots {
		for i := r.First; i <= r.Last; i++ {
			b := &t.slots[i]
			switch {
			case b.owner == m:
				b.epoch = max(b.epoch, n.Epoch)
			case b.owner == nil, n.Epoch > b.epoch, n.Self && b.epoch == 0:
				if b.owner != nil && b.shard == m.shard {
					m.term = n.Epoch
				}
				*b = binding{m, n.Epoch, m.shard}
				changed = true
			}
		}
	}
	if changed && t.layout != nil {
		t.layout.stale = true
		if m.shard == noShard {
			t.Conceal("slots have moved to " + m.address() + ", which is in none of the shards that were found at the start")
		}
	}
	return changed
}

func (m *member) address() string { return cmp.Or(m.endpoint, m.announced) }

// A Route says where the requests for some slots go.
type Route struct {
	Range
	Address string
}

// Routes returns the routes of all slots that have an owner, in order.
func (t *Topology) Routes() (routes []Route) {
	for i, b := range t.slots {
		switch {
		case b.owner == nil:
		case i > 0 && t.slots[i-1].owner == b.owner:
			routes[len(routes)-1].Last = i
		default:
			routes = append(routes, Route{Range{i, i}, b.owner.address()})
		}
	}
	return routes
}

// Owner returns the address of the node that serves a slot, or "".
func (t *Topology) Owner(slot int) string {
	if m := t.slots[slot].owner; m != nil {
		return m.address()
	}
	return ""
}

// Addresses returns the address of every known node.
func (t *Topology) Addresses() (all []string) {
	for _, m := range t.members {
		all = append(all, m.address())
	}
	return all
}

// Successors returns the addresses of the nodes that could take over a slot in a failover.
func (t *Topology) Successors(slot int) (all []string) {
	owner := t.slots[slot].owner
	for _, m := range t.members {
		if owner != nil && m != owner && (m.Primary == owner.ID || m.shard != noShard && m.shard == owner.shard) {
			all = append(all, m.address())
		}
	}
	return all
}

// Primaries returns the addresses of the nodes that may store keys of their own.
func (t *Topology) Primaries() (all []string) {
	for _, m := range t.members {
		if t.firstSlot(m) < Slots || m.reported && m.Primary == "" {
			all = append(all, m.address())
		}
	}
	return all
}

// firstSlot returns the lowest slot of a node, or Slots if it has none.
func (t *Topology) firstSlot(m *member) int {
	for i := range t.slots {
		if t.slots[i].owner == m {
			return i
		}
	}
	return Slots
}

// Redirect returns the address to use for the target of a MOVED or ASK reply from the node at origin.
func (t *Topology) Redirect(origin, target string) string {
	host, port, ok := splitAddress(target)
	if !ok {
		return origin
	}
	address := reachable(host, port, origin)
	for _, m := range slices.Backward(t.members) { // a new node may have the address of a removed one
		if m.announced == address {
			return m.address()
		}
	}
	return address
}
