package buildid

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"
)

// The two programs have the same size, and differ in one constant.
func TestOnlyEqualBuildsShareAnID(t *testing.T) {
	dir := t.TempDir()
	build := func(name, constant string) string {
		source := "package main\n\nfunc main() { println(" + constant + ") }\n"
		if err := os.WriteFile(filepath.Join(dir, "main.go"), []byte(source), 0o644); err != nil {
			t.Fatal(err)
		}
		cmd := exec.CommandContext(t.Context(), "go", "build", "-ldflags=-s -w", "-o", name, "main.go")
		cmd.Dir = dir
		if out, err := cmd.CombinedOutput(); err != nil {
			t.Fatalf("%v: %s", err, out)
		}
		return of(filepath.Join(dir, name))
	}
	first := build("first", "1")
	if again := build("again", "1"); again != first {
		t.Errorf("the same program has the IDs %s and %s", first, again)
	}
	if build("changed", "2") == first {
		t.Errorf("two programs have the ID %s", first)
	}
	if id := of(filepath.Join(dir, "missing")); id != Unknown {
		t.Errorf("a missing file has the ID %s", id)
	}
}
