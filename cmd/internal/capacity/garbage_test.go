package capacity

import "testing"

func TestGCPercentBoundsGarbage(t *testing.T) {
	const mb = 1 << 20
	for _, c := range []struct {
		live        uint64
		least, want int
	}{{0, 25, 400}, {4 * mb, 25, 400}, {32 * mb, 25, 200}, {128 * mb, 25, 50}, {128 * mb, 100, 100}, {4096 * mb, 25, 25}} {
		if got := gcPercent(c.live, c.least); got != c.want {
			t.Errorf("gcPercent(%d MB, %d) = %d, want %d", c.live/mb, c.least, got, c.want)
		}
	}
}
