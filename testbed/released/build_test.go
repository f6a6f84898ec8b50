package released

import (
	"bytes"
	"fmt"
	"os/exec"
	"path/filepath"
	"testing"

	"nines/internal/testenv"
)

const workingTree = "../.."

// binaryOf builds nines from a commit, or from the working tree if version is empty. An absolute path is a binary already.
func binaryOf(t *testing.T, version string) (binary string) {
	if filepath.IsAbs(version) {
		return version
	}
	binary = filepath.Join(t.TempDir(), "nines")
	build := exec.CommandContext(t.Context(), "go", "build", "-buildvcs=false", "-ldflags=-s -w", "-o", binary, "./cmd/nines")
	build.Dir = workingTree
	if version != "" {
		build.Dir = sources(t, version)
	}
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("%s: %v\n%s", build, err, out)
	}
	return binary
}

// sources returns a temporary directory with the files of a commit, which must be in the history of this git clone.
func sources(t *testing.T, commit string) (dir string) {
	dir = t.TempDir()
	archive := filepath.Join(t.TempDir(), "sources.tar")
	if out, err := exec.Command("git", "-C", workingTree, "archive", "-o", archive, commit).CombinedOutput(); err != nil {
		testenv.Require(t, fmt.Errorf("a git clone with commit %s (%w: %s)", commit, err, bytes.TrimSpace(out)))
	}
	if out, err := exec.Command("tar", "-C", dir, "-xf", archive).CombinedOutput(); err != nil {
		t.Fatalf("extracting %s: %v\n%s", commit, err, out)
	}
	return dir
}
