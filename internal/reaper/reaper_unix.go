//go:build unix

package reaper

import (
	"errors"
	"fmt"
	"io/fs"
	"os/exec"
	"sync"
	"syscall"
)

// Start starts a shell that removes a directory when its input ends, as it does even if this process gets SIGKILL.
func Start(dir string) (stop func(), err error) {
	cmd := exec.Command("/bin/sh", "-c", `trap '' HUP INT TERM; read -r done || rm -rf -- "$1"`, "nines-reaper", dir)
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true} // so that it survives a signal to the group
	input, err := cmd.StdinPipe()
	if err == nil {
		err = cmd.Start()
	}
	if errors.Is(err, fs.ErrNotExist) { // an image without a shell, whose files end with its container
		return func() {}, nil
	}
	if err != nil {
		return nil, fmt.Errorf("start the process that removes %s: %w", dir, err)
	}
	return sync.OnceFunc(func() {
		_, _ = fmt.Fprintln(input) // it may have been killed
		_ = cmd.Wait()             // which leaves nothing to do either
	}), nil
}
