package hashiraft

import (
	"io"
	"log/slog"
	"strings"
	"testing"

	"github.com/hashicorp/raft"
)

func TestNothingToSnapshotIsNoWarning(t *testing.T) {
	for err, want := range map[error]bool{raft.ErrNothingNewToSnapshot: false, io.ErrShortWrite: true} {
		var log strings.Builder
		newLogger(slog.New(slog.NewTextHandler(&log, nil))).Error("failed to take snapshot", "error", err)
		if warned := strings.Contains(log.String(), "level=WARN"); warned != want {
			t.Errorf("%v: warned is %v, want %v; the log has %q", err, warned, want, log.String())
		}
	}
}
