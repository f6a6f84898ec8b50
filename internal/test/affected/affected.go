// Package affected finds the packages that a change can affect, for make check.
package affected

import "os"

// A Selection says what must be checked. Its entries are sorted, and relative to the root of the repository.
type Selection struct {
	Lint, Test []string // packages, as arguments of the go command
	Modules    []string // the directories of nested modules
}

// Changes are the differences between a working tree and a commit.
type Changes struct {
	Selection
	Files int    // the number of changed files
	Since string // the name of the commit
}

// Find compares the working tree in root with the commit at which it left base. An empty base means the
// upstream or main branch.
func Find(root, base string) (Changes, error) {
	files, since, err := repository(root).changes(base)
	if err != nil {
		return Changes{}, err
	}
	packages, err := readPackages(os.DirFS(root))
	if err != nil {
		return Changes{}, err
	}
	return Changes{Selection: plan(packages, files), Files: len(files), Since: since}, nil
}
