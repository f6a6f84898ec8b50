package maelstrom

import (
	"encoding/json"
	"maps"
	"math"
	"slices"
	"strconv"
	"sync"

	"nines/bench"
)

// numbers is a [jsonlines.Codec] that writes keys and values as integers that fit in 32 bits, because
// Maelstrom's are small and nodes rely on that.
type numbers struct {
	mu      sync.Mutex
	values  table
	keys    map[uint64]uint64 // the numbers of keys that are large or have moved
	lastKey uint64            // the number of such numbers so far
}

// A table numbers 64-bit integers from 1, in the order in which they are first used.
type table struct {
	numberOf map[uint64]uint64
	entries  []uint64
}

func (t *table) number(entry uint64) uint64 {
	if t.numberOf == nil {
		t.numberOf = make(map[uint64]uint64)
	}
	n := t.numberOf[entry]
	if n == 0 {
		t.entries = append(t.entries, entry)
		n = uint64(len(t.entries))
		t.numberOf[entry] = n
	}
	return n
}

const (
	// largeKeys is where the renumbered keys start. Smaller keys are the same in the nodes' logs and in
	// the history, unless they have moved.
	largeKeys = 1_000_000_000
	// unwritten is the ID of a value that no client sent, which the checkers report.
	unwritten = math.MaxUint64
)

// AppendKey implements [jsonlines.Codec].
func (n *numbers) AppendKey(b []byte, key uint64) []byte {
	n.mu.Lock()
	defer n.mu.Unlock()
	number, ok := n.keys[key]
	switch {
	case ok:
		key = number
	case key >= largeKeys:
		key = n.renumber(key)
	}
	return strconv.AppendUint(b, key, 10)
}

// move gives a key a number that no request has used.
func (n *numbers) move(key uint64) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.renumber(key)
}

func (n *numbers) renumber(key uint64) uint64 {
	if n.keys == nil {
		n.keys = make(map[uint64]uint64)
	}
	n.lastKey++
	n.keys[key] = largeKeys + n.lastKey
	return n.keys[key]
}

func (n *numbers) names() *bench.WireNames {
	n.mu.Lock()
	defer n.mu.Unlock()
	return &bench.WireNames{Keys: maps.Clone(n.keys), Values: slices.Clone(n.values.entries)}
}

// AppendValue implements [jsonlines.Codec]. The value 0 stands for an absent key; see [Client.fill].
func (n *numbers) AppendValue(b []byte, id uint64, _ uint32) []byte {
	if id != bench.IdleValue {
		n.mu.Lock()
		id = n.values.number(id)
		n.mu.Unlock()
	}
	return strconv.AppendUint(b, id, 10)
}

// ParseValue implements [jsonlines.Codec].
func (n *numbers) ParseValue(value json.RawMessage) (uint64, error) {
	number, err := strconv.ParseFloat(string(value), 64)
	n.mu.Lock()
	defer n.mu.Unlock()
	switch {
	case err != nil, number < 0, number > float64(len(n.values.entries)), number != math.Trunc(number):
		return unwritten, nil
	case number == 0:
		return bench.IdleValue, nil
	}
	return n.values.entries[int(number)-1], nil
}
