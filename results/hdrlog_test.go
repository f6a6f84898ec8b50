package results

import (
	"bytes"
	"math/rand/v2"
	"testing"

	"github.com/HdrHistogram/hdrhistogram-go"
)

// hdrLog writes the same bytes as the library.
func TestHdrLogMatchesLibrary(t *testing.T) {
	if testing.Short() {
		t.Skip("adds no coverage for the race detector")
	}
	random := rand.New(rand.NewPCG(1, 2))
	sets := [][]int64{{}, {1}, {2, 2, 2}, {1, 3}, {2047, 2048, 2049, 4095, 4096}, {int64(hdrMax), hdrHighest}, {0, 1}}
	for range 50 {
		var s []int64
		for range 1 + random.IntN(500) {
			s = append(s, 1+random.Int64N(1<<(1+random.IntN(41))))
		}
		sets = append(sets, s)
	}
	var ours, theirs bytes.Buffer
	log, err := newHdrLog(&ours)
	if err != nil {
		t.Fatal(err)
	}
	library := hdrhistogram.NewHistogramLogWriter(&theirs)
	for i, s := range sets {
		h := hdrhistogram.New(1, hdrMax, hdrDigits)
		for _, v := range s {
			if err := h.RecordValue(v); err != nil {
				t.Fatal(err)
			}
		}
		start := int64(1767323045000 + 1000*i)
		h.SetTag("read")
		h.SetStartTimeMs(start)
		h.SetEndTimeMs(start + 1000)
		if err := library.OutputIntervalHistogram(h); err != nil {
			t.Fatal(err)
		}
		if err := log.write("read", start, s); err != nil {
			t.Fatal(err)
		}
		if ours.String() != theirs.String() {
			t.Fatalf("%v:\n%s\nwant\n%s", s, &ours, &theirs)
		}
		ours.Reset()
		theirs.Reset()
	}
	if err := hdrhistogram.New(1, hdrMax, hdrDigits).RecordValue(hdrHighest + 1); err == nil {
		t.Error("the library has a place for more")
	}
}
