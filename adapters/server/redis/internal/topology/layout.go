package topology

import (
	"cmp"
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"nines/results"
	"nines/results/measure/shard"
)

// A layout is the shards at the start of a measurement.
type layout struct {
	shards  []results.Shard
	nameOf  map[string]string // the names of the user's nodes, by address
	key     func(uint64) string
	partial string
	current *shard.Map
	slots   [Slots]slotState // as in current
	stale   bool             // a slot may have changed since current was made
}

// A slotState is what a map says about a slot.
type slotState struct {
	shard   int16
	dropped bool // its last owner says that it has none
}

// unassigned is the name of the shard of the slots that had no owner at the start.
const unassigned = "unassigned"

// Members returns the addresses of all nodes, ordered by shard and then by address. Those in no shard come last.
func (t *Topology) Members(endpoints []Endpoint) []string {
	t.identify(endpoints)
	groups, others := t.groups()
	return addresses(append(slices.Concat(groups...), others...), anyMember)
}

// groups returns each primary with its replicas, ordered by their lowest slot. A primary without slots that is down
// is among the others: it has usually been replaced, and will rejoin the shard of its successor. So is one that is
// not part of the cluster.
func (t *Topology) groups() (groups [][]*member, others []*member) {
	sorted := slices.SortedStableFunc(slices.Values(t.members), byAddress)
	first := make(map[*member]int)
	var primaries []*member
	for _, m := range sorted {
		first[m] = t.firstSlot(m)
		outside := m.alone && !t.Empty()
		if first[m] < Slots || m.Primary == "" && !m.Suspect && !outside && len(m.Slots) == 0 {
			primaries = append(primaries, m)
		}
	}
	slices.SortStableFunc(primaries, func(a, b *member) int { return cmp.Compare(first[a], first[b]) })
	groups = make([][]*member, len(primaries))
	for _, m := range sorted {
		i := slices.Index(primaries, m)
		if i < 0 {
			i = slices.Index(primaries, t.upstream(m))
		}
		if i < 0 {
			others = append(others, m)
		} else {
			groups[i] = append(groups[i], m)
		}
	}
	return groups, others
}

// upstream returns the primary of a node. That of a primary which has not noticed its failover is its successor.
func (t *Topology) upstream(m *member) *member {
	if primary := t.byID[m.Primary]; primary != nil {
		m = primary
	}
	if len(m.Slots) > 0 && t.firstSlot(m) == Slots {
		return t.slots[m.Slots[0].First].owner
	}
	return m
}

func byAddress(a, b *member) int {
	x, _ := netip.ParseAddrPort(a.announced) // host names are equal here
	y, _ := netip.ParseAddrPort(b.announced)
	return cmp.Or(x.Compare(y), strings.Compare(a.announced, b.announced))
}

// Fixed reports whether [Topology.Fix] has been called.
func (t *Topology) Fixed() bool { return t.layout != nil }

// Fix makes the current groups of nodes the shards. key returns the name of a key on the server. surveyed says that
// every node was given the time to respond.
func (t *Topology) Fix(endpoints []Endpoint, key func(uint64) string, surveyed bool) {
	t.identify(endpoints)
	groups, others := t.groups()
	l := &layout{nameOf: make(map[string]string), key: key, stale: true}
	t.layout = l
	for _, m := range others {
		m.shard = noShard
	}
	for i, group := range groups {
		l.shards = append(l.shards, results.Shard{Name: shard.Name(i)})
		for _, m := range group {
			m.shard = i
			m.term = m.Epoch
		}
		if surveyed && !slices.ContainsFunc(group, func(m *member) bool { return m.reported || m.Suspect }) {
			t.Conceal(fmt.Sprintf("nines could not query shard %s at %s, although the cluster considers it healthy",
				shard.Name(i), group[0].address()))
		}
	}
	for _, e := range endpoints {
		address := t.Direct(e.Address)
		l.nameOf[address] = e.Name
		if m := t.endpoints[address]; m != nil && m.shard != noShard {
			l.shards[m.shard].Nodes = append(l.shards[m.shard].Nodes, e.Name)
		}
	}
	rest := noShard
	if !t.Empty() && slices.ContainsFunc(t.slots[:], func(b binding) bool { return b.owner == nil }) {
		rest = len(l.shards)
		l.shards = append(l.shards, results.Shard{Name: unassigned})
	}
	for i := range t.slots {
		b := &t.slots[i]
		b.shard = rest
		if b.owner != nil {
			b.shard = b.owner.shard
		}
	}
}

// Conceal records why the probes cannot cover every shard, unless there is a reason already. It must follow Fix.
func (t *Topology) Conceal(why string) {
	if l := t.layout; l.partial == "" {
		l.partial = why
		l.stale = true
	}
}

// Map returns the current map, or nil before Fix. It returns the same pointer until a slot changes its state.
func (t *Topology) Map() *shard.Map {
	l := t.layout
	if l == nil {
		return nil
	}
	if !l.stale {
		return l.current
	}
	var slots [Slots]slotState
	incomplete := make(map[int16]bool) // the shards with dropped slots
	for i, b := range t.slots {
		slots[i] = slotState{int16(b.shard), b.owner != nil && contains(b.owner.gaps, i)}
		if slots[i].dropped {
			incomplete[slots[i].shard] = true
		}
	}
	l.stale = false
	if l.current != nil && slots == l.slots && l.partial == l.current.PartialView {
		return l.current
	}
	l.slots = slots
	l.current = &shard.Map{
		Shards: l.shards, Routed: true, PartialView: l.partial,
		Owner: func(key uint64) int { return int(slots[Slot(l.key(key))].shard) },
	}
	for i := range l.shards {
		if !slices.ContainsFunc(slots[:], func(s slotState) bool { return int(s.shard) == i }) {
			l.current.Vacant = append(l.current.Vacant, i)
		}
	}
	if len(incomplete) > 0 {
		l.current.Spared = func(key uint64) bool {
			s := slots[Slot(l.key(key))]
			return incomplete[s.shard] && !s.dropped
		}
	}
	return l.current
}

// InShard reports whether the node at one of the user's addresses is in the shard in which the map lists it.
func (t *Topology) InShard(address string) bool {
	m := t.endpoints[address]
	if m == nil || t.layout == nil || m.shard == noShard {
		return false
	}
	return slices.Contains(t.layout.shards[m.shard].Nodes, t.layout.nameOf[address])
}

// Leader returns the primary of a node's shard according to that node's view, which must have been merged. It
// names the primary by its address unless the user has named it. There is none while it is considered down.
func (t *Topology) Leader(v View) (name string, term uint64) {
	self := v.Self()
	n, ok := v.Find(cmp.Or(self.Primary, self.ID))
	if !ok {
		return "", 0
	}
	m := t.byID[n.ID]
	term = cmp.Or(m.term, n.Epoch)
	if n.Failed || n.Primary != "" || n.IP == "" && !n.Self {
		return "", term
	}
	if t.layout == nil {
		return m.address(), term
	}
	return cmp.Or(t.layout.nameOf[m.endpoint], m.address()), term
}
