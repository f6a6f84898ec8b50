//go:build linux

package namespace

import (
	"os/exec"
	"testing"
)

// A crash finds the containers of a node by their command lines. It must not miss one that is in execve.
func TestCommandLineDuringExec(t *testing.T) {
	const script = `exec /bin/sh -c "$0" "$0"` // executes itself forever
	cmd := exec.Command("/bin/sh", "-c", script, script)
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	pid := cmd.Process.Pid
	for i := range 2000 {
		if args := commandLine(pid); len(args) == 0 {
			t.Errorf("read %d found no command line", i+1)
			break
		}
	}
	if err := cmd.Process.Kill(); err != nil {
		t.Fatal(err)
	}
	_ = cmd.Wait() // the command was killed
	if args := commandLine(pid); args != nil {
		t.Errorf("a process that has exited has the command line %q", args)
	}
}
