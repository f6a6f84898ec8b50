package server_test

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"nines/adapters/server"
	"nines/testbed/support/golden"
)

// Find prefers the given binary, then the given version, then the PATH, then the default version.
func TestProgram(t *testing.T) {
	messages := golden.Open(t)
	home := t.TempDir()
	t.Setenv("XDG_CACHE_HOME", home)
	t.Setenv("PATH", t.TempDir())
	p := &server.Program{Name: "thing", Module: "example.org/thing", Usual: "v1.2.3"}
	place := func(dir, name, says string) string {
		path := filepath.Join(dir, name)
		if err := errors.Join(os.MkdirAll(dir, 0o755), os.WriteFile(path, []byte("#!/bin/sh\necho "+says+"\n"), 0o755)); err != nil {
			t.Fatal(err)
		}
		return path
	}
	finds := func(binary, version, want string) {
		t.Helper()
		got, err := p.Find(binary, version)
		if want == "" && !errors.Is(err, os.ErrNotExist) || want != "" && (err != nil || got != want) {
			t.Errorf("binary %q, version %q: %s, %v; want %q", binary, version, got, err, want)
		}
	}
	finds("", "", "")
	kept := filepath.Join(home, "nines", "servers")
	usual := place(kept, "thing-v1.2.3", "thing")
	finds("", "", usual)
	installed := place(os.Getenv("PATH"), "thing", "thing Version: 1.0.9")
	finds("", "", installed)
	finds("", "v2.0.0", "")
	finds("", "v2.0.0", place(kept, "thing-v2.0.0", ""))
	finds(usual, "", usual)
	finds(filepath.Dir(installed), "", installed)
	finds("/no/such/thing", "", "")
	if v, err := p.Version(t.Context(), installed); v != "v1.0.9" || err != nil {
		t.Errorf("version %s, %v", v, err)
	}
	p.Oldest = "v1.0.10"
	for version, valid := range map[string]bool{"v1.0.9": false, "v0.9.12": false, "v1.0.10": true, "v1.0.10-rc.1": true, "v1.1.0": true, "v2.0.0": true} {
		err := p.Check(version)
		if !valid {
			messages.Error(t, version, err)
		} else if err != nil {
			t.Errorf("%s: %v", version, err)
		}
	}
	p.Not = "other"
	forks := place(t.TempDir(), "thing", "Other server v=9.1.0 sha=1")
	_, err := p.Version(t.Context(), forks)
	messages.Error(t, "a binary of another system", err)
	_, err = p.Version(t.Context(), usual)
	messages.Error(t, "a binary without a version", err)
}

func TestCheckChoice(t *testing.T) {
	messages := golden.Open(t)
	for _, c := range []struct {
		binary, version string
		valid           bool
	}{
		{"", "", true}, {"/usr/bin/etcd", "", true}, {"", "v3.6.7", true}, {"", "v3.7.0-rc.1", true},
		{"/usr/bin/etcd", "v3.6.7", false}, {"", "3.6", false}, {"", "v3.6.7 -exec", false},
	} {
		name := fmt.Sprintf("binary %q, version %q", c.binary, c.version)
		err := server.CheckChoice(c.binary, c.version)
		if !c.valid {
			messages.Error(t, name, err)
		} else if err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
}
