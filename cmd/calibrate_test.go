package cmd

import (
	"bytes"
	"context"
	"path/filepath"
	"strings"
	"testing"

	"nines/cmd/internal/console"
	"nines/cmd/internal/exit"
	"nines/testbed/support/clitest"
	"nines/testbed/support/golden"
)

func TestCalibrateIsInterrupted(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	dir := filepath.Join(t.TempDir(), "calibration")
	var out, errs bytes.Buffer
	code := execute(ctx, []string{"calibrate", "--out", dir, "-q"}, console.Terminal{In: strings.NewReader(""), Out: &out, Err: &errs})
	if code != exit.Interrupted || clitest.Exists(dir) || out.Len() > 0 {
		t.Errorf("exit code %d, directory left: %v:\n%s", code, clitest.Exists(dir), &errs)
	}
	golden.Open(t).Check(t, "stderr", errs.String())
}
