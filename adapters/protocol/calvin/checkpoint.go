package calvin

import (
	"maps"
	"slices"

	"nines/bench"
)

// A checkpoint is the state of a shard at the end of an epoch.
type checkpoint struct {
	executed uint64 // that epoch
	count    uint64 // of the shard's transactions up to it
	digest   uint64 // of them and their writes
	values   map[uint64][]byte
	// verdicts are kept for the shards that may execute these epochs again, because the values behind them are gone.
	verdicts []backlog[verdict]
}

func emptyCheckpoint(shards int) checkpoint {
	return checkpoint{values: make(map[uint64][]byte), verdicts: make([]backlog[verdict], shards)}
}

// appendCheckpoint encodes the state at the last executed epoch, without waiting for the running transactions.
func (s *scheduler) appendCheckpoint(b []byte, horizons []horizon) []byte {
	before := make(map[uint64][]byte)
	for _, t := range slices.Backward(s.window) {
		for i, value := range t.replaced {
			before[t.effect.Writes[i].Key] = value
		}
	}
	b = appendNumber(b, s.executed)
	b = appendNumber(b, s.count)
	b = appendNumber(b, s.digest)
	b = appendInt(b, len(s.values))
	for _, key := range slices.Sorted(maps.Keys(s.values)) {
		value, changed := before[key]
		if !changed {
			value = s.values[key]
		}
		b = appendNumber(b, key)
		b = appendBytes(b, value) // an empty value reads like an absent key
	}
	for shard, all := range s.verdicts {
		needed := all.after(horizons[shard].Stable)
		b = appendInt(b, len(needed))
		for _, v := range needed {
			b = appendPosition(b, v.position)
			b = appendBool(b, v.Aborts)
		}
	}
	return b
}

func (d *decoder) checkpoint(shards int) checkpoint {
	c := emptyCheckpoint(shards)
	c.executed = d.Uint64()
	c.count = d.Uint64()
	c.digest = d.Uint64()
	for left := d.Count(1); left > 0 && !d.Failed(); left-- {
		key := d.Uint64()
		value := d.bytes()
		if len(value) > 0 && len(value) < bench.MinValueSize {
			d.Failf("key %d has a value of %d bytes", key, len(value))
		}
		c.values[key] = slices.Clone(value)
	}
	for shard := range c.verdicts {
		for left := d.Count(1); left > 0 && !d.Failed(); left-- {
			c.verdicts[shard] = append(c.verdicts[shard], verdict{d.position(), d.Byte() != 0})
		}
	}
	return c
}
