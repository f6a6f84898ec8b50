package main

import (
	"crypto/sha256"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
)

// A build is the work directory for one state of the code. It has the binary and the runs.
type build struct {
	dir    string
	commit string
}

func (b build) nines() string { return filepath.Join(b.dir, "nines") }

// buildRevision builds a commit, unless one with the same code was built before.
func buildRevision(revision string) (build, error) {
	commit, err := output(".", "git", "rev-parse", "--verify", revision+"^{commit}")
	if err != nil {
		return build{}, err
	}
	tree, err := output(".", "git", "ls-tree", "-r", commit)
	if err != nil {
		return build{}, err
	}
	dir, err := filepath.Abs(filepath.Join(workDir, codeDigest(tree)))
	if err != nil {
		return build{}, err
	}
	b := build{dir, commit}
	fmt.Printf("== Measuring the code of commit %.8s, without uncommitted changes\n", commit)
	return b, b.compile(".", b.nines())
}

// compile builds the command of a module that has the name of the binary, unless that binary exists.
func (b build) compile(module, binary string) error {
	if exists(binary) {
		return nil
	}
	partial := binary + ".partial"
	_, err := b.inClone("go", "build", "-C", module, "-buildvcs=true", "-trimpath", "-ldflags=-s -w", "-o", partial, "./cmd/"+filepath.Base(binary))
	if err != nil {
		return err
	}
	return os.Rename(partial, binary)
}

// inClone returns the output of a command in a temporary clone of the commit. Go records no revision in a
// linked work tree, and would mark a build in the repository as modified once a part has been published.
func (b build) inClone(command ...string) (string, error) {
	clone, err := os.MkdirTemp("", "nines-reference-")
	if err != nil {
		return "", err
	}
	defer os.RemoveAll(clone)
	if _, err := output(".", "git", "clone", "--quiet", "--shared", "--no-checkout", ".", clone); err != nil {
		return "", err
	}
	if _, err := output(clone, "git", "checkout", "--quiet", "--detach", b.commit); err != nil {
		return "", err
	}
	return output(clone, command...)
}

// notCode matches the files that cannot change a measurement.
var notCode = regexp.MustCompile(`^(\.|Makefile$|(docs|conventions|testbed|results/reference)/)` +
	`|/testdata/|(\.md|_test\.go)$`)

// codeDigest identifies the code in the output of git ls-tree.
func codeDigest(tree string) string {
	var code []string
	for line := range strings.SplitSeq(tree, "\n") {
		_, name, _ := strings.Cut(line, "\t")
		if !notCode.MatchString(name) || strings.HasPrefix(name, fidelityDir) || strings.HasPrefix(name, "testbed/peers/") {
			code = append(code, line)
		}
	}
	return digest(code)
}

func digest(lines []string) string {
	sum := sha256.Sum256([]byte(strings.Join(lines, "\n")))
	return fmt.Sprintf("%x", sum[:4])
}

// output runs a command in dir, and returns its trimmed standard output.
func output(dir string, command ...string) (string, error) {
	cmd := exec.Command(command[0], command[1:]...)
	cmd.Dir = dir
	cmd.Stderr = os.Stderr
	out, err := cmd.Output()
	if err != nil {
		return "", fmt.Errorf("%s: %w", strings.Join(command, " "), err)
	}
	return strings.TrimSpace(string(out)), nil
}
