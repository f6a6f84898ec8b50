package hashiraft

import (
	"testing"
	"time"
)

func TestVerifyLimiter(t *testing.T) {
	var a verifyLimiter
	granted := func(stores uint64, quiet time.Duration) (n int) {
		for n < 100 && a.allow(stores, quiet) {
			n++
		}
		return n
	}
	for _, step := range []struct {
		stores uint64
		quiet  time.Duration
		want   int
	}{
		{0, 0, 16},
		{2, 0, 0},
		{3, 0, 1},
		{5, 0, 0}, // two more disk writes earn no call yet, and count toward the next one
		{6, 0, 1},
		{6, time.Microsecond, 0},
		{7 + 3*5, 0, 5},
		{1000, 0, 16},
		{1001, 0, 0},
	} {
		if got := granted(step.stores, step.quiet); got != step.want {
			t.Errorf("after %d waits for the disk, %v ago: %d calls, want %d", step.stores, step.quiet, got, step.want)
		}
	}
	for range 1000 { // an idle loop drains all calls
		if !a.allow(1001, verifyIdle) {
			t.Fatal("refused although the disk is quiet")
		}
	}
}
