package humanize

import (
	"fmt"
	"math"
	"strings"
	"time"
)

// Span formats a configured duration as a scenario spells it: 2m, not 2m0s.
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

// Range formats a range such as 150ms..300ms, or only the minimum if the maximum is zero.
func Range(least, most time.Duration) string {
	if most == 0 {
		return Span(least)
	}
	return Span(least) + ".." + Span(most)
}

// Took formats a measured duration with a useful number of digits: 850 ms, 1.30 s, 2m5s.
func Took(d time.Duration) string {
	switch rounded := d.Round(time.Millisecond); {
	case rounded < time.Second:
		return fmt.Sprintf("%d ms", rounded.Milliseconds())
	case rounded < time.Minute:
		return fmt.Sprintf("%.2f s", d.Seconds())
	}
	return d.Round(time.Second).String()
}

// Millis formats a latency, always in milliseconds so that values can be compared: 0.132 ms, 1240 ms.
// NaN and infinity become a dash.
func Millis[T ~float64](ms T) string {
	x := float64(ms)
	if math.IsNaN(x) || math.IsInf(x, 0) {
		return "—"
	}
	return Digits(x) + " ms"
}
