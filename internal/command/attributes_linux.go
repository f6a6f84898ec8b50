package command

import "syscall"

// attributes put a command in its own process group, and have the kernel kill it when nines dies.
func attributes() *syscall.SysProcAttr {
	return &syscall.SysProcAttr{Setpgid: true, Pdeathsig: syscall.SIGKILL}
}
