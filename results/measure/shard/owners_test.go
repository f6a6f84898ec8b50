package shard

import (
	"testing"

	"nines/results"
)

func TestRecordKeys(t *testing.T) {
	const keys = 6
	owners := func(ofMoved int) *Map {
		return &Map{Owner: func(key uint64) int { return []int{0, 1, 35, 36, ofMoved, -1}[key] }}
	}
	f := results.Facts{Once: true, Shards: make([]results.Shard, 37)}
	RecordKeys(&f, keys, owners(0), owners(1))
	want := map[uint64]int{0: 0, 1: 1, 2: 35}
	for key := range uint64(keys + 1) {
		wantIndex, wantKnown := want[key]
		if index, known := OfKey(&f, key); known != wantKnown || known && index != wantIndex {
			t.Errorf("key %d of %q: got shard %d, %v", key, f.KeyShards, index, known)
		}
	}
}
