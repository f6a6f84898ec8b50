package database

import (
	"cmp"
	"context"
	"encoding/binary"
	"fmt"
	"slices"

	"nines/adapters/kv"
	"nines/bench"
)

// A Tx is an open transaction on a table.
type Tx interface {
	// Get reads a row.
	Get(ctx context.Context, key uint64) (Row, error)
	// GetForUpdate reads a row that the transaction will write. A concurrent write to it must wait or
	// conflict, even if the row does not exist yet.
	GetForUpdate(ctx context.Context, key uint64) (Row, error)
	// Put writes a row.
	Put(ctx context.Context, key uint64, r Row) error
	// Scan returns up to limit IDs other than 0, in key order and starting at a key.
	Scan(ctx context.Context, from, limit uint64) ([]uint64, error)
}

// Transact runs the micro-operations of op as statements of a transaction, as an application would, so
// that the database alone decides how transactions are isolated. The caller commits, or rolls back
// after an error.
func Transact(ctx context.Context, tx Tx, op *bench.Op) (bench.Reply, error) {
	if err := kv.ValidateTxn(op.Txn, op.Size); err != nil {
		return bench.Reply{}, err
	}
	micros := op.Txn.Micros
	found := make([]bench.Found, len(micros))
	for _, i := range KeyOrder(micros) {
		var err error
		if found[i], err = apply(ctx, tx, micros[i], op.Size); err != nil {
			return bench.Reply{}, err
		}
	}
	return bench.Reply{Txn: &bench.TxnReply{Found: found}}, nil
}

// KeyOrder returns the indexes of the micro-operations in the order of their keys. Those on different keys
// commute, and in this order they cannot deadlock.
func KeyOrder(micros []bench.Micro) []int {
	order := make([]int, len(micros))
	for i := range order {
		order[i] = i
	}
	slices.SortStableFunc(order, func(i, j int) int { return cmp.Compare(micros[i].Key, micros[j].Key) })
	return order
}

// elementSize is the size of a list element in [Row.Data].
const elementSize = 8

func apply(ctx context.Context, tx Tx, m bench.Micro, size uint32) (found bench.Found, err error) {
	var r Row
	switch m.Kind {
	case bench.Scan:
		found.List, err = tx.Scan(ctx, m.Key, m.Arg)
		return found, err
	case bench.Write:
		return found, tx.Put(ctx, m.Key, Value(m.Arg, size))
	case bench.Read:
		r, err = tx.Get(ctx, m.Key)
		return bench.Found{Value: r.ValueID()}, err
	case bench.List:
		r, err = tx.Get(ctx, m.Key)
		for ; len(r.Data) >= elementSize; r.Data = r.Data[elementSize:] {
			found.List = append(found.List, binary.BigEndian.Uint64(r.Data))
		}
		return found, err
	}
	if r, err = tx.GetForUpdate(ctx, m.Key); err != nil {
		return found, err
	}
	switch m.Kind {
	case bench.CAS:
		if found.Value = r.ValueID(); found.Value != m.Expect {
			return found, fmt.Errorf("key %d holds %d, not %d: %w", m.Key, found.Value, m.Expect, bench.ErrAborted)
		}
		r = Value(m.Arg, size)
	case bench.Add:
		found.Value = uint64(r.ID)
		if r.ID += int64(m.Arg); r.ID < 0 {
			return found, fmt.Errorf("key %d would go below zero: %w", m.Key, bench.ErrAborted)
		}
	case bench.Append:
		r.Data = binary.BigEndian.AppendUint64(r.Data, m.Arg)
	case bench.Pop:
		if len(r.Data) >= elementSize {
			found.Value, r.Data = binary.BigEndian.Uint64(r.Data), r.Data[elementSize:]
		}
	}
	return found, tx.Put(ctx, m.Key, r)
}
