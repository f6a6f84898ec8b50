package analysis

import (
	"math/rand/v2"
	"testing"
	"time"

	"nines/analysis/internal/availability"
	"nines/analysis/internal/record"
)

// BenchmarkWindows1M finds the worst window of every power of two and of ten in a million bins.
func BenchmarkWindows1M(b *testing.B) {
	grid := record.Grid{End: 1_000_000 * record.windowBin, Bin: record.windowBin}
	r := rand.New(rand.NewPCG(1, 2))
	good, total := make([]int64, 1_000_001), make([]int64, 1_000_001)
	for i := range 1_000_000 {
		total[i] = r.Int64N(20)
		good[i] = r.Int64N(total[i] + 1)
	}
	s := availability.newSums(grid, good, total)
	var lengths []time.Duration
	for n := record.windowBin; n < grid.End; n *= 2 {
		lengths = append(lengths, n)
	}
	for b.Loop() {
		if got := s.curve(lengths); len(got) != len(lengths)+1 {
			b.Fatal(len(got))
		}
	}
}
