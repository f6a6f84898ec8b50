package dircopy

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

func must(t *testing.T, errs ...error) {
	t.Helper()
	if err := errors.Join(errs...); err != nil {
		t.Fatal(err)
	}
}

func TestChangeDuringACopyIsNoticed(t *testing.T) {
	write := func(path, text string) error {
		return errors.Join(os.WriteFile(path, []byte(text), 0o600), os.Chtimes(path, time.Time{}, time.Unix(1, 0)))
	}
	for name, change := range map[string]func(path string) error{
		"same size and time": func(path string) error { return write(path, "new") },
		"renamed":            func(path string) error { return os.Rename(path, path+".1") },
		"removed":            os.Remove,
	} {
		dir := t.TempDir()
		path := filepath.Join(dir, "log")
		must(t, write(path, "old"))
		if err := whileUnchanged(dir, func() error { return change(path) }); !errors.Is(err, ErrChanging) {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestSnapshotKeepsFilesAsTheyWere(t *testing.T) {
	from := t.TempDir()
	t.Chdir(from)
	log := "head" + strings.Repeat("\x00", 200_000) + "tail"
	must(t, os.Mkdir("keys", 0o750), os.WriteFile("keys/private", []byte("key"), 0o400), os.Chtimes("keys/private", time.Time{}, time.Unix(1, 0)))
	must(t, os.WriteFile("log", []byte(log), 0o600), os.Truncate("log", 1<<20))
	must(t, os.Link("log", "hard"), os.Symlink("log", "relative"), os.Symlink(filepath.Join(from, "log"), "absolute"))
	to, err := Snapshot(from, t.TempDir(), "")
	must(t, err)
	to, err = Snapshot(to, t.TempDir(), "") // this log has a hole in the middle
	must(t, err)
	stat := func(dir, name string) os.FileInfo {
		info, err := os.Stat(filepath.Join(dir, name))
		must(t, err)
		return info
	}
	for _, name := range []string{".", "keys", "keys/private", "log"} {
		if got, want := stat(to, name), stat(from, name); got.Mode() != want.Mode() || !got.ModTime().Equal(want.ModTime()) {
			t.Errorf("%s: %v %v, want %v %v", name, got.Mode(), got.ModTime(), want.Mode(), want.ModTime())
		}
	}
	for _, name := range []string{"hard", "relative", "absolute"} {
		if !os.SameFile(stat(to, name), stat(to, "log")) {
			t.Errorf("%s is no link to the new log", name)
		}
	}
	if got, err := os.ReadFile(filepath.Join(to, "log")); len(got) != 1<<20 || strings.TrimRight(string(got), "\x00") != log {
		t.Errorf("the log differs: %d bytes, %v", len(got), err)
	}
}
