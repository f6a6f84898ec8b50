package conventions

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"sync"
	"testing"
)

// program is the built binary.
type program string

// buildOnce builds the binary that all tests share, in a directory that TestMain removes.
var buildOnce func() (program, error)

func TestMain(m *testing.M) {
	dir, err := os.MkdirTemp("", "nines-conventions-")
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	defer os.RemoveAll(dir)
	buildOnce = sync.OnceValues(func() (program, error) {
		bin := filepath.Join(dir, "nines")
		cmd := exec.Command("go", "build", "-buildvcs=false", "-ldflags=-s -w", "-o", bin, "./cmd/nines")
		cmd.Dir = root
		if out, err := cmd.CombinedOutput(); err != nil {
			return "", fmt.Errorf("go build: %w\n%s", err, out)
		}
		return program(bin), nil
	})
	m.Run()
}

func build(t *testing.T) program {
	t.Helper()
	ourPackages(t) // a change of the sources invalidates the cached result
	p, err := buildOnce()
	if err != nil {
		t.Fatal(err)
	}
	return p
}

// run runs the binary and waits for it to exit.
func (p program) run(t *testing.T, args ...string) (out string, code int) {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), string(p), args...)
	cmd.Dir = t.TempDir()
	text, err := cmd.CombinedOutput()
	var exit *exec.ExitError
	if err != nil && !errors.As(err, &exit) {
		t.Fatalf("%v: %v", cmd.Args, err)
	}
	return string(text), cmd.ProcessState.ExitCode()
}
