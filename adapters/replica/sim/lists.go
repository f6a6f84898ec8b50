package sim

import (
	"math/rand/v2"

	"nines/bench"
)

// Lists makes the clients run transactions on the given number of lists, and reads all lists back at the end, once for
// each node. It uses the configuration's current seed, nodes and clients.
func (c *Config) Lists(keys int) {
	const firstFinalID = 1 << 40 // above the IDs of the clients' transactions
	seed, clients := c.Seed, uint64(c.Clients)
	c.Source = func(i int) bench.Source {
		return &appends{rand.New(rand.NewPCG(seed, uint64(i))), keys, uint64(i + 1), clients}
	}
	all := &bench.Txn{}
	for key := range uint64(keys) {
		all.Micros = append(all.Micros, bench.Micro{Kind: bench.List, Key: key})
	}
	for i := range uint64(c.Nodes) {
		c.Finals = append(c.Finals, bench.Op{Kind: bench.Transact, Arg: firstFinalID + i, Txn: all})
	}
}

// appends generates transactions that append their own ID to some lists and read others.
type appends struct {
	rand       *rand.Rand
	keys       int
	next, step uint64
}

// Next implements [bench.Source].
func (s *appends) Next(op *bench.Op) bool {
	id := s.next
	s.next += s.step
	t := &bench.Txn{}
	for i, key := range s.rand.Perm(s.keys)[:1+s.rand.IntN(3)] {
		m := bench.Micro{Kind: bench.Append, Key: uint64(key), Arg: id}
		if i > 0 && s.rand.IntN(3) == 0 {
			m = bench.Micro{Kind: bench.List, Key: uint64(key)}
		}
		t.Micros = append(t.Micros, m)
	}
	*op = bench.Op{Kind: bench.Transact, Key: t.Micros[0].Key, Arg: id, Size: bench.MinValueSize, Txn: t}
	return true
}
