package stored

import (
	"bytes"
	"testing"

	"nines/bench"
)

func FuzzDamagedValue(f *testing.F) {
	f.Add(uint64(1), uint16(0), uint16(7), byte(1))
	f.Add(uint64(1<<40), uint16(100), uint16(99), byte(128))
	f.Fuzz(func(t *testing.T, id uint64, size, at uint16, flip byte) {
		if id == bench.IdleValue || id == bench.CorruptValue || flip == 0 {
			return
		}
		value := Value(id, uint32(size))
		if got := ID(value); got != id {
			t.Errorf("%d reads back as %d", id, got)
		}
		if got := ID(value[:bench.MinValueSize-1]); got != bench.CorruptValue {
			t.Errorf("a part of an ID reads as %d", got)
		}
		value[int(at)%len(value)] ^= flip
		if rest := value[bench.MinValueSize:]; len(rest) > 0 && len(bytes.Trim(rest, "\x00")) == 0 {
			return // as earlier releases wrote it
		}
		if got := ID(value); got == id || got == bench.IdleValue {
			t.Errorf("%d with a damaged byte reads as %d", id, got)
		}
	})
}
