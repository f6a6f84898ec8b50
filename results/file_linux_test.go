package results

import (
	"io"
	"os"
	"path/filepath"
	"testing"

	"golang.org/x/sys/unix"
)

func TestUnfinishedFileHasNoName(t *testing.T) {
	dir := t.TempDir()
	fd, err := unix.Open(dir, unix.O_TMPFILE|unix.O_RDWR, 0o600)
	if err != nil {
		t.Skipf("not tested: the file system has no O_TMPFILE: %v", err)
	}
	unix.Close(fd)
	err = WriteFile(filepath.Join(dir, "history.csv"), func(io.Writer) error {
		entries, err := os.ReadDir(dir)
		if len(entries) > 0 {
			t.Errorf("a process that ends now leaves %v", entries)
		}
		return err
	})
	if entries, _ := os.ReadDir(dir); err != nil || len(entries) != 1 {
		t.Errorf("the directory has %v: %v", entries, err)
	}
}
