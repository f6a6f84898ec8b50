package workloads

import (
	"fmt"
	"slices"

	"nines/bench"
	"nines/results"
	"nines/results/measure/shard"
)

// FollowShards makes the probes that are created later cover the shards of a cluster. While current returns nil,
// those of Config.Owner apply. It is an implementation detail of nines.
func (w *Workload) FollowShards(current func() *shard.Map) {
	fixed := w.shards
	w.shards = func() *shard.Map {
		if m := current(); m != nil || fixed == nil {
			return m
		}
		return fixed()
	}
}

// fixedShards returns the shards of a configuration with owners.
func fixedShards(cfg *Config) (func() *shard.Map, error) {
	m := &shard.Map{Shards: make([]results.Shard, cfg.Owners), Owner: cfg.Owner}
	current := func() *shard.Map { return m }
	keys := shard.NewProbeKeys(0, current)
	for i := range keys.Len() {
		if !keys.Covers(keys.Key(i)) {
			return nil, fmt.Errorf("no probe key found that belongs to owner %d of %d", i, cfg.Owners)
		}
	}
	return current, nil
}

// maxProbeSize limits the size of a probe's value to the default of a workload. Probes are frequent, so
// large values would add far more load than the workload asks for.
const maxProbeSize = 100

// Probe returns an endless source that alternately writes all of the node's probe keys and reads all of
// them. Its user ID is outside the workload's range.
func (w *Workload) Probe(node int) bench.Source {
	if w.kind.Object == bench.Messages {
		return w.MessageProbe(node, bench.Write, bench.Read)
	}
	return w.newProbe(node)
}

func (w *Workload) newProbe(node int) *probe {
	p := &probe{
		keys: shard.NewProbeKeys(node, w.shards),
		user: w.cfg.Users + uint32(node),
		size: min(w.cfg.ValueSize, maxProbeSize),
	}
	p.ids, _ = w.next()
	w.ledger.add(node, p)
	return p
}

type probe struct {
	keys  *shard.ProbeKeys
	used  []uint64 // the keys that the final reads must cover
	user  uint32
	size  uint32
	ids   ids
	count int // operations so far
}

func (p *probe) Next(op *bench.Op) bool {
	op.Key = p.keys.Key(p.advance(op))
	if !slices.Contains(p.used, op.Key) {
		p.used = append(p.used, op.Key)
	}
	return true
}

// advance sets op to the next probe without its key, and returns the index of that key.
func (p *probe) advance(op *bench.Op) (index int) {
	n := p.keys.Len()
	*op = bench.Op{Kind: bench.Read, User: p.user}
	if p.count < n {
		op.Kind, op.Arg, op.Size = bench.Write, p.ids.next(), p.size
	}
	index = p.count % n
	p.count = (p.count + 1) % (2 * n)
	return index
}
