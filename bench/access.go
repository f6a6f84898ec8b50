package bench

import (
	"slices"
)

// OpWrites reports whether an operation can change any data.
func OpWrites(op *Op) bool {
	if op.Txn != nil {
		return TxnWrites(op.Txn)
	}
	return KindWrites(op.Kind)
}

// TxnWrites reports whether some step of a transaction can change data.
func TxnWrites(txn *Txn) bool {
	return slices.ContainsFunc(txn.Micros, func(m Micro) bool { return KindWrites(m.Kind) })
}

// KindWrites reports whether an operation or a micro-operation of some kind can change data.
func KindWrites(k Kind) bool { return k != Read && k != List && k != Scan }
