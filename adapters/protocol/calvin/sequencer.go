package calvin

import (
	"cmp"
	"slices"

	"nines/adapters/protocol/raftshard"
	"nines/adapters/replica"
)

// A sequencer turns the log of its shard into batches. It implements [raftshard.Protocol].
type sequencer struct {
	node    *node
	sealed  uint64         // the last epoch
	open    []*transaction // the requests since its seal
	streams []stream       // by participating shard
}

// A stream holds all transactions for one shard after the epoch released.
type stream struct {
	released uint64
	txns     backlog[*transaction]
}

func (s *sequencer) Apply(entry []byte, _ int) error {
	d := newDecoder(entry)
	switch kind := d.Byte(); kind {
	case entryRequest:
		at := position{Sequencer: s.node.shard, Index: len(s.open)}
		s.open = append(s.open, d.transaction(at, len(s.streams)))
	case entrySeal:
		if epoch := d.Uint64(); epoch > s.sealed {
			s.seal(epoch)
		} else {
			d.Failf("epoch %d follows epoch %d", epoch, s.sealed)
		}
	default:
		d.Failf("an entry of kind %d", kind)
	}
	return d.Err()
}

func (s *sequencer) seal(epoch uint64) {
	s.sealed = epoch
	for _, t := range s.open {
		t.Epoch = epoch
		for _, p := range t.parts {
			to := &s.streams[p.shard]
			to.txns = append(to.txns, t)
		}
	}
	clear(s.open)
	s.open = s.open[:0]
}

// batchesFor returns the batches for a shard after an epoch, as far as they are kept. It ends with the batch that
// reaches the limit.
func (s *sequencer) batchesFor(shard int, after uint64, limit replica.Batch) batches {
	from := &s.streams[shard]
	b := batches{After: max(after, from.released), Through: s.sealed}
	txns := from.txns.after(b.After)
	bytes := 0
	for i, t := range txns {
		bytes += t.encodedSize()
		if limit.Full(i, bytes) && t.Epoch > txns[i-1].Epoch {
			b.Through = t.Epoch - 1
			txns = txns[:i]
			break
		}
	}
	b.Txns = slices.Clone(txns)
	return b
}

func (s *sequencer) release(shard int, epoch uint64) {
	to := &s.streams[shard]
	to.released = max(to.released, epoch)
	to.txns.release(epoch)
}

// Snapshot includes the batches that any shard needs for its recovery, so Raft may truncate the log at any time.
func (s *sequencer) Snapshot() []byte {
	b := appendNumber(nil, s.sealed)
	b = appendTxns(b, s.open)
	for shard, to := range s.streams {
		released := max(to.released, s.node.peers.horizons[shard].Stable)
		b = appendNumber(b, released)
		b = appendTxns(b, to.txns.after(released))
	}
	return b
}

func appendTxns(b []byte, txns []*transaction) []byte {
	b = appendInt(b, len(txns))
	b = slices.Grow(b, txnsSize(txns))
	for _, t := range txns {
		b = appendPosition(b, t.position)
		b = appendRequest(b, &t.request)
	}
	return b
}

func (s *sequencer) Restore(snapshot []byte) error {
	d := newDecoder(snapshot)
	s.sealed = d.Uint64()
	s.open = s.decodeTxns(&d)
	for shard := range s.streams {
		s.streams[shard] = stream{released: d.Uint64(), txns: s.decodeTxns(&d)}
		if !slices.IsSortedFunc(s.streams[shard].txns, func(a, b *transaction) int { return cmp.Compare(a.Epoch, b.Epoch) }) {
			d.Failf("the transactions for shard %d are out of order", shard)
		}
		for _, t := range s.streams[shard].txns {
			if indexOf(t.parts, shard) < 0 {
				d.Failf("a transaction for shard %d has no key there", shard)
			}
		}
	}
	return d.Err()
}

func (s *sequencer) decodeTxns(d *decoder) (txns []*transaction) {
	for left := d.Count(1); left > 0 && !d.Failed(); left-- {
		t := d.transaction(d.position(), len(s.streams))
		if t.Sequencer != s.node.shard {
			d.Failf("a transaction of sequencer %d, want %d", t.Sequencer, s.node.shard)
		}
		txns = append(txns, t)
	}
	return txns
}

func (s *sequencer) Status() raftshard.Status {
	return raftshard.Status{Digest: s.node.scheduler.digest, Locks: len(s.node.scheduler.locks.byKey)}
}

func (s *sequencer) Lead(term uint64) (raftshard.Leader, error) {
	s.node.leader = &leader{node: s.node, term: term, proposed: s.sealed}
	return s.node.leader, nil
}
