package shard

import (
	"strings"

	"nines/results"
)

// ownerDigits are the characters of [results.Facts].KeyShards, by the index of the shard.
const ownerDigits = "0123456789abcdefghijklmnopqrstuvwxyz"

// unknownOwner stands for a key that moved during the trial, or whose shard has no digit.
const unknownOwner = '?'

// maxRecordedKeys keeps trial.json small.
const maxRecordedKeys = 1 << 16

// RecordKeys stores the shards of the workload's first keys, given the maps from the start and the end of a trial.
// Only lost writes need them, so it does nothing unless those are counted.
func RecordKeys(f *results.Facts, keys int, first, last *Map) {
	if !f.Once || len(f.Shards) == 0 || first == nil || last == nil {
		return
	}
	digits := make([]byte, min(keys, maxRecordedKeys))
	for key := range digits {
		owner := first.Owner(uint64(key))
		stayed := owner == last.Owner(uint64(key))
		digits[key] = unknownOwner
		if stayed && owner >= 0 && owner < len(ownerDigits) {
			digits[key] = ownerDigits[owner]
		}
	}
	f.KeyShards = string(digits)
}

// OfKey returns the index of the shard that owned a key of the workload, if [RecordKeys] has stored it.
func OfKey(f *results.Facts, key uint64) (index int, known bool) {
	if key >= uint64(len(f.KeyShards)) {
		return 0, false
	}
	index = strings.IndexByte(ownerDigits, f.KeyShards[key])
	return index, index >= 0
}
