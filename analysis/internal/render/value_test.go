package render

import (
	"math"
	"slices"
	"strings"
	"testing"

	"nines/analysis/internal/metric"
	"nines/analysis/internal/section"
	"nines/analysis/internal/view"
)

func TestPercent(t *testing.T) {
	for r, want := range map[float64]string{0: "0%", 1: "100%", 0.785: "78.5%", 0.99953: "99.953%", 0.999996: "99.99960%", 0.00012345: "0.012%", -0.1014: "-10.1%", 2.5: "250%"} {
		if got := percent(r); got != want {
			t.Errorf("percent(%v) = %q, want %q", r, got, want)
		}
	}
}

func TestDowntimeCell(t *testing.T) {
	sample := func(censored bool, ms ...float64) (all []metric.Sample) {
		for _, x := range ms {
			all = append(all, metric.Sample{Value: x, Censored: censored, Floor: 40})
		}
		return all
	}
	for want, samples := range map[string][]metric.Sample{
		"1.18 s":                     sample(false, 1184),
		"412 ms (range 400 to 1500)": sample(false, 400, 412, 1500),
		"1.18 s (0.900 to 3.18)":     sample(false, 900, 1000, 1100, 1268, 2000, 3182),
		"1.35 s (1.10 or more)":      append(sample(false, 1100, 1200, 1300, 1400, 1500), sample(true, 6000)...),
		"≥ 4.00 s":                   sample(true, 4000),
		"under 40 ms":                sample(false, 0, 0, 0, 0, 0, 0),
		"under 40 ms (max 2.50 s)":   sample(false, 0, 0, 2500),
		"not observed":               sample(false, math.NaN()),
	} {
		v := view.MedianOfSamples(metric.Milliseconds, samples, view.Validity{})
		if got := (&formatter{inline: true, spread: section.IntervalOrRange}).cell(section.Cell{Value: &v}).String(); got != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
}

func FuzzWrap(f *testing.F) {
	f.Add("a request took over 100 ms at http://example.org/a/very/long/path", 12)
	f.Fuzz(func(t *testing.T, text string, width int) {
		if width < 4 || width > 200 {
			return
		}
		for _, line := range wrap(oneLine(text), width, "  ") {
			if length(line) > width && len(words(line)) > 1 {
				t.Errorf("%q is wider than %d", line, width)
			}
		}
		if got := strings.Fields(strings.Join(wrap(oneLine(text), width, "  "), " ")); !slices.Equal(got, strings.Fields(oneLine(text))) {
			t.Errorf("wrapping changed the words of %q to %q", text, got)
		}
	})
}
