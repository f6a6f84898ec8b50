package trialproc

import (
	"os"
	"os/exec"
	"syscall"
)

// ownProcessGroup keeps the terminal's signals from reaching the child.
func ownProcessGroup(cmd *exec.Cmd) {
	cmd.SysProcAttr = &syscall.SysProcAttr{CreationFlags: syscall.CREATE_NEW_PROCESS_GROUP}
}

// inheritLock does nothing, because directories are not locked on Windows.
func inheritLock(*exec.Cmd, *os.File) {}

// diskFull always returns false, because free space is not checked on Windows.
func diskFull(string) bool { return false }
