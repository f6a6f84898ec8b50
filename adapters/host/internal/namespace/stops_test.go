//go:build linux

package namespace

import (
	"os"
	"testing"
)

// A node that was replaced during its pause is resumed although none of its processes was ever stopped.
func TestResumeWithoutAPause(t *testing.T) {
	var s stops
	s.remove(os.Getpid(), paused)
	if len(s.reasons) > 0 || s.isPaused(os.Getpid()) {
		t.Errorf("the process has the reasons %v", s.reasons)
	}
}
