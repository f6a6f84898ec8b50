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
	bypassed  map[string]string  // the user's addresses that get no requests, and the address that each stands for, or ""
	slots     [Slots]binding
	layout    *layout // nil until Fix is called
}

// A member is what is known of a node.
type member struct {
	Node              // its own latest report, or else another node's
	announced string  // the address that the cluster gives its clients, or "" if it has lost it
	endpoint  string  // the user's address for it, or ""
	reported  bool    // it has sent a view itself
	suspects  []Node  // the owners of slots that its latest view considers down
	gaps      []Range // the slots that have no owner in that view
	alone     bool    // that view is [View.Alone]

	shard int    // its current shard, or noShard
	term  uint64 // the config epoch with which it became the primary, or 0. Importing a slot raises only Epoch.
}

const noShard = -1

// A binding is the owner of a slot.
type binding struct {
	owner *member // nil if no view has named one
	epoch uint64  // of the owner's claim; 0 once it has given the slot up
	shard int     // the owner's shard when it got the slot, or else the shard of the unassigned slots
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
	t.remember(self, v)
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

// remember keeps what matters of a node's view, and acts on the differences from its previous one.
func (t *Topology) remember(self *member, v View) {
	// A dead node cannot give up its slots, and an operator may assign them to a node with a lower epoch.
	for _, before := range self.suspects {
		if now, _ := v.Find(before.ID); !slices.Equal(now.Slots, before.Slots) {
			t.release(t.byID[before.ID])
		}
	}
	self.suspects = nil
	for _, n := range v {
		if n.Suspect && len(n.Slots) > 0 {
			self.suspects = append(self.suspects, n)
		}
	}
	gaps := v.gaps()
	if t.layout != nil && !slices.Equal(gaps, self.gaps) {
		t.layout.stale = true
	}
	self.gaps = gaps
	self.alone = v.Alone()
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
	if n.IP == "" && (!n.Self || t.Bypassed(origin)) {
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
	if m.shard == noShard && t.layout != nil {
		m.shard = t.inherited(n)
	}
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

// inherited returns the shard whose slots are exactly those that a node claims, or noShard.
func (t *Topology) inherited(n Node) int {
	if len(n.Slots) == 0 {
		return noShard
	}
	index := t.slots[n.Slots[0].First].shard
	for i, b := range t.slots {
		if n.Owns(i) != (b.shard == index) {
			return noShard
		}
	}
	return index
}

// Empty reports whether no slot has ever had an owner.
func (t *Topology) Empty() bool {
	return !slices.ContainsFunc(t.slots[:], func(b binding) bool { return b.owner != nil })
}

// addresses returns the addresses of the members that have one and are wanted.
func addresses(members []*member, wanted func(*member) bool) (all []string) {
	for _, m := range members {
		if m.address() != "" && wanted(m) {
			all = append(all, m.address())
		}
	}
	return all
}

func anyMember(*member) bool { return true }

func (m *member) address() string { return cmp.Or(m.endpoint, m.announced) }

// A Route says where the requests for some slots go.
type Route struct {
	Range
	Address string
}

// Routes returns the routes of all slots whose owner has an address, in order.
func (t *Topology) Routes() (routes []Route) {
	for i, b := range t.slots {
		switch {
		case b.owner == nil || b.owner.address() == "":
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
func (t *Topology) Addresses() []string { return addresses(t.members, anyMember) }

// Successors returns the addresses of the nodes that could take over a slot in a failover.
func (t *Topology) Successors(slot int) []string {
	owner := t.slots[slot].owner
	return addresses(t.members, func(m *member) bool {
		return owner != nil && m != owner && (m.Primary == owner.ID || m.shard != noShard && m.shard == owner.shard)
	})
}

// Primaries returns the addresses of the nodes that may store keys of their own.
func (t *Topology) Primaries() []string {
	return addresses(t.members, func(m *member) bool { return t.firstSlot(m) < Slots || m.reported && m.Primary == "" })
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
