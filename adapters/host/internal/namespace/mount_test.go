//go:build linux

package namespace

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"syscall"
	"testing"

	"golang.org/x/sys/unix"

	"nines/internal/testenv"
)

// TestReadOnlyOnOldKernels runs itself again in user and mount namespaces of its own.
func TestReadOnlyOnOldKernels(t *testing.T) {
	testenv.Integration(t)
	const variable = "NINES_TEST_MOUNTS"
	dir := os.Getenv(variable)
	if dir == "" {
		cmd := exec.Command(self, "-test.run=^"+t.Name()+"$")
		cmd.Env = append(os.Environ(), variable+"="+t.TempDir())
		cmd.SysProcAttr = &syscall.SysProcAttr{
			Cloneflags:  syscall.CLONE_NEWUSER | syscall.CLONE_NEWNS,
			UidMappings: []syscall.SysProcIDMap{{HostID: os.Geteuid(), Size: 1}},
			GidMappings: []syscall.SysProcIDMap{{HostID: os.Getegid(), Size: 1}},
		}
		out, err := cmd.CombinedOutput()
		if cmd.Process == nil {
			testenv.Require(t, err)
		}
		if err != nil {
			t.Errorf("%v: %s", err, out)
		}
		return
	}
	volume := filepath.Join(dir, "a volume")
	if err := errors.Join(os.Mkdir(volume, 0o700), unix.Mount("test", volume, "tmpfs", unix.MS_NOEXEC, ""), readOnlyOneByOne()); err != nil {
		t.Fatal(err)
	}
	for _, dir := range []string{dir, volume} {
		if err := os.WriteFile(filepath.Join(dir, "file"), nil, 0o600); !errors.Is(err, unix.EROFS) {
			t.Errorf("a write to %s: %v, want %v", dir, err, unix.EROFS)
		}
	}
}

func TestMentions(t *testing.T) {
	for text, want := range map[string]bool{"--cert=/tmp/a\n": true, `"/tmp/a/b"`: true, "/tmp/ab /tmp/a:/bin": true, "/tmp/ab\n": false, "/tmp/a.sock\n": false} {
		if got := mentions(text, "/tmp/a"); got != want {
			t.Errorf("%q: %t, want %t", text, got, want)
		}
	}
}

func TestRevealCoversTheTopmostPrivateDirectory(t *testing.T) {
	private := t.TempDir()
	path := filepath.Join(private, "inner", "server")
	if err := errors.Join(os.Chmod(private, 0o700), os.Mkdir(filepath.Dir(path), 0o700)); err != nil {
		t.Fatal(err)
	}
	if got := reveal(path); len(got) != 2 || len(got[0].at) > len(private) || !slices.Equal(got[1:], []mount{{at: path, from: path}}) {
		t.Errorf("%s: %+v", path, got)
	}
	if got := reveal("/usr/bin/env"); got != nil {
		t.Errorf("a public path: %+v", got)
	}
}
