package trialproc

import (
	"context"
	"os"
	"testing"

	"go.uber.org/goleak"

	"nines/cmd/internal/exit"
)

// TestMain acts as a load agent when a test starts this binary as one.
func TestMain(m *testing.M) {
	if len(os.Args) == 2 && os.Args[1] == "agent" {
		os.Exit(exit.Report(ServeAgent(context.Background(), os.Stdin, os.Stdout), os.Stderr))
	}
	goleak.VerifyTestMain(m)
}
