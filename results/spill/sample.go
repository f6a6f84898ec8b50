package spill

import (
	"encoding/binary"
	"errors"
	"time"

	"nines/bench"
)

// maxSampleSize is the maximum size of an encoded sample: twelve varints and the single-byte fields.
const maxSampleSize = 12*binary.MaxVarintLen64 + byteFields

// byteFields is the number of single-byte fields of a sample.
const byteFields = 6

// Encode appends the samples to b, at about 30 bytes each.
func Encode(b []byte, samples []bench.Sample) []byte {
	var due time.Duration
	for i := range samples {
		b = appendSample(b, &samples[i], due)
		due = samples[i].Due
	}
	return b
}

// Decode appends the samples that Encode wrote to samples.
func Decode(samples []bench.Sample, b []byte) ([]bench.Sample, error) {
	d := decoder{samples: samples}
	if d.decode(b); d.corrupt {
		return samples, errors.New("decode samples: the data is corrupt")
	}
	return d.samples, nil
}

// appendSample encodes a sample. Times are stored as differences, which make short varints.
func appendSample(b []byte, s *bench.Sample, due time.Duration) []byte {
	b = binary.AppendVarint(b, int64(s.Due-due))
	b = binary.AppendVarint(b, int64(s.Sent-s.Due))
	b = binary.AppendVarint(b, int64(s.Done-s.Sent))
	b = binary.AppendVarint(b, int64(s.Queued))
	b = binary.AppendUvarint(b, s.Session)
	b = binary.AppendUvarint(b, s.Key)
	b = binary.AppendUvarint(b, s.Arg)
	b = binary.AppendUvarint(b, s.Expect)
	b = binary.AppendUvarint(b, s.Result)
	b = binary.AppendUvarint(b, uint64(s.User))
	b = binary.AppendUvarint(b, uint64(s.Size))
	b = binary.AppendUvarint(b, uint64(s.Node))
	return append(b, byte(s.Kind), byte(s.Outcome), byte(s.Class), s.Tries, s.Hedges, s.Agent)
}

// A decoder reads what appendSample wrote.
type decoder struct {
	samples []bench.Sample
	due     time.Duration
	rest    []byte
	corrupt bool
}

func (d *decoder) decode(bytes []byte) {
	for d.rest = bytes; len(d.rest) > 0; {
		var s bench.Sample
		s.Due = d.due + d.duration()
		s.Sent = s.Due + d.duration()
		s.Done = s.Sent + d.duration()
		s.Queued = d.duration()
		s.Session, s.Key, s.Arg, s.Expect, s.Result = d.uvarint(), d.uvarint(), d.uvarint(), d.uvarint(), d.uvarint()
		s.User, s.Size, s.Node = uint32(d.uvarint()), uint32(d.uvarint()), uint16(d.uvarint())
		if len(d.rest) < byteFields {
			d.corrupt = true
			return
		}
		s.Kind, s.Outcome, s.Class = bench.Kind(d.rest[0]), bench.Outcome(d.rest[1]), bench.Class(d.rest[2])
		s.Tries, s.Hedges, s.Agent, d.rest = d.rest[3], d.rest[4], d.rest[5], d.rest[byteFields:]
		d.samples, d.due = append(d.samples, s), s.Due
	}
}

// uvarint reads a varint. On invalid input it discards the remaining bytes.
func (d *decoder) uvarint() uint64 {
	x, n := binary.Uvarint(d.rest)
	d.rest = d.rest[max(n, 0):]
	if n <= 0 {
		d.rest = nil
	}
	return x
}

func (d *decoder) duration() time.Duration {
	x := d.uvarint() // zigzag encoding, as in [binary.Varint]
	return time.Duration(x>>1) ^ -time.Duration(x&1)
}
