package record

import (
	"testing"
	"time"
)

func TestTimelineBinFollowsTheData(t *testing.T) {
	const day = 24 * time.Hour
	for _, c := range []struct {
		period     time.Duration
		operations int64
		want       time.Duration
	}{{time.Hour, 2, TimelineBin}, {2 * time.Hour, 2, time.Second}, {24 * time.Hour, 1e6, TimelineBin}, {6 * day, 1e9, time.Second}, {6 * day, 2, 100 * time.Second}} {
		if got := timelineBinOf(c.period, c.operations); got != c.want {
			t.Errorf("%d operations in %v: bins of %v, want %v", c.operations, c.period, got, c.want)
		}
	}
}
