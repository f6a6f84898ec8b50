// Package binread reads the little-endian records and snapshots of the in-process protocols.
package binread

import (
	"encoding/binary"
	"fmt"
)

// A Reader decodes a byte slice. It keeps the first error, and after that its methods return zero values.
type Reader struct {
	b    []byte
	off  int
	kind error
	err  error
}

// New returns a Reader for b. All its errors wrap kind, unless that is nil.
func New(b []byte, kind error) Reader { return Reader{b: b, kind: kind} }

// Failf records an error, unless there is one already.
func (r *Reader) Failf(format string, args ...any) {
	if r.err != nil {
		return
	}
	if r.err = fmt.Errorf(format, args...); r.kind != nil {
		r.err = fmt.Errorf("%w: %w", r.kind, r.err)
	}
}

// Failed reports whether there has been an error.
func (r *Reader) Failed() bool { return r.err != nil }

// Rest returns the unread bytes, or the first error.
func (r *Reader) Rest() ([]byte, error) {
	if r.err != nil {
		return nil, r.err
	}
	return r.b[r.off:], nil
}

// Err returns the first error. Unread bytes also count as an error.
func (r *Reader) Err() error {
	if left := len(r.b) - r.off; left > 0 {
		r.Failf("%d trailing bytes", left)
	}
	return r.err
}

// Bytes reads n bytes, which it does not copy.
func (r *Reader) Bytes(n int) []byte {
	if n < 0 || n > len(r.b)-r.off {
		r.Failf("truncated at byte %d", r.off)
	}
	if r.err != nil {
		return nil
	}
	r.off += n
	return r.b[r.off-n : r.off : r.off]
}

// Byte reads one byte.
func (r *Reader) Byte() byte {
	if b := r.Bytes(1); b != nil {
		return b[0]
	}
	return 0
}

// Uint32 reads 4 bytes.
func (r *Reader) Uint32() uint32 {
	if b := r.Bytes(4); b != nil {
		return binary.LittleEndian.Uint32(b)
	}
	return 0
}

// Uint64 reads 8 bytes.
func (r *Reader) Uint64() uint64 {
	if b := r.Bytes(8); b != nil {
		return binary.LittleEndian.Uint64(b)
	}
	return 0
}

// Uvarint reads what [binary.AppendUvarint] has appended.
func (r *Reader) Uvarint() uint64 {
	number, size := binary.Uvarint(r.b[r.off:])
	if size <= 0 {
		r.Failf("a number is truncated or too long")
	}
	if r.Bytes(size) == nil {
		return 0
	}
	return number
}

// Count reads the length of a list (4 bytes). It fails if the remaining input cannot hold that many elements of at
// least size bytes, so that damaged input cannot cause a large allocation.
func (r *Reader) Count(size int) int {
	n := r.Uint32()
	if left := len(r.b) - r.off; uint64(n) > uint64(left/size) {
		r.Failf("%d elements do not fit in the remaining %d bytes", n, left)
		return 0
	}
	return int(n)
}

// With reads a value through a function that returns the bytes that it has not read.
func With[T any](r *Reader, decode func(b []byte) (value T, rest []byte, err error)) (none T) {
	if r.err != nil {
		return none
	}
	value, rest, err := decode(r.b[r.off:])
	if err != nil {
		r.Failf("%w", err)
		return none
	}
	r.off = len(r.b) - len(rest)
	return value
}
