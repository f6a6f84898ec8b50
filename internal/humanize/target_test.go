package humanize

import (
	"strings"
	"testing"
)

func TestLowTarget(t *testing.T) {
	for fraction, meant := range map[float64]string{0.02: " 99%", 0.03: " 99.9%", 0.035: " 99.97%", 0.04: " 99.99%", 0.009999: " 99.99%", 0.1: " 90%", 0.5: "", 0.9999: ""} {
		if got := LowTarget(fraction); !strings.HasSuffix(got, meant) || (got == "") != (meant == "") {
			t.Errorf("%v: %q, want it to suggest%s", fraction, got, meant)
		}
	}
}
