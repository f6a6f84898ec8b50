package inproc

import (
	"os"
	"path/filepath"
	"testing"
)

func TestEmptyRefusesOtherPaths(t *testing.T) {
	root, err := newNodeDirs(filepath.Join(t.TempDir(), "parent"))
	if err != nil {
		t.Fatal(err)
	}
	defer root.Close()
	if err := root.Empty("n1"); err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"", ".", "..", "../other", "n1/..", "n1/log", "n2/../n1", "n1/"} {
		if err := root.Empty(name); err == nil {
			t.Errorf("%q was accepted", name)
		}
		if _, err := os.Stat(root.Dir("n1")); err != nil {
			t.Fatalf("after %q: %v", name, err)
		}
	}
}
