//go:build unix

package command

import (
	"fmt"
	"os/exec"
	"syscall"
)

// StartGroup starts a long-running command in a process group of its own. kill ends the group, and must
// be called once. The group also ends if this process is killed: its leader is a shell that waits for a
// pipe from this process to close. A parent-death signal would not reach the command's children.
func StartGroup(cmd *exec.Cmd) (kill func(), err error) {
	leader := exec.Command("/bin/sh", "-c", "trap '' HUP INT TERM; read line; kill -s KILL 0")
	leader.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	if _, err = leader.StdinPipe(); err == nil {
		err = leader.Start()
	}
	if err != nil {
		return nil, fmt.Errorf("create a process group: %w", err)
	}
	kill = func() {
		_ = killGroup(leader.Process.Pid) // the group exists until its leader is waited for
		if cmd.Process != nil {
			_ = cmd.Process.Kill() // it may have left the group
		}
		_ = leader.Wait()
	}
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true, Pgid: leader.Process.Pid}
	if err := cmd.Start(); err != nil {
		kill()
		return nil, err
	}
	return kill, nil
}
