//go:build unix

package inproc

import (
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"testing"
	"time"
)

func TestDirectoriesAreRemovedAfterSIGKILL(t *testing.T) {
	const variable = "NINES_TEST_PARENT"
	if parent := os.Getenv(variable); parent != "" {
		root, err := newNodeDirs(parent)
		if err != nil || root.Empty("n1") != nil {
			t.Fatal("no directory: ", err)
		}
		t.Fatal(syscall.Kill(0, syscall.SIGKILL)) // its whole process group
	}
	parent := filepath.Join(t.TempDir(), "a $name with spaces")
	child := exec.Command(os.Args[0], "-test.run=^"+t.Name()+"$")
	child.Env = append(os.Environ(), variable+"="+parent)
	child.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	if out, err := child.CombinedOutput(); child.ProcessState == nil || child.ProcessState.Exited() {
		t.Fatalf("the child was not killed: %v\n%s", err, out)
	}
	for deadline := time.Now().Add(time.Minute); ; time.Sleep(10 * time.Millisecond) {
		left, err := os.ReadDir(parent)
		if err != nil || time.Now().After(deadline) {
			t.Fatalf("%v remain: %v", left, err)
		}
		if len(left) == 0 {
			return
		}
	}
}
