package cmd

import (
	"testing"
	"time"
)

// TestFaultsFitTheDuration checks that a short --duration scales down the faults of a built-in scenario,
// that faults that fit are unchanged, and that --set takes precedence.
func TestFaultsFitTheDuration(t *testing.T) {
	for _, c := range []struct {
		args   []string
		at, to time.Duration // the expected start and end of the last fault
	}{
		{[]string{"--duration", "7500ms"}, 5 * time.Second, 6500 * time.Millisecond},
		{[]string{"--duration", "13s"}, 10 * time.Second, 13 * time.Second},
		{[]string{"--duration", "60s"}, 10 * time.Second, 13 * time.Second},
		{[]string{"--duration", "7500ms", "--set", "faults[1].at=4s"}, 4 * time.Second, 5500 * time.Millisecond},
	} {
		faults := effective(t, flags(t, c.args...)).Faults
		if last := faults[len(faults)-1]; last.At != c.at || last.At+last.For != c.to {
			t.Errorf("%v: the last fault is from %v for %v, want %v to %v", c.args, last.At, last.For, c.at, c.to)
		}
	}
}
