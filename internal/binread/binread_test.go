package binread

import (
	"errors"
	"testing"
)

func TestReadsInOrder(t *testing.T) {
	r := New([]byte{7, 1, 1, 0, 0, 0x81, 1, 2, 0, 0, 0, 'a', 'b', 9}, nil)
	first := func(b []byte) (byte, []byte, error) { return b[0], b[1:], nil }
	if r.Byte() != 7 || r.Uint32() != 257 || r.Uvarint() != 129 || string(r.Bytes(r.Count(1))) != "ab" || With(&r, first) != 9 || r.Err() != nil {
		t.Errorf("wrong value before byte %d: %v", r.off, r.err)
	}
}

func TestKeepsTheFirstError(t *testing.T) {
	damaged := errors.New("damaged")
	for want, read := range map[string]func(*Reader){
		"damaged: truncated at byte 0":                            func(r *Reader) { r.Uint64() },
		"damaged: 2 elements do not fit in the remaining 3 bytes": func(r *Reader) { r.Count(2) },
		"damaged: 3 trailing bytes":                               func(r *Reader) { r.Uint32(); _ = r.Err() },
	} {
		r := New([]byte{2, 0, 0, 0, 1, 1, 1}, damaged)
		read(&r)
		if r.Byte() != 0 || r.Uvarint() != 0 || !errors.Is(r.Err(), damaged) || r.Err().Error() != want {
			t.Errorf("got %v, want %s and then only zeros", r.Err(), want)
		}
	}
}
