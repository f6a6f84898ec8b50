package declared_test

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"nines/adapters/protocol/raft"
	"nines/adapters/replica"
	"nines/adapters/system"
	"nines/bench/run/declared"
)

// withOwnFiles is a system whose nodes refuse to start without a directory.
func withOwnFiles(t *testing.T) system.System {
	open := openOf(t, raft.System())
	return system.System{Name: "mine", OwnFiles: true, Open: func(env replica.Env) (replica.Replica, error) {
		if _, err := os.Stat(env.Dir); err != nil {
			return nil, fmt.Errorf("no directory: %w", err)
		}
		return open(env)
	}}
}

func TestEveryClusterOfASystemWithOwnFilesHasDirectories(t *testing.T) {
	temporary := t.TempDir()
	t.Setenv("TMPDIR", temporary)
	s := withOwnFiles(t)
	_, r, err := runOutside(t, s, "faults: [{at: 1s, for: 1s, fault: crash(leader)}]")
	if f := &r.Facts; err != nil || f.Failure != "" || f.Notes["duplicates"] != "" || !f.Implementation.OwnFiles || r.Faults[0].NA != "" {
		t.Errorf("%v, %q, %v, %+v, %+v", err, f.Failure, f.Notes, f.Implementation, r.Faults)
	}
	if _, err := declared.Lacks(s); err != nil {
		t.Error(err)
	}
	if left, err := os.ReadDir(temporary); len(left) > 0 || err != nil {
		t.Errorf("%v remain: %v", left, err)
	}
}

func TestFaultsThatOwnFilesCannotShowAreRefusedWithTheReason(t *testing.T) {
	for _, fault := range []string{"kill(n1)", "restart(n1)", "torn-write(n1)", "stall(n1)", "disk-full(n1)"} {
		_, _, err := runOutside(t, withOwnFiles(t), "faults: [{at: 1s, for: 1s, fault: "+fault+"}]")
		if err == nil || !strings.Contains(err.Error(), "its own files") {
			t.Errorf("%s: %v", fault, err)
		}
	}
}
