package main

import (
	"context"
	"errors"
	"fmt"
	"go/parser"
	"go/token"
	"os"
	"strings"
)

// renameModule sets the module path of a fork. go install finds a fork by that path, which is also the prefix of all
// imports.
func renameModule(ctx context.Context, g goCommand, args []string) error {
	if len(args) != 1 {
		return errors.New("give the new module path, as in: make module PATH=example.org/you/nines")
	}
	path := args[0]
	old, err := output(command(ctx, g.args("list", "-m")...))
	if err != nil {
		return err
	}
	files, err := output(command(ctx, "git", "ls-files", "-z", "*.go"))
	if err != nil {
		return err
	}
	if err := execute(command(ctx, g.args("mod", "edit", "-module", path)...)); err != nil {
		return err
	}
	for name := range strings.SplitSeq(strings.TrimSuffix(files, "\x00"), "\x00") {
		if err := renameInFile(name, old, path); err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
	}
	requireFork := func(dir string, flags ...string) error {
		edit := g.args("-C", dir, "mod", "edit", "-droprequire", old, "-dropreplace", old, "-require", path+"@v0.0.0", "-replace", path+"=../..")
		return execute(command(ctx, append(edit, flags...)...))
	}
	// The dragonboat module keeps its path. One below the fork's would let it import internal packages.
	return errors.Join(requireFork("testbed/peers", "-module", path+"/testbed/peers"), requireFork(dragonboatModule))
}

// withModulePath returns a Go file with another module path in its imports, and in a constant named module. Other
// strings stay, because some only look like import paths, such as the prefix of the keys that nines writes.
func withModulePath(text, old, path string) (string, error) {
	file, err := parser.ParseFile(token.NewFileSet(), "", text, parser.ImportsOnly)
	if err != nil {
		return "", err
	}
	end := 0
	if n := len(file.Imports); n > 0 {
		end = int(file.Imports[n-1].End() - file.FileStart)
	}
	const declaration = "\nconst module = "
	imports := strings.ReplaceAll(text[:end], `"`+old+`/`, `"`+path+`/`)
	rest := strings.ReplaceAll(text[end:], declaration+`"`+old+`"`, declaration+`"`+path+`"`)
	return imports + rest, nil
}

func renameInFile(name, old, path string) error {
	text, err := os.ReadFile(name)
	if err != nil {
		return err
	}
	renamed, err := withModulePath(string(text), old, path)
	if err != nil {
		return err
	}
	return os.WriteFile(name, []byte(renamed), 0o644)
}
