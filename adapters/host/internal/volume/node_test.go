//go:build linux

package volume

import (
	"errors"
	"os"
	"testing"

	"golang.org/x/sys/unix"

	"nines/chaos"
)

// openUnnamed opens a temporary file as servers do. FUSE supports O_TMPFILE since Linux 6.1.
func openUnnamed(dir string) (*os.File, error) {
	f, err := os.OpenFile(dir, os.O_RDWR|unix.O_TMPFILE, 0o600)
	if !errors.Is(err, unix.EOPNOTSUPP) {
		return f, err
	}
	if f, err = os.CreateTemp(dir, ""); err != nil {
		return nil, err
	}
	return f, os.Remove(f.Name())
}

func TestFaultsApplyToUnnamedFile(t *testing.T) {
	for want, fault := range map[error]chaos.DiskFault{unix.ENOSPC: {Full: true}, unix.EIO: {Fail: true}} {
		t.Run(want.Error(), func(t *testing.T) {
			d, a, _ := mountTwo(t)
			f, err := openUnnamed(a)
			must(t, err)
			defer f.Close()
			heal, err := d.Hurt("a", fault)
			must(t, err)
			if _, err := f.WriteString("lost"); !errors.Is(err, want) {
				t.Errorf("a write during the fault returned %v", err)
			}
			heal()
			_, err = f.WriteString("sorted rows")
			must(t, err)
			must(t, f.Truncate(6))
			text := make([]byte, 20)
			if n, _ := f.ReadAt(text, 0); string(text[:n]) != "sorted" {
				t.Errorf("the file holds %q", text[:n])
			}
			must(t, d.Lose("a"))
			if left := listFiles(a); left != "" {
				t.Errorf("a power loss left %s", left)
			}
		})
	}
}
