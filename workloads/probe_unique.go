package workloads

import (
	"sync"

	"nines/bench"
	"nines/results/measure/shard"
)

// The final value of an overwritten key reveals only its last write. To count lost writes, probes can
// write each key once: an acknowledged key that is absent at the end was lost.

// A probeLedger records the keys of all probes of a workload.
type probeLedger struct {
	mu     sync.Mutex
	probes map[int][]*probe // by node
	last   map[int]uint64   // by shard: the last acknowledged key of [Workload.ProbeOnce]
}

func (l *probeLedger) add(node int, p *probe) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.probes == nil {
		l.probes = make(map[int][]*probe)
		l.last = make(map[int]uint64)
	}
	l.probes[node] = append(l.probes[node], p)
}

func (l *probeLedger) acknowledge(key uint64) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.last[shard.OfProbe(key)] = key
}

// lastAcknowledged returns the last acknowledged key of the shard that key stands for, or 0.
func (l *probeLedger) lastAcknowledged(key uint64) uint64 {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.last[shard.OfProbe(key)]
}

// probeKeys returns the keys that a node's probes have used. If the node has no probes in this process, it
// returns the keys that they would use first.
func (w *Workload) probeKeys(node int) (used []uint64) {
	w.ledger.mu.Lock()
	defer w.ledger.mu.Unlock()
	for _, p := range w.ledger.probes[node] {
		used = append(used, p.used...)
	}
	if len(w.ledger.probes[node]) > 0 {
		return used
	}
	keys := shard.NewProbeKeys(node, w.shards)
	for i := range keys.Len() {
		used = append(used, keys.Key(i))
	}
	return used
}

// ProbeOnce is like [Workload.Probe], but writes a new key every time. Its reads target the key that was
// last acknowledged by any node.
func (w *Workload) ProbeOnce(node int) bench.Source {
	if w.kind.Object == bench.Messages { // no message is sent twice
		return w.Probe(node)
	}
	return &uniqueKeyProbe{probe: w.newProbe(node), ledger: &w.ledger}
}

type uniqueKeyProbe struct {
	*probe
	ledger *probeLedger
}

func (p *uniqueKeyProbe) Next(op *bench.Op) bool {
	i := p.advance(op)
	op.Key = p.keys.Key(i)
	if op.Kind == bench.Write {
		op.Key = p.keys.NewKey(i)
		p.used = append(p.used, op.Key)
	} else if last := p.ledger.lastAcknowledged(op.Key); last != 0 && p.keys.Covers(last) {
		op.Key = last
	}
	return true
}

// Observe implements [bench.Observer]. It records acknowledged writes.
func (p *uniqueKeyProbe) Observe(op *bench.Op, _ bench.Reply) {
	if op.Kind == bench.Write {
		p.ledger.acknowledge(op.Key)
	}
}
