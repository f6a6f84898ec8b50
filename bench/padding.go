package bench

import (
	"bytes"
	"encoding/binary"
	"slices"
)

const wordSize = 8

// A stream is a SplitMix64 generator (Steele, Lea and Flood, 2014). Unlike those of math/rand, it is inlined.
type stream uint64

// streamOf scrambles the ID, so that the streams of related IDs do not overlap.
func streamOf(id uint64) stream {
	s := stream(id)
	return stream(s.next())
}

func (s *stream) next() uint64 {
	*s += 0x9e3779b97f4a7c15
	x := uint64(*s)
	x = (x ^ x>>30) * 0xbf58476d1ce4e5b9
	x = (x ^ x>>27) * 0x94d049bb133111eb
	return x ^ x>>31
}

// fill overwrites b, and returns the stream that continues after it.
func (s stream) fill(b []byte) stream {
	for ; len(b) >= wordSize; b = b[wordSize:] {
		binary.LittleEndian.PutUint64(b, s.next())
	}
	if len(b) > 0 {
		var last [wordSize]byte
		binary.LittleEndian.PutUint64(last[:], s.next())
		copy(b, last[:])
	}
	return s
}

// AppendPadding appends n bytes of the padding of a value to b, or none if n is negative.
//
// The bytes are pseudorandom, so that a store can neither compress a value nor deduplicate two of them. The ID is the
// only seed, so any client can verify a value that it reads, and rebuild the one that a compare-and-swap expects.
//
// In-process protocols store whole values, but respond to a read with the ID.
func AppendPadding(b []byte, id uint64, n int) []byte {
	if n <= 0 {
		return b
	}
	start := len(b)
	b = slices.Grow(b, n)[:start+n]
	streamOf(id).fill(b[start:])
	return b
}

// AppendTextPadding is like [AppendPadding], with only letters and digits. No protocol needs to escape those, but they can be
// compressed to three quarters of their size.
func AppendTextPadding(b []byte, id uint64, n int) []byte {
	start := len(b)
	b = AppendPadding(b, id, n)
	toText(b[start:])
	return b
}

func toText(b []byte) {
	const (
		alphabet = "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz"
		byByte   = alphabet + alphabet + alphabet + alphabet + alphabet // saves a division for each byte
	)
	for i, c := range b {
		b[i] = byByte[c]
	}
}

// ValidPadding reports whether b is the padding of a value. It accepts the zeros that earlier releases wrote.
func ValidPadding(id uint64, b []byte) bool { return matches(id, b, false) || consistsOf(b, 0) }

// ValidTextPadding is like [ValidPadding] for [AppendTextPadding]. Earlier releases repeated the letter x.
func ValidTextPadding(id uint64, b []byte) bool { return matches(id, b, true) || consistsOf(b, 'x') }

func consistsOf(b []byte, c byte) bool { return bytes.Count(b, []byte{c}) == len(b) }

func matches(id uint64, b []byte, text bool) bool {
	var buffer [32 * wordSize]byte
	for s := streamOf(id); len(b) > 0; {
		want := buffer[:min(len(b), len(buffer))]
		s = s.fill(want)
		if text {
			toText(want)
		}
		if !bytes.HasPrefix(b, want) {
			return false
		}
		b = b[len(want):]
	}
	return true
}
