package reconnect

import (
	"testing"
	"time"
)

func TestLastDownInTheWarmup(t *testing.T) {
	failed := &attempt{start: -3 * time.Second, end: -2 * time.Second}
	success := &attempt{start: -time.Second, end: -time.Second + time.Millisecond}
	n := node{recent: []*attempt{failed, success}}
	if got := n.lastDown(success); got != failed.start {
		t.Errorf("last down at %v, want %v", got, failed.start)
	}
}
