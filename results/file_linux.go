package results

import (
	"os"
	"path/filepath"
	"strconv"

	"golang.org/x/sys/unix"
)

// createUnnamed creates a file that has no name until link gives it one, so nothing remains of it if the
// process ends before that. path is its name in errors. It returns nil if the file system cannot do this.
func createUnnamed(path string) (file *os.File, link func(name string) error) {
	fd, err := unix.Open(filepath.Dir(path), unix.O_TMPFILE|unix.O_RDWR|unix.O_CLOEXEC, 0o600)
	if err != nil {
		return nil, nil
	}
	file = os.NewFile(uintptr(fd), path)
	source := "/proc/self/fd/" + strconv.Itoa(fd)
	if _, err := os.Stat(source); err != nil { // /proc is missing, or belongs to another namespace
		file.Close()
		return nil, nil
	}
	return file, func(name string) error {
		return unix.Linkat(unix.AT_FDCWD, source, unix.AT_FDCWD, name, unix.AT_SYMLINK_FOLLOW)
	}
}
