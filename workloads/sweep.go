package workloads

import "nines/bench"

// Preload returns a constructor for n sources that together write every key once. Accounts get their
// initial balance. Lists, counters, queues and locks start empty and are not preloaded.
func (w *Workload) Preload(n int) func(i int) bench.Source {
	return func(i int) bench.Source {
		s := &sweep{next: uint64(i), step: uint64(n)}
		s.ids, _ = w.next()
		switch {
		case !w.kind.Preloads():
		case w.cfg.Accounts > 0:
			s.keys, s.batch = w.cfg.Keys, sweepBatch
			s.micro = bench.Micro{Kind: bench.Write, Arg: w.cfg.Initial}
			s.size = bench.MinValueSize
		default:
			s.keys, s.size = w.cfg.Keys, w.cfg.ValueSize
		}
		return s
	}
}

// Final returns a constructor for n sources that together read every key that may have been written,
// including the probe keys of the given number of nodes. Call it after the load has ended.
func (w *Workload) Final(n, nodes int) func(i int) bench.Source {
	var probes []uint64
	for node := range nodes {
		probes = append(probes, w.probeKeys(node)...)
	}
	all := sweep{keys: w.issued.Load(), probes: probes, step: uint64(n)}
	switch {
	case w.lists != nil:
		all.keys, all.batch = w.Reach(), listBatch
		all.micro.Kind = bench.List
	case w.kind.Object == bench.Queues:
		all.batch = 1 // each transaction reads a single queue
		all.micro.Kind = bench.List
	case w.cfg.Accounts > 0:
		all.batch = sweepBatch
		if w.kind.ReadsAll {
			all.batch = w.cfg.Accounts
		}
		all.micro.Kind = bench.Read
	}
	return func(i int) bench.Source {
		s := all
		s.next = uint64(i)
		if s.batch > 0 {
			s.ids, _ = w.next()
		}
		return &s
	}
}

const (
	sweepBatch = 64 // accounts that one transaction writes or reads
	listBatch  = 16 // lists that one transaction reads
)

// A sweep is a source for the preload or the final reads. It visits its share of the keys, singly or in
// batches, and then the probe keys.
type sweep struct {
	keys       uint64
	probes     []uint64
	next, step uint64
	size       uint32 // size of the values to write; 0 means read
	ids        ids
	batch      uint64      // keys per transaction; 0 means plain operations
	micro      bench.Micro // applied to each key of a transaction
}

func (s *sweep) Next(op *bench.Op) bool {
	steps := s.keys
	if s.batch > 0 {
		steps = (s.keys + s.batch - 1) / s.batch
	}
	at := s.next
	s.next += s.step
	switch {
	case at >= steps+uint64(len(s.probes)):
		s.next = at
		return false
	case at >= steps:
		*op = bench.Op{Kind: bench.Read, Key: s.probes[at-steps]}
	case s.batch > 0:
		s.transact(op, at*s.batch)
	case s.size > 0:
		*op = bench.Op{Kind: bench.Write, Key: at, Arg: s.ids.next(), Size: s.size}
	default:
		*op = bench.Op{Kind: bench.Read, Key: at}
	}
	return true
}

// transact builds the transaction for the batch that starts at key first.
func (s *sweep) transact(op *bench.Op, first uint64) {
	txn := &bench.Txn{Micros: make([]bench.Micro, min(s.batch, s.keys-first))}
	for i := range txn.Micros {
		txn.Micros[i] = s.micro
		txn.Micros[i].Key = first + uint64(i)
	}
	*op = bench.Op{Kind: bench.Transact, Key: first, Arg: s.ids.next(), Size: s.size, Txn: txn}
}
