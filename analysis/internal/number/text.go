package number

import (
	"math"

	"nines/internal/humanize"
)

// Text formats a time in a suitable unit: 412 µs, 1.30 ms, 4.12 s. NaN becomes a dash, and infinity ∞.
func Text(ms MS) string {
	f := float64(ms)
	switch a := math.Abs(f); {
	case math.IsNaN(f):
		return "—"
	case math.IsInf(f, 0):
		return "∞"
	case f == 0:
		return "0"
	case a < 0.9995:
		return humanize.Three(f*1000) + " µs"
	case a < 999.5:
		return humanize.Three(f) + " ms"
	default:
		return humanize.Three(f/1000) + " s"
	}
}
