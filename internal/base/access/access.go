// Package access says whether a request tries to change data, whatever its outcome.
package access

import (
	"slices"

	"nines/bench"
)

// Writes reports whether an operation can change any data.
func Writes(op *bench.Op) bool {
	if op.Txn != nil {
		return TxnWrites(op.Txn)
	}
	return KindWrites(op.Kind)
}

// TxnWrites reports whether some step of a transaction can change data.
func TxnWrites(txn *bench.Txn) bool {
	return slices.ContainsFunc(txn.Micros, func(m bench.Micro) bool { return KindWrites(m.Kind) })
}

// KindWrites reports whether an operation or a micro-operation of some kind can change data.
func KindWrites(k bench.Kind) bool { return k != bench.Read && k != bench.List && k != bench.Scan }
