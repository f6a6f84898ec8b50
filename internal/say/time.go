package say

import (
	"fmt"
	"math"
	"strings"
	"time"
)

// Span is a time that was set, as a scenario has it, without the zeros that package time adds
// at its end: 2m, not 2m0s.
func Span(d time.Duration) string {
	s := d.String()
	if strings.HasSuffix(s, "m0s") {
		s = strings.TrimSuffix(s, "0s")
	}
	if strings.HasSuffix(s, "h0m") {
		s = strings.TrimSuffix(s, "0m")
	}
	return s
}

// Range is such as 150ms..300ms, or 150ms if there is no most.
func Range(least, most time.Duration) string {
	if most == 0 {
		return Span(least)
	}
	return Span(least) + ".." + Span(most)
}

// Took is a time that was measured, with as many digits as a reader can use: 850 ms, 1.30 s, 2m5s.
func Took(d time.Duration) string {
	switch rounded := d.Round(time.Millisecond); {
	case rounded < time.Second:
		return fmt.Sprintf("%d ms", rounded.Milliseconds())
	case rounded < time.Minute:
		return fmt.Sprintf("%.2f s", d.Seconds())
	}
	return d.Round(time.Second).String()
}

// Millis is a latency, always in ms so that several can be compared: 0.132 ms, 1240 ms. What is
// not finite is a dash.
func Millis[T ~float64](ms T) string {
	x := float64(ms)
	if math.IsNaN(x) || math.IsInf(x, 0) {
		return "—"
	}
	return Digits(x) + " ms"
}
