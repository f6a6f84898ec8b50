package workloads

import (
	"math/rand/v2"
	"sync/atomic"

	"nines/bench"
	"nines/results/measure/shard"
)

// A Workload creates the sources of a load. It is safe for concurrent use.
type Workload struct {
	kind     Entry
	cfg      Config
	keys     keyGenerator
	seen     []atomic.Uint64   // last observed value ID, by key; nil without compare-and-swap
	lists    []atomic.Uint64   // number of appends, by slot; only for list workloads
	locks    []lock            // by key; only for the lock workload
	shards   func() *shard.Map // nil if not sharded
	ledger   probeLedger       // the keys that probes have used
	issued   atomic.Uint64     // upper bound of the keys in generated operations
	keyCount atomic.Uint64     // upper bound of the keys with acknowledged inserts
	sources  atomic.Uint64     // the last source number issued
}

// maxSeen limits the keys of workloads that keep state per key. At 8 bytes each, that is 128 MB.
const maxSeen = 1 << 24

func newWorkload(kind Entry, cfg Config) (*Workload, error) {
	w := &Workload{kind: kind, cfg: cfg}
	w.sources.Store(uint64(cfg.Part))
	w.issued.Store(cfg.Keys)
	w.keyCount.Store(cfg.Keys)
	w.keys = withConflicts(newKeys(&cfg, &w.keyCount), cfg.Conflicts)
	if cfg.CAS > 0 {
		w.seen = make([]atomic.Uint64, cfg.Keys)
	}
	if kind.Micros > 0 {
		w.lists = make([]atomic.Uint64, cfg.Keys)
	}
	if kind.Object == bench.Locks {
		w.locks = make([]lock, cfg.Keys)
	}
	if cfg.Owner != nil {
		var err error
		if w.shards, err = fixedShards(&cfg); err != nil {
			return nil, err
		}
	}
	return w, nil
}

// Name returns the workload's name in the catalog.
func (w *Workload) Name() string { return w.kind.Name }

// Config returns the effective configuration.
func (w *Workload) Config() Config { return w.cfg }

// Object returns the data type of the workload's keys.
func (w *Workload) Object() bench.Object { return w.kind.Object }

// CAS reports whether the workload uses compare-and-swap.
func (w *Workload) CAS() bool { return w.cfg.CAS > 0 || w.kind.swaps }

// Overwrites reports whether the workload is known to write only to its initial keys, with values of a fixed size.
func (w *Workload) Overwrites() bool { return w.kind.source == nil || w.kind.swaps && !w.Txns() }

// Txns reports whether the workload uses transactions.
func (w *Workload) Txns() bool { return w.kind.Txns() }

// Bank returns the number of accounts, which are keys 0 … accounts-1, and their total balance, which
// transactions preserve. Both are 0 for workloads without transfers.
func (w *Workload) Bank() (accounts uint64, total int64) {
	return w.cfg.Accounts, int64(w.cfg.Accounts * w.cfg.Initial)
}

// Source returns a new endless source for the main load.
func (w *Workload) Source() bench.Source {
	s := &source{w: w}
	s.ids, s.rng = w.next()
	if w.kind.source == nil {
		return s
	}
	return w.kind.source(s)
}

// next returns the ID generator and random number generator for a new source.
func (w *Workload) next() (ids, *rand.Rand) {
	n := w.sources.Add(uint64(w.cfg.Parts) + 1) // the load-generating processes take source numbers in turn, so no two get the same
	if n > maxSources {
		// Unreachable in practice: each source belongs to a goroutine, and no machine runs 16 million of
		// them.
		panic("workloads: too many sources for one workload")
	}
	return ids(n << idBits), rand.New(rand.NewPCG(w.cfg.Seed, n))
}

// ids generates the value IDs of one source: a 24-bit source number followed by a 40-bit counter. IDs
// are unique across sources and never equal bench.IdleValue.
type ids uint64

const (
	idBits     = 40
	maxSources = 1<<(64-idBits) - 1
)

func (i *ids) next() uint64 {
	*i++
	return uint64(*i)
}

type source struct {
	w   *Workload
	rng *rand.Rand
	ids ids
}

func (s *source) Next(op *bench.Op) bool {
	cfg := &s.w.cfg
	*op = bench.Op{Key: s.w.keys.draw(s.rng), User: s.rng.Uint32N(cfg.Users)}
	if s.rng.Float64() < *cfg.Reads {
		op.Kind = bench.Read
		return true
	}
	op.Kind, op.Arg, op.Size = bench.Write, s.ids.next(), cfg.ValueSize
	return true
}

// casSource turns some writes into compare-and-swaps that expect the value last observed by any user.
// With many users, a user's own last observation would almost always be stale, and a swap that always
// fails tests little.
type casSource struct{ *source }

func (s *casSource) Next(op *bench.Op) bool {
	s.source.Next(op)
	if op.Kind == bench.Write && s.rng.Float64() < s.w.cfg.CAS {
		op.Kind, op.Expect = bench.CAS, s.w.seen[op.Key].Load()
	}
	return true
}

// Observe implements [bench.Observer]. It records the key's value after op.
func (s *casSource) Observe(op *bench.Op, reply bench.Reply) {
	value := reply.Value
	if op.Kind == bench.Write || op.Kind == bench.CAS && value == op.Expect {
		value = op.Arg
	}
	s.w.seen[op.Key].Store(value)
}
