package kv

import (
	"encoding/binary"
	"errors"
	"fmt"

	"nines/bench"
)

// An Effect holds the results and the write set of a transaction.
type Effect struct {
	// Found has one result per micro-operation. If one failed, Found ends with its result.
	Found []bench.Found
	// Writes holds the final value of each modified key, in order of first modification. It is empty if
	// a micro-operation failed.
	Writes []Write
}

// A Write is the new value of a key.
type Write struct {
	Key   uint64
	Value []byte // not shared with the stored state
}

// Execute evaluates micros in order, each seeing the changes of earlier ones. It modifies nothing: the
// caller applies or discards the Writes. read returns a key's value, or nil if the key is absent, and
// Execute neither modifies nor retains it. size is the size in bytes of each value that a Write or CAS
// writes.
//
// If a micro-operation fails, the error wraps [bench.ErrAborted] and the transaction must be discarded.
// That happens if a CAS finds another value, an Add would go below zero, or an Append finds the list
// full. micros must pass [ValidateTxn] and must not contain a Scan, which only [State] supports.
func Execute(read func(key uint64) []byte, micros []bench.Micro, size uint32) (Effect, error) {
	e := Effect{Found: make([]bench.Found, 0, len(micros))}
	for i := range micros {
		m := &micros[i]
		w := e.written(m.Key)
		old := []byte(nil)
		if w != nil {
			old = w.Value
		} else {
			old = read(m.Key)
		}
		found, next, ok := perform(m, old, size)
		e.Found = append(e.Found, found)
		switch {
		case !ok:
			e.Writes = nil
			return e, &abortedError{i, *m, found.Value}
		case next == nil:
		case w != nil:
			w.Value = next
		default:
			e.Writes = append(e.Writes, Write{m.Key, next})
		}
	}
	return e, nil
}

// written returns the pending write to key, or nil. Write sets are small, so it searches linearly.
func (e *Effect) written(key uint64) *Write {
	for i := range e.Writes {
		if e.Writes[i].Key == key {
			return &e.Writes[i]
		}
	}
	return nil
}

// perform evaluates one micro-operation on a key that holds old, without modifying old. next is the new
// value, or nil if it is unchanged.
func perform(m *bench.Micro, old []byte, size uint32) (found bench.Found, next []byte, ok bool) {
	switch m.Kind {
	case bench.Read:
		return bench.Found{Value: id(old)}, nil, true
	case bench.List:
		return bench.Found{List: elements(old)}, nil, true
	case bench.Write:
		return bench.Found{}, value(m.Arg, size), true
	case bench.CAS:
		found.Value = id(old)
		if found.Value != m.Expect {
			return found, nil, false
		}
		return found, value(m.Arg, size), true
	case bench.Append:
		if len(old)+8 > MaxValueSize {
			return found, nil, false
		}
		next = append(make([]byte, 0, len(old)+8), old...)
		return found, binary.LittleEndian.AppendUint64(next, m.Arg), true
	case bench.Pop:
		if len(old) == 0 {
			return found, nil, true
		}
		found.Value = id(old)
		return found, append(make([]byte, 0, len(old)-8), old[8:]...), true
	case bench.Add:
		found.Value = id(old)
		was, more := int64(found.Value), int64(m.Arg)
		sum := was + more
		if sum < 0 || was < 0 && more < 0 { // negative result or overflow
			return found, nil, false
		}
		return found, value(uint64(sum), bench.MinValueSize), true
	default:
		panic(fmt.Sprintf("%v is not a micro-operation", m.Kind))
	}
}

// value returns id padded to size bytes.
func value(id uint64, size uint32) []byte {
	v := binary.LittleEndian.AppendUint64(make([]byte, 0, size), id)
	return bench.AppendPadding(v, id, int(size)-len(v))
}

// elements decodes a list.
func elements(list []byte) []uint64 {
	if len(list) < 8 {
		return nil
	}
	es := make([]uint64, len(list)/8)
	for i := range es {
		es[i] = binary.LittleEndian.Uint64(list[8*i:])
	}
	return es
}

// abortedError says which micro-operation failed.
type abortedError struct {
	index int // zero-based index of the failed micro-operation
	micro bench.Micro
	found uint64
}

func (e *abortedError) Error() string {
	m := &e.micro
	switch m.Kind {
	case bench.CAS:
		return fmt.Sprintf("micro-operation %d: cas of key %d found %d, not %d: %v", e.index, m.Key, e.found, m.Expect, bench.ErrAborted)
	case bench.Add:
		return fmt.Sprintf("micro-operation %d: adding %d to key %d, which holds %d: %v", e.index, int64(m.Arg), m.Key, int64(e.found), bench.ErrAborted)
	default:
		return fmt.Sprintf("micro-operation %d: %v: the list of key %d is full: %v", e.index, m.Kind, m.Key, bench.ErrAborted)
	}
}

func (e *abortedError) Unwrap() error { return bench.ErrAborted }

const (
	// MaxMicros is the maximum number of micro-operations in a transaction.
	MaxMicros = 4096
	// MaxScan is the maximum number of keys that a scan may request.
	MaxScan = 10_000
)

// ErrTxn is wrapped by every error about an invalid transaction.
var ErrTxn = errors.New("not a transaction")

// ValidateTxn returns an error if t is not a valid transaction, or if size is not a valid size for the
// values that it writes. size is ignored if t has no Write or CAS.
func ValidateTxn(t *bench.Txn, size uint32) error {
	if t == nil || len(t.Micros) == 0 {
		return fmt.Errorf("%w: it has no micro-operations", ErrTxn)
	}
	if n := len(t.Micros); n > MaxMicros {
		return fmt.Errorf("%w: it has %d micro-operations, want at most %d", ErrTxn, n, MaxMicros)
	}
	for i := range t.Micros {
		m := &t.Micros[i]
		switch m.Kind {
		case bench.Read, bench.List, bench.Append, bench.Add, bench.Pop:
		case bench.Scan:
			if len(t.Micros) > 1 {
				return fmt.Errorf("%w: micro-operation %d: a scan must be the only micro-operation", ErrTxn, i)
			}
			if m.Arg < 1 || m.Arg > MaxScan {
				return fmt.Errorf("%w: a scan of %d keys, want 1 to %d", ErrTxn, m.Arg, MaxScan)
			}
		case bench.Write, bench.CAS:
			if m.Arg == bench.IdleValue {
				return fmt.Errorf("%w: micro-operation %d: value id %d is reserved for absent keys", ErrTxn, i, bench.IdleValue)
			}
			if size < bench.MinValueSize || size > MaxValueSize {
				return fmt.Errorf("%w: micro-operation %d: value of %d bytes, want %d to %d", ErrTxn, i, size, bench.MinValueSize, MaxValueSize)
			}
		default:
			return fmt.Errorf("%w: micro-operation %d: kind %v, want read, write, cas, append, list, add, pop or scan", ErrTxn, i, m.Kind)
		}
	}
	return nil
}
