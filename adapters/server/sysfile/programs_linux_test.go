package sysfile

import (
	"os"
	"path/filepath"
	"slices"
	"testing"
)

func TestFilesBesideTheSystemFile(t *testing.T) {
	f := mustParse(t, minimal+"files: {own.conf: x}\nprocesses: ['./run.sh app.py own.conf serve out.log']\n")
	for _, name := range []string{"run.sh", "app.py", "own.conf", "serve"} {
		if err := os.WriteFile(filepath.Join(f.Dir, name), []byte("#!/bin/sh\n"), 0o700); err != nil {
			t.Fatal(err)
		}
	}
	all, err := f.layout(f.sampleValues(nil, 1)[0], nil)
	if err != nil {
		t.Fatal(err)
	}
	here, err := locator{file: f}.locate(all[1], "/node")
	if want := []string{f.Dir + "/run.sh", f.Dir + "/app.py", "own.conf", "serve", "out.log"}; err != nil || !slices.Equal(here.Argv, want) {
		t.Errorf("on this machine: %q (%v), want %q", here.Argv, err, want)
	}
	there, err := locator{file: f, remote: true}.locate(all[1], "/node")
	if want := []string{"./run.sh", "./app.py", "own.conf", "serve", "out.log"}; err != nil || !slices.Equal(there.Argv, want) || len(there.Files) != 2 || !there.Installed {
		t.Errorf("on another machine: %+v (%v), want %q with two files", there, err, want)
	}
}
