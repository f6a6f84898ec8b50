package cmd

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"nines/cmd/internal/exit"
	"nines/cmd/internal/trialproc"
	"nines/results"
	"nines/testbed/support/clitest"
)

// Each command reads a named pipe that never ends, and gets one SIGTERM.
func TestSignalWhileReading(t *testing.T) {
	clitest.Slow(t)
	const pipe = results.ManifestFile // so that its directory looks like that of a run
	var commands sync.WaitGroup
	for _, line := range []string{
		"analyze PIPE --out out", "project PIPE --nodes 3", "report .", "compare . . --out out", "export . --out out",
		"run PIPE", "saturate PIPE", "claims PIPE", "k8s manifests PIPE", "watch --http http://127.0.0.1:1 --data @PIPE",
	} {
		commands.Go(func() {
			t.Run(line, func(t *testing.T) {
				ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
				defer cancel()
				p := &process{Cmd: exec.CommandContext(ctx, trialproc.Executable(), strings.Fields(strings.ReplaceAll(line, "PIPE", pipe))...)}
				p.Dir = t.TempDir()
				p.Stderr = &p.err
				p.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
				startReading(ctx, t, p, filepath.Join(p.Dir, pipe))
				if code, took := p.signal(t, syscall.SIGTERM); code != exit.Interrupted {
					t.Errorf("exit code %d after %v: %s", code, took, &p.err)
				}
				if left, err := os.ReadDir(p.Dir); len(left) != 1 {
					t.Errorf("left %v: %v", left, err)
				}
			})
		})
	}
	commands.Wait()
}

// startReading creates a named pipe, starts the process, and waits until it has opened the pipe.
func startReading(ctx context.Context, t *testing.T, p *process, pipe string) {
	t.Helper()
	if err := syscall.Mkfifo(pipe, 0o600); err != nil {
		t.Fatal(err)
	}
	if err := p.Start(); err != nil {
		t.Fatal(err)
	}
	for ctx.Err() == nil {
		if w, err := os.OpenFile(pipe, os.O_WRONLY|syscall.O_NONBLOCK, 0); err == nil { // fails without a reader
			t.Cleanup(func() { w.Close() })
			return
		}
		time.Sleep(10 * time.Millisecond)
	}
	t.Fatalf("the pipe was not opened: %v: %s", p.Wait(), &p.err)
}
