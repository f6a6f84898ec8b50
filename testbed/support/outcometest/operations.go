//go:build unix

package outcometest

import (
	"slices"

	"nines/bench"
)

// An operation is a kind of request whose effect can be read back. Its keys are 0 and 1, to which each case
// adds a key of its own.
type operation struct {
	name  string
	setup *bench.Op // nil if the keys begin absent
	op    bench.Op
	want  uint64 // the Value of its reply
	// applied returns how often the operation took effect on a key that has some content. It is nil if the
	// operation has no effect.
	applied func(key int, f bench.Found) int
	// undo overwrites key 0, so that a second application shows. It is nil if that shows anyway.
	undo *bench.Op
}

// operations returns one operation for each way in which the clients send a request. The workloads with
// locks, counters, sets and queues consist of these.
func operations() []operation {
	const before, after, other = 11, 22, 33
	write := func(id uint64) *bench.Op { return &bench.Op{Kind: bench.Write, Arg: id} }
	cas := func(expect uint64) bench.Op { return bench.Op{Kind: bench.CAS, Expect: expect, Arg: after} }
	txn := func(micros ...bench.Micro) *bench.Op {
		return &bench.Op{Kind: bench.Transact, Arg: after, Txn: &bench.Txn{Micros: micros}}
	}
	written := func(_ int, f bench.Found) int {
		if f.Value == after {
			return 1
		}
		return 0
	}
	push := func(key, element uint64) bench.Micro { return bench.Micro{Kind: bench.Append, Key: key, Arg: element} }
	add := func(key uint64, n int64) bench.Micro { return bench.Micro{Kind: bench.Add, Key: key, Arg: uint64(n)} }
	return []operation{
		{name: "read", setup: write(before), op: bench.Op{Kind: bench.Read}, want: before},
		{name: "create", op: *write(after), applied: written, undo: write(other)},
		{name: "overwrite", setup: write(before), op: *write(after), applied: written, undo: write(other)},
		{name: "cas-absent", op: cas(bench.IdleValue), applied: written, undo: write(other)},
		{name: "cas", setup: write(before), op: cas(before), want: before, applied: written, undo: write(before)},
		{name: "cas-mismatch", setup: write(before), op: cas(other), want: before},
		{name: "txn-append", op: *txn(push(0, after), push(1, after)), applied: func(_ int, f bench.Found) int { return len(f.List) }},
		{
			name: "txn-pop", setup: txn(push(0, before), push(0, other)), op: *txn(bench.Micro{Kind: bench.Pop}),
			applied: func(_ int, f bench.Found) int { return 2 - len(f.List) },
		},
		{
			name: "txn-transfer", setup: txn(add(0, before)), op: *txn(add(0, -1), add(1, 1)),
			applied: func(key int, f bench.Found) int { return []int{before - int(f.Value), int(f.Value)}[key] },
		},
		{
			name: "txn-cas", setup: write(before), applied: written, undo: write(before),
			op: *txn(bench.Micro{Kind: bench.CAS, Expect: before, Arg: after}, bench.Micro{Kind: bench.Write, Key: 1, Arg: after}),
		},
	}
}

// micros returns the kinds of the operation's micro-operations.
func (o *operation) micros() (all []bench.Kind) {
	if o.op.Txn != nil {
		for _, m := range o.op.Txn.Micros {
			all = append(all, m.Kind)
		}
	}
	return all
}

// keys returns how many keys the operation changes. Each micro-operation has its own.
func (o *operation) keys() int {
	if o.applied == nil {
		return 0
	}
	return max(1, len(o.micros()))
}

// readBack returns a read of key 0.
func (o *operation) readBack() bench.Op {
	if slices.Contains(o.micros(), bench.Append) || slices.Contains(o.micros(), bench.Pop) {
		return bench.Op{Kind: bench.Transact, Arg: 1, Txn: &bench.Txn{Micros: []bench.Micro{{Kind: bench.List}}}}
	}
	return bench.Op{Kind: bench.Read}
}

// at returns a copy of op whose keys begin at the given key.
func at(op bench.Op, key uint64) *bench.Op {
	op.Key, op.Size = key, bench.MinValueSize
	if op.Txn != nil {
		op.Txn = &bench.Txn{Micros: slices.Clone(op.Txn.Micros)}
		for i := range op.Txn.Micros {
			op.Txn.Micros[i].Key += key
		}
	}
	return &op
}
