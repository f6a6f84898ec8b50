package render

import (
	"math"
	"math/rand/v2"
	"regexp"
	"strconv"
	"testing"

	"nines/analysis/internal/metric"
	"nines/analysis/internal/section"
	"nines/analysis/internal/view"
)

// lastNumber reads the last number of a text, as ms or as a fraction.
func lastNumber(t *testing.T, text string) float64 {
	t.Helper()
	all := regexp.MustCompile(`([\d.]+) ?(ms|s|%)`).FindAllStringSubmatch(text, -1)
	last := all[len(all)-1]
	x, err := strconv.ParseFloat(last[1], 64)
	if err != nil {
		t.Fatal(err)
	}
	return x * map[string]float64{"ms": 1, "s": 1000, "%": 0.01}[last[2]]
}

func TestPrintedBoundsHold(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 1))
	wantBound := func(text string, printed, bound float64) {
		t.Helper()
		if printed < bound || printed > 1.1*bound {
			t.Errorf("%q stands for %v", text, bound)
		}
	}
	for range 300 {
		hidden := 50 * math.Pow(2000, random.Float64())
		x := metric.Sample{Floor: 47, Resolution: 20,
			Upper: hidden}
		text := Value(view.Single(metric.Milliseconds, x))
		wantBound(text, lastNumber(t, text), hidden)

		x.Value = metric.Of(150).Widened(20, hidden)
		text = accuracy([]section.Cell{{Value: new(view.Single(metric.Milliseconds, x))}})
		wantBound(text, lastNumber(t, text), hidden)

		fraction := metric.Sample{Floor: 1e-6,
			Upper: hidden / 1e5}
		text, _ = complement(view.Single(metric.Ratio, fraction))
		wantBound(text, 1-lastNumber(t, text), fraction.Upper)
	}
}
