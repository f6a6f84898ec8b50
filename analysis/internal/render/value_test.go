package render

import (
	"math"
	"regexp"
	"slices"
	"strings"
	"testing"

	"nines/analysis/internal/bounded"
	"nines/analysis/internal/metric"
	"nines/analysis/internal/section"
	"nines/analysis/internal/view"
	"nines/testbed/support/golden"
)

func TestPercent(t *testing.T) {
	for r, want := range map[float64]string{0: "0%", 1: "100%", 0.785: "78.5%", 0.99953: "99.953%", 0.999996: "99.99960%", 0.00012345: "0.012%", -0.1014: "-10.1%", 2.5: "250%"} {
		if got := percent(r); got != want {
			t.Errorf("percent(%v) = %q, want %q", r, got, want)
		}
	}
}

func TestDowntimeCell(t *testing.T) {
	messages := golden.Open(t)
	sample := func(censored bool, ms ...float64) (all []metric.Sample) {
		for _, x := range ms {
			all = append(all, metric.Sample{Value: bounded.Observed(x, censored), Floor: 40})
		}
		return all
	}
	for name, c := range map[string]struct {
		samples []metric.Sample
		numbers string
	}{
		"one sample":             {sample(false, 1184), "1.18"},
		"three samples":          {sample(false, 400, 412, 1500), "412 400 1500"},
		"six samples":            {sample(false, 900, 1000, 1100, 1268, 2000, 3182), "1.18 0.900 3.18"},
		"one of six is censored": {append(sample(false, 1100, 1200, 1300, 1400, 1500), sample(true, 6000)...), "1.35 1.10"},
		"censored":               {sample(true, 4000), "4.00"},
		"all below the floor":    {sample(false, 0, 0, 0, 0, 0, 0), "40"},
		"most below the floor":   {sample(false, 0, 0, 2500), "40 2.50"},
		"missing":                {sample(false, math.NaN()), ""},
	} {
		v := view.MedianOfSamples(metric.Milliseconds, c.samples, view.Validity{})
		got := (&formatter{inline: true, spread: section.IntervalOrRange}).cell(section.Cell{Value: &v}).String()
		if numbers := regexp.MustCompile(`[\d.]+`).FindAllString(got, -1); strings.Join(numbers, " ") != c.numbers {
			t.Errorf("%s: %q, want the numbers %s", name, got, c.numbers)
		}
		messages.Check(t, name, got)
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
