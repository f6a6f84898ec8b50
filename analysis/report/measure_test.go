package report

import (
	"math"
	"testing"
)

// The median may be known where the upper end of its interval is an outage that had not ended.
func TestOpenInterval(t *testing.T) {
	m := measure{value: 2022, lo: 1500, hi: math.Inf(1)}
	if got := m.lasted(6000, 6000); got != "2022±∞" {
		t.Errorf("it is written %s", got)
	}
}
