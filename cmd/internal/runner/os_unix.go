//go:build unix

package runner

import (
	"errors"
	"os"
	"syscall"
)

// syncDisks flushes all dirty pages to disk.
func syncDisks() { syscall.Sync() }

// tryLock takes an exclusive lock on a directory without blocking.
func tryLock(dir *os.File) (taken bool, err error) {
	err = syscall.Flock(int(dir.Fd()), syscall.LOCK_EX|syscall.LOCK_NB)
	if errors.Is(err, syscall.EWOULDBLOCK) {
		return false, nil
	}
	return err == nil, err
}
