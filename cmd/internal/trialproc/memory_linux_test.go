package trialproc

import (
	"os/exec"
	"strings"
	"testing"

	"nines/cmd/internal/capacity"
	"nines/testbed/support/golden"
)

func TestProcessOverMemoryLimitIsKilled(t *testing.T) {
	cmd := exec.CommandContext(t.Context(), "sleep", "30")
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	err := waitWithinMemory(cmd, capacity.Machine{Memory: 1000, MemoryLimit: "a test"})
	if err == nil || !strings.Contains(err.Error(), "signal: killed") || !strings.Contains(err.Error(), "a test") {
		t.Fatalf("got %v", err)
	}
	golden.Open(t).Check(t, "error", golden.Words(err.Error()))
}
