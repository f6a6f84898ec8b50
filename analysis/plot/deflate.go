package plot

import (
	"cmp"
	"encoding/binary"
	"math/bits"
	"slices"
)

// Constants of the DEFLATE format (RFC 1951) and of its zlib wrapper (RFC 1950).
const (
	endOfBlock   = 256 // the symbol after the literal bytes; those above it are match lengths
	symbolCount  = 286
	shortestCopy = 3
	longestCopy  = 258
	longestCode  = 15 // in bits
	adlerModulus = 65521
)

// A runCompressor writes a zlib stream of one block, whose only matches repeat the previous RGB pixel. Its
// cost grows with the number of runs, not with the number of pixels.
type runCompressor struct {
	tokens         []token
	counts         [symbolCount]int
	sum, sumOfSums uint64 // the halves of the Adler-32 checksum
}

// A token is a symbol. If that is a match length, it is followed by extra bits.
type token struct {
	symbol           uint16
	extra, extraBits uint8
}

func newRunCompressor() *runCompressor {
	const usualTokens = 1 << 18
	return &runCompressor{tokens: make([]token, 0, usualTokens), sum: 1}
}

func (c *runCompressor) add(t token) {
	c.tokens = append(c.tokens, t)
	c.counts[t.symbol]++
}

func (c *runCompressor) writeByte(b byte) {
	c.add(token{symbol: uint16(b)})
	c.sum = (c.sum + uint64(b)) % adlerModulus
	c.sumOfSums = (c.sumOfSums + c.sum) % adlerModulus
}

// writeRun writes a pixel n times, where n is at least 1.
func (c *runCompressor) writeRun(pixel [3]byte, n int) {
	for _, b := range pixel {
		c.add(token{symbol: uint16(b)})
	}
	for left := 3 * (n - 1); left > 0; left -= longestCopy {
		c.add(lengthToken(min(left, longestCopy)))
	}
	// The checksum of the run in closed form.
	r, g, b, times := uint64(pixel[0]), uint64(pixel[1]), uint64(pixel[2]), uint64(n)
	sumsBeforePixels := times*c.sum + (r+g+b)*times*(times-1)/2
	c.sumOfSums = (c.sumOfSums + 3*sumsBeforePixels + times*(3*r+2*g+b)) % adlerModulus
	c.sum = (c.sum + times*(r+g+b)) % adlerModulus
}

// lengthToken encodes the length of a match. After the first eight symbols, each group of four has one more
// extra bit.
func lengthToken(length int) token {
	if length == longestCopy {
		return token{symbol: symbolCount - 1}
	}
	n := length - shortestCopy
	extraBits := max(0, bits.Len(uint(n))-3)
	return token{
		symbol:    uint16(endOfBlock + 1 + 4*extraBits + n>>extraBits),
		extra:     uint8(n & (1<<extraBits - 1)),
		extraBits: uint8(extraBits),
	}
}

// finish returns the stream.
func (c *runCompressor) finish() []byte {
	c.add(token{symbol: endOfBlock})
	lengths := codeLengths(c.counts)
	codes := canonicalCodes(lengths)
	w := bitWriter{out: append(make([]byte, 0, len(c.tokens)), 0x78, 0x01)} // DEFLATE with a window of 32 KB
	w.writeBlockHeader(lengths)
	for _, t := range c.tokens {
		w.write(codes[t.symbol], lengths[t.symbol])
		if t.symbol > endOfBlock {
			w.write(uint16(t.extra), t.extraBits)
			w.write(1, 1) // the code of distance 3
		}
	}
	return binary.BigEndian.AppendUint32(w.bytes(), uint32(c.sumOfSums<<16|c.sum))
}

// codeLengths returns the lengths of a Huffman code for the symbols that occur. While a code is too long,
// it halves the counts, which flattens the tree.
func codeLengths(counts [symbolCount]int) [symbolCount]uint8 {
	for {
		lengths := huffmanDepths(counts)
		if slices.Max(lengths[:]) <= longestCode {
			return lengths
		}
		for symbol, n := range counts {
			counts[symbol] = (n + 1) / 2
		}
	}
}

func huffmanDepths(counts [symbolCount]int) (depths [symbolCount]uint8) {
	type tree struct {
		count   int
		symbols []int
	}
	byCount := func(a, b tree) int { return cmp.Compare(a.count, b.count) }
	var trees []tree
	for symbol, n := range counts {
		if n > 0 {
			trees = append(trees, tree{n, []int{symbol}})
		}
	}
	slices.SortStableFunc(trees, byCount)
	for len(trees) > 1 {
		joined := tree{trees[0].count + trees[1].count, append(trees[0].symbols, trees[1].symbols...)}
		for _, symbol := range joined.symbols {
			depths[symbol]++
		}
		at, _ := slices.BinarySearchFunc(trees[2:], joined, byCount)
		trees = slices.Insert(trees[2:], at, joined)
	}
	return depths
}

// canonicalCodes returns the code of each symbol, with its bits in the order in which they are written.
func canonicalCodes(lengths [symbolCount]uint8) (codes [symbolCount]uint16) {
	var next uint16
	for length := uint8(1); length <= longestCode; length++ {
		next <<= 1
		for symbol, l := range lengths {
			if l == length {
				codes[symbol] = bits.Reverse16(next) >> (16 - length)
				next++
			}
		}
	}
	return codes
}

// A bitWriter packs values into bytes, least significant bit first.
type bitWriter struct {
	out     []byte
	pending uint64
	n       uint8 // bits in pending
}

func (w *bitWriter) write(value uint16, n uint8) {
	w.pending |= uint64(value) << w.n
	w.n += n
	if w.n >= 32 {
		w.out = binary.LittleEndian.AppendUint32(w.out, uint32(w.pending))
		w.pending >>= 32
		w.n -= 32
	}
}

// bytes returns what was written, padded to a whole byte.
func (w *bitWriter) bytes() []byte {
	return binary.LittleEndian.AppendUint32(w.out, uint32(w.pending))[:len(w.out)+int(w.n+7)/8]
}

// writeBlockHeader begins the final block, and lists the lengths of its codes in four bits each.
func (w *bitWriter) writeBlockHeader(lengths [symbolCount]uint8) {
	const repeatSymbols, lengthSymbols = 3, 16 // the alphabet in which the code lengths are written
	distances := []uint8{1, 0, 1}              // distance 1 is unused, but makes the code complete
	w.write(1, 1)                              // the final block
	w.write(2, 2)                              // with its own Huffman codes
	w.write(symbolCount-257, 5)
	w.write(uint16(len(distances)-1), 5)
	w.write(repeatSymbols+lengthSymbols-4, 4)
	for range repeatSymbols {
		w.write(0, 3)
	}
	for range lengthSymbols {
		w.write(4, 3)
	}
	for _, length := range append(lengths[:], distances...) {
		w.write(uint16(bits.Reverse8(length)>>4), 4)
	}
}
