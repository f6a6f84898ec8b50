package shard

import "nines/bench"

// ReadProbes returns an endless source that reads the keys in turn.
func ReadProbes(keys *ProbeKeys) bench.Source { return &readProbes{keys: keys} }

type readProbes struct {
	keys *ProbeKeys
	next int
}

// Next implements [bench.Source].
func (p *readProbes) Next(op *bench.Op) bool {
	*op = bench.Op{Kind: bench.Read, Key: p.keys.Key(p.next)}
	p.next = (p.next + 1) % p.keys.Len()
	return true
}
