package runner

import "os"

// syncDisks does nothing, because Windows has no call for all disks.
func syncDisks() {}

// tryLock always succeeds, so two runs in one directory are not detected.
func tryLock(*os.File) (taken bool, err error) { return true, nil }
