package calvin

import (
	"encoding/binary"

	"nines/adapters/commit"
	"nines/adapters/kv"
	"nines/adapters/replica/step"
	"nines/bench"
	"nines/internal/binread"
)

// A log entry begins with its kind.
const (
	entryRequest byte = iota + 1
	entrySeal         // ends the batch of an epoch, and leaves those of any skipped epochs empty
)

func appendNumber(b []byte, v uint64) []byte { return binary.LittleEndian.AppendUint64(b, v) }
func appendInt(b []byte, v int) []byte       { return binary.LittleEndian.AppendUint32(b, uint32(v)) }
func appendBytes(b, v []byte) []byte         { return append(appendInt(b, len(v)), v...) }

func appendBool(b []byte, v bool) []byte {
	if v {
		return append(b, 1)
	}
	return append(b, 0)
}

func appendPosition(b []byte, p position) []byte {
	b = appendNumber(b, p.Epoch)
	b = appendInt(b, p.Sequencer)
	return appendInt(b, p.Index)
}

func appendRequest(b []byte, r *request) []byte {
	b = appendInt(b, r.ticket.Node)
	b = appendNumber(b, r.ticket.Term)
	b = appendNumber(b, r.ticket.Serial)
	b = appendInt(b, int(r.size))
	return kv.AppendMicros(b, r.micros, r.size)
}

func (r *request) encodedSize() int {
	return ticketSize + step.LengthSize + kv.MicrosSize(r.micros, r.size)
}

// A decoder reads what the functions above append.
type decoder struct{ binread.Reader }

func newDecoder(b []byte) decoder { return decoder{binread.New(b, commit.ErrDamaged)} }

func (d *decoder) int() int      { return int(d.Uint32()) }
func (d *decoder) bytes() []byte { return d.Bytes(d.Count(1)) }

func (d *decoder) position() position {
	return position{Epoch: d.Uint64(), Sequencer: d.int(), Index: d.int()}
}

// transaction reads a request, and gives it a position.
func (d *decoder) transaction(at position, shards int) *transaction {
	t := &transaction{position: at}
	t.ticket = ticket{Node: d.int(), Term: d.Uint64(), Serial: d.Uint64()}
	t.size = uint32(d.int())
	t.micros = binread.With(&d.Reader, func(b []byte) ([]bench.Micro, []byte, error) { return kv.DecodeMicros(b, t.size) })
	if !d.Failed() && t.micros[0].Kind == bench.Scan {
		d.Failf("%w", commit.ErrScan)
	}
	t.parts = split(t.micros, shards)
	return t
}
