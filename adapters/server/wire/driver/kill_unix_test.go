//go:build unix

package driver

import (
	"bufio"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"testing"
	"time"
)

// The driver and its child hold a FIFO open, which reaches its end when both have exited.
func TestTheDriversChildrenEndWhenNinesIsKilled(t *testing.T) {
	t.Parallel()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	self, err := os.Executable()
	must(err)
	parent := exec.CommandContext(t.Context(), self, "fake-parent")
	parent.Dir = t.TempDir()
	path := filepath.Join(parent.Dir, "fifo")
	must(syscall.Mkfifo(path, 0o600))
	out, err := parent.StdoutPipe()
	must(err)
	must(parent.Start())
	fifo, err := os.Open(path)
	must(err)
	defer fifo.Close()
	if line, _ := bufio.NewReader(out).ReadString('\n'); line != "<nil>\n" {
		t.Fatalf("the driver did not start: %s", line)
	}
	must(parent.Process.Kill())
	_ = parent.Wait()
	killed := time.Now()
	if _, err := io.ReadAll(fifo); err != nil || time.Since(killed) > 20*time.Second {
		t.Errorf("the child of the driver ran for %v after the kill (%v)", time.Since(killed), err)
	}
}
