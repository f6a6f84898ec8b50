package workloads

import (
	"sync/atomic"

	"nines/bench"
)

// insertSource turns each write into an insert of a new key.
//
// A key becomes eligible for reads once its insert, or the insert of a higher key, is acknowledged. A
// read may therefore target a key whose insert is still in flight or was lost. Finding nothing is then a
// valid result.
type insertSource struct{ *source }

// An inserter is a source that writes each key once.
type inserter interface{ insertsOnly() }

func (*insertSource) insertsOnly() {}

func (s *insertSource) Next(op *bench.Op) bool {
	s.source.Next(op)
	if op.Kind == bench.Write {
		op.Key = s.w.nextNewKey()
	}
	return true
}

// Observe implements [bench.Observer]. It records acknowledged inserts.
func (s *insertSource) Observe(op *bench.Op, _ bench.Reply) {
	if op.Kind == bench.Write {
		storeMax(&s.w.keyCount, op.Key+1)
	}
}

// scanSource turns reads into range scans of random length. Its writes are inserts.
type scanSource struct{ insertSource }

func (s *scanSource) Next(op *bench.Op) bool {
	s.insertSource.Next(op)
	if op.Kind == bench.Read {
		op.Arg = s.ids.next()
		s.transact(op, bench.Micro{Kind: bench.Scan, Key: op.Key, Arg: 1 + s.rng.Uint64N(uint64(s.w.cfg.ScanLength))})
		op.Size = 0
	}
	return true
}

// storeMax atomically sets a to max(a, n).
func storeMax(a *atomic.Uint64, n uint64) {
	for now := a.Load(); now < n && !a.CompareAndSwap(now, n); now = a.Load() {
	}
}
