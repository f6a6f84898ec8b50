// Package stored is the form in which the clients of real servers store a value: its ID, and then its padding.
package stored

import (
	"encoding/binary"

	"nines/bench"
)

// Value returns the bytes of a value.
func Value(id uint64, size uint32) []byte {
	b := make([]byte, bench.MinValueSize, max(size, bench.MinValueSize))
	binary.BigEndian.PutUint64(b, id)
	return bench.AppendPadding(b, id, int(size)-len(b))
}

// ID returns the ID of the value that a key holds, or [bench.CorruptValue] if no client could have written
// these bytes. That is a result rather than an error, so that the consistency checks see it.
func ID(value []byte) uint64 {
	if len(value) < bench.MinValueSize || binary.BigEndian.Uint64(value) == bench.IdleValue {
		return bench.CorruptValue
	}
	return PaddedID(binary.BigEndian.Uint64(value), value[bench.MinValueSize:])
}

// PaddedID is [ID] for a value whose ID is stored apart from its padding.
func PaddedID(id uint64, rest []byte) uint64 {
	if !bench.ValidPadding(id, rest) {
		return bench.CorruptValue
	}
	return id
}
