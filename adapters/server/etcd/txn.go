package etcd

import (
	"context"
	"encoding/binary"
	"fmt"
	"slices"

	clientv3 "go.etcd.io/etcd/client/v3"

	"nines/adapters/kv"
	"nines/adapters/server/internal/stored"
	"nines/bench"
)

// maxTxnOps is etcd's default for --max-txn-ops.
const maxTxnOps = 128

// transact runs a transaction optimistically, because etcd has no interactive transactions. It reads the
// keys at one revision, evaluates the micro-operations, and writes on the condition that none of the keys
// has changed. A conflict aborts it, because retries would multiply the load on a hot key.
func (s *session) transact(ctx context.Context, op *bench.Op) (bench.Reply, error) {
	if err := kv.ValidateTxn(op.Txn, op.Size); err != nil {
		return bench.Reply{}, fmt.Errorf("%w: %w", err, bench.ErrRejected)
	}
	micros := op.Txn.Micros
	if micros[0].Kind == bench.Scan {
		return s.scan(ctx, &micros[0])
	}
	values, unchanged, err := s.snapshot(ctx, micros)
	if err != nil {
		return bench.Reply{}, fmt.Errorf("%w: %w", err, bench.ErrRejected) // nothing was written
	}
	effect, err := kv.Execute(func(key uint64) []byte { return values[key] }, micros, op.Size)
	reply := bench.Reply{Txn: &bench.TxnReply{Found: effect.Found}}
	if err != nil || len(effect.Writes) == 0 {
		return reply, err
	}
	var puts []clientv3.Op
	for _, w := range effect.Writes {
		puts = append(puts, clientv3.OpPut(s.key(w.Key), string(storedForm(w.Value))))
	}
	ctx, commit := trackDelivery(ctx) // the reads have no effect
	done, err := s.client.Txn(ctx).If(unchanged...).Then(puts...).Commit()
	if err == nil && !done.Succeeded {
		err = fmt.Errorf("a key changed after it was read: %w", bench.ErrAborted)
	}
	return reply, commit.rejectIfUnsent(err)
}

// snapshot reads the keys of micros at one revision. It returns their values in the encoding of package
// kv, and the conditions that hold while they are unchanged.
func (s *session) snapshot(ctx context.Context, micros []bench.Micro) (values map[uint64][]byte, unchanged []clientv3.Cmp, err error) {
	var keys []uint64
	for _, m := range micros {
		keys = append(keys, m.Key)
	}
	slices.Sort(keys)
	values = make(map[uint64][]byte)
	var revision int64 // revision 0 reads the latest state
	for chunk := range slices.Chunk(slices.Compact(keys), maxTxnOps) {
		var gets []clientv3.Op
		for _, key := range chunk {
			gets = append(gets, clientv3.OpGet(s.key(key), append(s.readOptions(), clientv3.WithRev(revision))...))
		}
		got, err := s.client.Txn(ctx).Then(gets...).Commit()
		if err != nil {
			return nil, nil, err
		}
		if s.member = got.Header.MemberId; revision == 0 {
			revision = got.Header.Revision
		}
		for i, key := range chunk {
			var modified int64 // the key's mod revision, or 0 if the key is absent
			if kvs := got.Responses[i].GetResponseRange().Kvs; len(kvs) > 0 {
				values[key], modified = swapByteOrder(kvs[0].Value), kvs[0].ModRevision
			}
			unchanged = append(unchanged, clientv3.Compare(clientv3.ModRevision(s.key(key)), "=", modified))
		}
	}
	return values, unchanged, nil
}

// scan reads the first m.Arg keys of the trial from m.Key on.
func (s *session) scan(ctx context.Context, m *bench.Micro) (bench.Reply, error) {
	got, err := s.client.Get(ctx, s.key(m.Key), append(s.readOptions(), clientv3.WithRange(clientv3.GetPrefixRangeEnd(s.keys)), clientv3.WithLimit(int64(m.Arg)))...)
	if err != nil {
		return bench.Reply{}, err
	}
	s.member = got.Header.MemberId
	var found bench.Found
	for _, pair := range got.Kvs {
		found.List = append(found.List, stored.ID(pair.Value))
	}
	return bench.Reply{Txn: &bench.TxnReply{Found: []bench.Found{found}}}, nil
}

// storedForm converts a value or a list of package kv in place. Padding has no byte order.
func storedForm(value []byte) []byte {
	words := value
	if len(value) > bench.MinValueSize && bench.ValidPadding(binary.LittleEndian.Uint64(value), value[bench.MinValueSize:]) {
		words = value[:bench.MinValueSize]
	}
	swapByteOrder(words)
	return value
}

// swapByteOrder converts a value in place between this package's big-endian words and the little-endian
// words of package kv.
func swapByteOrder(value []byte) []byte {
	for rest := value; len(rest) >= 8; rest = rest[8:] {
		binary.BigEndian.PutUint64(rest, binary.LittleEndian.Uint64(rest))
	}
	return value
}
