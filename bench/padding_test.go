package bench_test

import (
	"bytes"
	"compress/flate"
	"fmt"
	"testing"

	"nines/bench"
)

var forms = []struct {
	name       string
	append     func([]byte, uint64, int) []byte
	valid      func(uint64, []byte) bool
	released   byte
	compressed float64 // the least fraction that remains
}{
	{"binary", bench.AppendPadding, bench.ValidPadding, 0, 1},
	{"text", bench.AppendTextPadding, bench.ValidTextPadding, 'x', 0.74},
}

func TestConsecutiveValuesDoNotCompress(t *testing.T) {
	for _, form := range forms {
		for _, size := range []int{5, 92, 64 << 10} {
			var all []byte
			for id := uint64(1); len(all) < 128<<10; id++ {
				all = form.append(all, id, size)
			}
			var out bytes.Buffer
			w, _ := flate.NewWriter(&out, flate.BestCompression)
			w.Write(all)
			w.Close()
			if got := float64(out.Len()) / float64(len(all)); got < form.compressed {
				t.Errorf("%s of %d bytes compresses to %.2f, want at least %.2f", form.name, size, got, form.compressed)
			}
		}
	}
}

func TestValidPadding(t *testing.T) {
	for _, form := range forms {
		for _, size := range []int{7, 8, 256, 601} {
			b := form.append([]byte("id"), 17, size)[2:]
			if len(b) != size || !form.valid(17, b) || form.valid(18, b) {
				t.Errorf("%s: %q, want %d bytes that are valid only for their ID", form.name, b, size)
			}
			if !form.valid(17, bytes.Repeat([]byte{form.released}, size)) {
				t.Errorf("%s: the padding of earlier releases is not valid", form.name)
			}
			for i := range b {
				b[i] ^= 1
				if form.valid(17, b) {
					t.Errorf("%s: valid with damage in byte %d of %d", form.name, i, size)
				}
				b[i] ^= 1
			}
		}
	}
}

// Values outlive a release in the stores of users.
func TestPaddingNeverChanges(t *testing.T) {
	const want = "7020fdad6137715d0dd8 oW5nZtpVDU"
	if got := fmt.Sprintf("%x %s", bench.AppendPadding(nil, 17, 10), bench.AppendTextPadding(nil, 17, 10)); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func BenchmarkAppendPadding(b *testing.B) {
	for _, form := range forms {
		b.Run(form.name, func(b *testing.B) {
			buffer := make([]byte, 1024)
			b.SetBytes(int64(len(buffer)))
			for b.Loop() {
				form.append(buffer[:0], 17, len(buffer))
			}
		})
	}
}
