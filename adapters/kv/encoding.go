package kv

import (
	"encoding/binary"
	"errors"
	"fmt"

	"nines/bench"
	"nines/internal/binread"
)

// The parts of a transaction are encoded as a count (4 bytes) followed by the elements, in little-endian
// byte order. The encodings are used in logs and snapshots, and to compute message sizes.
//
//	micro-operations: kind (1), key, expect, arg (8 each); a Write or CAS
//	                  pads arg to the value size
//	found:            value (8), list length (4), list elements (8 each)
//	writes:           key (8), value length (4), value
const (
	countSize = 4
	microSize = 1 + 3*8
	foundSize = 8 + 4
	writeSize = 8 + 4
)

// ErrEncoding is wrapped by every error about malformed input.
var ErrEncoding = errors.New("damaged encoding")

// A reader decodes these encodings, and snapshots.
type reader struct{ binread.Reader }

func newReader(b []byte) reader { return reader{binread.New(b, nil)} }

// count reads the length of a list that has at most the given number of elements, each of at least size bytes.
func (r *reader) count(size, most int) int {
	n := r.Count(size)
	if n > most {
		r.Failf("%d elements, want at most %d", n, most)
		return 0
	}
	return n
}

// validValueSize reports whether a key may hold size bytes: a value with its ID, or an empty list.
func validValueSize(size uint32) bool {
	return size == 0 || size >= bench.MinValueSize && size <= MaxValueSize
}

// writesValue reports whether m carries a whole value.
func writesValue(m *bench.Micro) bool { return m.Kind == bench.Write || m.Kind == bench.CAS }

// MicrosSize returns the encoded size of micros, including the values that they write, which have the
// given size.
func MicrosSize(micros []bench.Micro, size uint32) int {
	n := countSize + microSize*len(micros)
	for i := range micros {
		if writesValue(&micros[i]) && size > bench.MinValueSize {
			n += int(size) - bench.MinValueSize
		}
	}
	return n
}

// AppendMicros appends the encoding of micro-operations to b. size is the length
// of the values that they write.
func AppendMicros(b []byte, micros []bench.Micro, size uint32) []byte {
	b = binary.LittleEndian.AppendUint32(b, uint32(len(micros)))
	for i := range micros {
		m := &micros[i]
		b = append(b, byte(m.Kind))
		b = binary.LittleEndian.AppendUint64(b, m.Key)
		b = binary.LittleEndian.AppendUint64(b, m.Expect)
		b = binary.LittleEndian.AppendUint64(b, m.Arg)
		if writesValue(m) {
			b = bench.AppendPadding(b, m.Arg, int(size)-bench.MinValueSize)
		}
	}
	return b
}

// DecodeMicros is the inverse of [AppendMicros]. It accepts only micro-operations that pass
// [ValidateTxn], and returns the remaining bytes in rest.
func DecodeMicros(b []byte, size uint32) (micros []bench.Micro, rest []byte, err error) {
	r := newReader(b)
	n := r.count(microSize, MaxMicros)
	micros = make([]bench.Micro, 0, n)
	for range n {
		m := bench.Micro{Kind: bench.Kind(r.Byte()), Key: r.Uint64(), Expect: r.Uint64(), Arg: r.Uint64()}
		if writesValue(&m) && size > bench.MinValueSize {
			r.Bytes(int(size) - bench.MinValueSize)
		}
		micros = append(micros, m)
	}
	if rest, err = r.Rest(); err == nil {
		err = ValidateTxn(&bench.Txn{Micros: micros}, size)
	}
	if err != nil {
		return nil, nil, fmt.Errorf("%w of micro-operations: %w", ErrEncoding, err)
	}
	return micros, rest, nil
}

// FoundSize returns the encoded size of micro-operation results.
func FoundSize(found []bench.Found) int {
	n := countSize + foundSize*len(found)
	for i := range found {
		n += 8 * len(found[i].List)
	}
	return n
}

// AppendFound appends the encoding of micro-operation results to b.
func AppendFound(b []byte, found []bench.Found) []byte {
	b = binary.LittleEndian.AppendUint32(b, uint32(len(found)))
	for i := range found {
		f := &found[i]
		b = binary.LittleEndian.AppendUint64(b, f.Value)
		b = binary.LittleEndian.AppendUint32(b, uint32(len(f.List)))
		for _, e := range f.List {
			b = binary.LittleEndian.AppendUint64(b, e)
		}
	}
	return b
}

// DecodeFound is the inverse of [AppendFound]. It returns the remaining bytes in rest.
func DecodeFound(b []byte) (found []bench.Found, rest []byte, err error) {
	r := newReader(b)
	found = r.found()
	if rest, err = r.Rest(); err != nil {
		return nil, nil, fmt.Errorf("%w of transaction results: %w", ErrEncoding, err)
	}
	return found, rest, nil
}

func (r *reader) found() (found []bench.Found) {
	n := r.count(foundSize, MaxMicros)
	found = make([]bench.Found, 0, n)
	for range n {
		f := bench.Found{Value: r.Uint64()}
		for range r.count(8, MaxValueSize/8) {
			f.List = append(f.List, r.Uint64())
		}
		found = append(found, f)
	}
	return found
}

// WritesSize returns the encoded size of writes.
func WritesSize(writes []Write) int {
	n := countSize + writeSize*len(writes)
	for i := range writes {
		n += len(writes[i].Value)
	}
	return n
}

// AppendWrites appends the encoding of writes to b.
func AppendWrites(b []byte, writes []Write) []byte {
	b = binary.LittleEndian.AppendUint32(b, uint32(len(writes)))
	for i := range writes {
		w := &writes[i]
		b = binary.LittleEndian.AppendUint64(b, w.Key)
		b = binary.LittleEndian.AppendUint32(b, uint32(len(w.Value)))
		b = append(b, w.Value...)
	}
	return b
}

// DecodeWrites is the inverse of [AppendWrites]. It copies the values, and returns the remaining bytes
// in rest.
func DecodeWrites(b []byte) (writes []Write, rest []byte, err error) {
	r := newReader(b)
	for range r.count(writeSize, MaxMicros) {
		key, size := r.Uint64(), r.Uint32()
		if !validValueSize(size) {
			r.Failf("key %d has a value of %d bytes", key, size)
		}
		writes = append(writes, Write{key, append([]byte(nil), r.Bytes(int(size))...)})
	}
	if rest, err = r.Rest(); err != nil {
		return nil, nil, fmt.Errorf("%w of writes: %w", ErrEncoding, err)
	}
	return writes, rest, nil
}
