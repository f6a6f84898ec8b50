package bench_test

import (
	"testing"

	"nines/bench"
	"nines/testbed/support/golden"
)

func TestWireNames(t *testing.T) {
	messages := golden.Open(t)
	driver := &bench.Names{Wire: &bench.WireNames{KeyPrefix: "nines/db-1/"}}
	node := &bench.Names{Wire: &bench.WireNames{Keys: map[uint64]uint64{1 << 62: 1_000_000_001}, Values: []uint64{1 << 40, 7}}}
	for _, c := range [][2]string{
		{driver.Place(42), "key nines/db-1/000000000000002a"},
		{driver.Value(1<<40 + 5), "0000010000000005"},
		{driver.Session(7), "c7"},
		{node.Key(3), "3"},
		{node.Key(1 << 62), "1000000001"},
		{node.Value(7), "2"},
	} {
		if c[0] != c[1] {
			t.Errorf("got %q, want %q", c[0], c[1])
		}
	}
	messages.Check(t, "idle value", node.Value(bench.IdleValue))
	messages.Check(t, "corrupt value", node.Value(bench.CorruptValue))
}
