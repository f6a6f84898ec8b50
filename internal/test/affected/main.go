// Affected lists what a change can affect, for make check.
//
//	affected [BASE]
//
// It runs in the root of the repository, and compares the working tree with the commit at which it left BASE.
// Each line of its output is "lint PACKAGE", "test PACKAGE" or, for a nested module, "module DIRECTORY".
package main

import (
	"fmt"
	"io"
	"os"
	"strings"
)

func main() {
	if err := run(".", strings.Join(os.Args[1:], " "), os.Stdout, os.Stderr); err != nil {
		fmt.Fprintln(os.Stderr, "affected:", err)
		os.Exit(1)
	}
}

func run(root, base string, out, log io.Writer) error {
	files, since, err := repository(root).changes(base)
	if err != nil {
		return err
	}
	packages, err := readPackages(os.DirFS(root))
	if err != nil {
		return err
	}
	fmt.Fprintf(log, "Files that changed since %s: %d. To compare with another commit, set BASE.\n", since, len(files))
	for _, line := range plan(packages, files) {
		fmt.Fprintln(out, line)
	}
	return nil
}
