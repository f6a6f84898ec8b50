package shard

import "slices"

// A probe key is outside the key range of every workload. Bits 0 to 15 hold the node whose probes use it, and bits
// 16 to 31 the shard. The system decides which shard owns a key, so the bits from 32 up are counted up until the key
// maps to the right one.
const (
	probeBit   = 1 << 62
	shardShift = 16
	keyStep    = 1 << 32
)

// maxTries limits the search for a key. It fails with probability e^-16 for a shard that owns one of 16,384 slots.
const maxTries = 1 << 18

// ProbeKey returns the first probe key of a node.
func ProbeKey(node int) uint64 { return probeBit | uint64(node) }

// OfProbe returns the index of the shard that a probe with this key was sent to.
func OfProbe(key uint64) int { return int(key >> shardShift & 0xffff) }

// ProbeKeys chooses the keys of one node's probes, one for each shard. It is not safe for concurrent use.
// A key that has moved is replaced, because a key that was renamed to stay on its shard would have two values.
type ProbeKeys struct {
	current func() *Map
	keys    []uint64 // in the order in which the node visits the shards
	empty   []*Map   // for each of them, the last map in which the shard owned no key
}

// NewProbeKeys returns the keys of a node. current is as [Mapper.ShardMap], and there is one key if it is nil or
// knows no shards. Each node starts with a different shard, so the nodes probe a shard one after another.
func NewProbeKeys(node int, current func() *Map) *ProbeKeys {
	k := &ProbeKeys{keys: []uint64{ProbeKey(node)}}
	if current == nil || current() == nil || len(current().Shards) == 0 {
		return k
	}
	n := len(current().Shards)
	k.current = current
	k.keys = make([]uint64, n)
	k.empty = make([]*Map, n)
	for i := range n {
		shard := (i + n - node%n) % n
		k.keys[i] = ProbeKey(node) | uint64(shard)<<shardShift
	}
	return k
}

// Len returns the number of keys.
func (k *ProbeKeys) Len() int { return len(k.keys) }

// Key returns the i-th key. It stays the same while it covers its shard, or no key does.
func (k *ProbeKeys) Key(i int) uint64 {
	if k.Covers(k.keys[i]) {
		return k.keys[i]
	}
	m := k.current()
	if m == k.empty[i] || slices.Contains(m.Vacant, OfProbe(k.keys[i])) {
		return k.keys[i]
	}
	key := k.keys[i]
	for range maxTries {
		if key += keyStep; m.covers(key) {
			k.keys[i] = key
			return key
		}
	}
	k.empty[i] = m
	return k.keys[i]
}

// NewKey is like Key, but returns a key that it has not returned before.
func (k *ProbeKeys) NewKey(i int) uint64 {
	k.keys[i] += keyStep
	return k.Key(i)
}

// Covers reports whether a probe key belongs to the shard that it stands for, and would show its outages.
func (k *ProbeKeys) Covers(key uint64) bool { return k.current == nil || k.current().covers(key) }

func (m *Map) covers(key uint64) bool {
	return m.Owner(key) == OfProbe(key) && (m.Spared == nil || !m.Spared(key))
}
