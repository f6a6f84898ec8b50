package command

import (
	"errors"
	"fmt"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
)

// A Namesake is another product that installs binaries under the same names, as MariaDB does with MySQL's mysqld.
// The empty name stands for no product.
type Namesake string

// A NamesakeError reports that a binary belongs to a [Namesake].
type NamesakeError struct {
	Path    string
	Product Namesake
}

func (e *NamesakeError) Error() string { return fmt.Sprintf("%s is %s's", e.Path, e.Product) }

// Find returns the first of the files that is executable, and is no link to a binary of the namesake. It runs nothing.
// If it finds only such links, it returns a [*NamesakeError], and if it finds nothing, [exec.ErrNotFound].
func (n Namesake) Find(files []string) (string, error) {
	var skipped error
	for _, file := range files {
		found, err := exec.LookPath(file)
		if err != nil {
			continue
		}
		target, _ := filepath.EvalSymlinks(found) // it was just found
		if !n.isIn(filepath.Base(target)) {
			return found, nil
		}
		if skipped == nil {
			skipped = &NamesakeError{found, n}
		}
	}
	if skipped != nil {
		return "", skipped
	}
	return "", exec.ErrNotFound
}

// NotOnPath words an error of [Namesake.Find] for a search of the PATH.
func NotOnPath(name string, err error) error {
	if other, ok := errors.AsType[*NamesakeError](err); ok {
		return fmt.Errorf("%w, and no other %s is on the PATH", other, name)
	}
	return fmt.Errorf("%s is not on the PATH", name)
}

// CheckVersion returns an error if the output of a binary's version command names the namesake. Paths do not count,
// because a binary may print its own.
func (n Namesake) CheckVersion(binary, output string) error {
	names := func(word string) bool { return n.isIn(word) && !strings.ContainsAny(word, `/\`) }
	if !slices.ContainsFunc(strings.Fields(output), names) {
		return nil
	}
	return fmt.Errorf("this is %s's %s: set binary to the right one, or use a system for %[1]s", n, binary)
}

func (n Namesake) isIn(text string) bool {
	return n != "" && strings.Contains(strings.ToLower(text), strings.ToLower(string(n)))
}

// InDirectories returns the path of name in each directory that is absolute.
func InDirectories(name string, dirs []string) (paths []string) {
	for _, dir := range dirs {
		if filepath.IsAbs(dir) {
			paths = append(paths, filepath.Join(dir, name))
		}
	}
	return paths
}
