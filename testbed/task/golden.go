package main

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"nines/internal/testenv"
)

// rewriteGoldenFiles runs the tests of some packages with -rewrite. Package golden takes that flag from package
// datadriven, so a test binary without datadriven would reject it.
func rewriteGoldenFiles(ctx context.Context, g goCommand, patterns []string) error {
	const format = `{{.ImportPath}} {{join .Deps " "}}`
	list, err := output(command(ctx, append(g.args("list", "-test", "-f", format), patterns...)...))
	if err != nil {
		return err
	}
	packages := testsLinking(list, "github.com/cockroachdb/datadriven")
	if len(packages) == 0 {
		return fmt.Errorf("no package in %s has golden files", strings.Join(patterns, " "))
	}
	cmd := command(ctx, slices.Concat(g.args("test", "-vet=off", "-p=4", "-parallel=8"), packages, []string{"-rewrite"})...)
	cmd.Env = append(cmd.Environ(), testenv.SlowVariable+"=on")
	if cmd.Run() != nil {
		return errFailed
	}
	return nil
}

// testsLinking returns the packages whose test binaries link a library. Each line of list has an import path and its
// dependencies.
func testsLinking(list, library string) (packages []string) {
	for line := range strings.Lines(list) {
		words := strings.Fields(line)
		if pkg, isTestBinary := strings.CutSuffix(words[0], ".test"); isTestBinary && slices.Contains(words, library) {
			packages = append(packages, pkg)
		}
	}
	return packages
}
