package commit

import (
	"errors"
	"fmt"

	"nines/adapters/kv"
	"nines/bench"
)

// ErrScan rejects a scan of a range of keys.
var ErrScan = errors.New("a sharded system does not support scans")

// MicrosOf returns an operation as a valid transaction of a sharded system.
func MicrosOf(op *bench.Op) ([]bench.Micro, error) {
	t := op.Txn
	switch op.Kind {
	case bench.Read, bench.Write, bench.CAS:
		t = &bench.Txn{Micros: []bench.Micro{{Kind: op.Kind, Key: op.Key, Arg: op.Arg, Expect: op.Expect}}}
	case bench.Transact:
	default:
		return nil, fmt.Errorf("%v is not a supported operation", op.Kind)
	}
	if err := kv.ValidateTxn(t, op.Size); err != nil {
		return nil, err
	}
	if t.Micros[0].Kind == bench.Scan {
		return nil, ErrScan
	}
	return t.Micros, nil
}
