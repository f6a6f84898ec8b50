package workloads

import (
	"slices"
	"sync"

	"nines/bench"
)

// A renewer issues the IDs of repeated attempts. Its source number is the workload's part, which no source has.
type renewer struct {
	mu      sync.Mutex
	source  lockSource // issues IDs and lock values
	inserts bool       // the workload writes each key once
}

// Renewer returns a function that turns an operation of the main load into a further attempt at it. The attempt does
// the same with new IDs, so that a read still identifies the one write that it observed. An insert gets a new key too.
// The function is safe for concurrent use. Call Renewer only once.
func (w *Workload) Renewer() func(op *bench.Op) {
	s := &source{w: w, ids: ids(uint64(w.cfg.Part) << idBits)}
	r := &renewer{source: lockSource{source: s}}
	if w.kind.source != nil {
		_, r.inserts = w.kind.source(s).(inserter)
	}
	return r.renew
}

func (r *renewer) renew(op *bench.Op) {
	if op.Kind == bench.Read {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	s := &r.source
	if s.w.Object() == bench.Locks {
		op.Arg = s.next(op.Expect, op.Arg&1)
		return
	}
	op.Arg = s.ids.next()
	if op.Kind == bench.Write && r.inserts {
		op.Key = s.w.nextNewKey()
	}
	if op.Txn == nil {
		return
	}
	op.Txn = &bench.Txn{Micros: slices.Clone(op.Txn.Micros)} // the earlier attempt keeps its transaction
	for i := range op.Txn.Micros {
		if m := &op.Txn.Micros[i]; m.Kind == bench.Append || m.Kind == bench.Write || m.Kind == bench.CAS {
			m.Arg = s.ids.next()
		}
	}
}
