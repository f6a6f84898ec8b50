//go:build unix

package trialproc

import (
	"os"
	"os/exec"
	"syscall"
)

// ownProcessGroup keeps the terminal's signals from reaching the child.
func ownProcessGroup(cmd *exec.Cmd) { cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true} }

// inheritLock makes the child hold the lock too, for as long as it lives.
func inheritLock(cmd *exec.Cmd, lock *os.File) { cmd.ExtraFiles = []*os.File{lock} }

// diskFull reports whether the file system of dir is almost full.
func diskFull(dir string) bool {
	var st syscall.Statfs_t
	return syscall.Statfs(dir, &st) == nil && uint64(st.Bavail)*uint64(st.Bsize) < minFreeBytes
}
