package record

import (
	"cmp"
	"encoding/binary"
	"math/bits"
	"slices"
	"sort"
	"time"

	"nines/bench"
)

// packed holds samples without loss, sorted by due time, in about an eighth of their size. A watch needs that,
// because its load is its probes: it cannot be thinned, and a day has 8.6 million of them.
type packed struct {
	blocks []block
	file   File
}

// A block is up to blockLength consecutive samples. Each is stored as its difference from the previous sample of the
// same lane: the lane, a mask of the fields that differ, and a varint for each of those.
type block struct {
	first time.Duration // the due time of the first sample
	data  []byte
}

const (
	blockLength = 1024
	lanes       = 32
)

// fields is a sample as numbers that change little within a lane. The first seven, whose mask fits in one byte, are
// those that change at all in probes.
type fields [11]uint64

func laneOf(s *bench.Sample) byte { return (2*byte(s.Node) + byte(s.Kind)) % lanes }

func fieldsOf(s *bench.Sample, previousDue time.Duration) fields {
	small := uint64(s.Outcome) | uint64(s.Kind)<<8 | uint64(s.Class)<<16 | uint64(s.Tries)<<24 |
		uint64(s.Hedges)<<32 | uint64(s.Agent)<<40 | uint64(s.Node)<<48
	return fields{
		uint64(s.Due - previousDue), uint64(s.Sent - s.Due), uint64(s.Done - s.Sent), s.Session, s.Key, s.Arg, s.Result,
		s.Expect, uint64(s.Queued), uint64(s.User) | uint64(s.Size)<<32, small,
	}
}

// advance turns s into the sample that follows it.
func (f *fields) advance(s *bench.Sample) {
	s.Due += time.Duration(f[0])
	s.Sent = s.Due + time.Duration(f[1])
	s.Done = s.Sent + time.Duration(f[2])
	s.Session = f[3]
	s.Key = f[4]
	s.Arg = f[5]
	s.Result = f[6]
	s.Expect = f[7]
	s.Queued = time.Duration(f[8])
	s.User = uint32(f[9])
	s.Size = uint32(f[9] >> 32)
	s.Outcome = bench.Outcome(f[10])
	s.Kind = bench.Kind(f[10] >> 8)
	s.Class = bench.Class(f[10] >> 16)
	s.Tries = uint8(f[10] >> 24)
	s.Hedges = uint8(f[10] >> 32)
	s.Agent = uint8(f[10] >> 40)
	s.Node = uint16(f[10] >> 48)
}

func newBlock(samples []*bench.Sample) block {
	var previous [lanes]fields
	var due time.Duration
	var data, changes []byte
	for _, s := range samples {
		lane := laneOf(s)
		now := fieldsOf(s, due)
		var mask uint64
		changes = changes[:0]
		for i, was := range &previous[lane] {
			if now[i] != was {
				mask |= 1 << i
				changes = binary.AppendVarint(changes, int64(now[i]-was))
			}
		}
		data = binary.AppendUvarint(append(data, lane), mask)
		data = append(data, changes...)
		previous[lane] = now
		due = s.Due
	}
	return block{first: samples[0].Due, data: slices.Clone(data)} // without the spare capacity
}

// all yields the samples of a block, all in the same variable.
func (b block) all(yield func(*bench.Sample) bool) {
	var previous [lanes]fields
	var s bench.Sample
	for at := 0; at < len(b.data); {
		f := &previous[b.data[at]]
		mask, n := binary.Uvarint(b.data[at+1:])
		for at += 1 + n; mask != 0; mask &= mask - 1 {
			zigzag, n := binary.Uvarint(b.data[at:]) // unlike Varint, it is inlined
			f[bits.TrailingZeros64(mask)] += zigzag>>1 ^ -(zigzag & 1)
			at += n
		}
		f.advance(&s)
		if !yield(&s) {
			return
		}
	}
}

// blockAt returns the index of the last block that starts by a time, or 0.
func (p *packed) blockAt(due time.Duration) int {
	return max(0, sort.Search(len(p.blocks), func(i int) bool { return p.blocks[i].first > due })-1)
}

// add adds samples, and reorders the slice. Those with equal due times keep their order. Samples are recorded nearly
// in order, so few blocks are packed twice.
func (p *packed) add(samples []*bench.Sample) {
	byDue := func(a, b *bench.Sample) int { return cmp.Compare(a.Due, b.Due) }
	slices.SortStableFunc(samples, byDue)
	if p.blocks == nil {
		p.blocks = []block{{}}
	}
	for len(samples) > 0 {
		at := p.blockAt(samples[0].Due)
		n := sort.Search(len(samples), func(i int) bool { return p.blockAt(samples[i].Due) > at })
		var merged []*bench.Sample
		for s := range p.blocks[at].all {
			merged = append(merged, new(*s))
		}
		merged = append(merged, samples[:n]...)
		slices.SortStableFunc(merged, byDue)
		var blocks []block
		for chunk := range slices.Chunk(merged, blockLength) {
			blocks = append(blocks, newBlock(chunk))
		}
		p.blocks = slices.Replace(p.blocks, at, at+1, blocks...)
		samples = samples[n:]
	}
}

// each yields the samples that were due in a period, and that member selects.
func (p *packed) each(period Period, member, yield func(*bench.Sample) bool) {
	for _, b := range p.blocks[p.blockAt(period.From-1):] {
		for s := range b.all {
			if s.Due >= period.To || s.Due >= period.From && member(s) && !yield(s) {
				return
			}
		}
	}
}
