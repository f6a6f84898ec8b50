//go:build unix

package command

import "syscall"

// killGroup kills a command's process group.
func killGroup(pid int) error { return syscall.Kill(-pid, syscall.SIGKILL) }
