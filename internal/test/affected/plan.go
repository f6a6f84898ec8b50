package main

import (
	"path"
	"slices"
)

// conventions is the package whose tests check every file of the repository.
const conventions = "conventions"

// plan returns the sorted lines of the output for some changed files.
func plan(packages map[string]*pkg, files []string) (lines []string) {
	rebuilt := rebuiltBy(packages, files)
	for dir, p := range packages {
		isOwnSource := func(file string) bool { return isSource(file) && path.Dir(file) == dir }
		isRead := func(file string) bool { return ownerOf(packages, file) == dir || p.mayRead(file) }
		lint := rebuilt[dir] || p.tests.changed(rebuilt, files) || slices.ContainsFunc(files, isOwnSource)
		test := lint || dir == conventions || slices.ContainsFunc(files, isRead)
		switch {
		case test && p.module != ".":
			lines = append(lines, "module "+p.module)
		case lint:
			lines = append(lines, "lint ./"+dir, "test ./"+dir)
		case test:
			lines = append(lines, "test ./"+dir)
		}
	}
	slices.Sort(lines)
	return slices.Compact(lines)
}

// rebuiltBy returns the directories whose code depends on the files. The imports of tests do not count, because
// nothing imports a test.
func rebuiltBy(packages map[string]*pkg, files []string) map[string]bool {
	rebuilt := map[string]bool{}
	modules := map[string]bool{}
	for _, file := range files {
		switch name := path.Base(file); {
		case name == "go.mod" || name == "go.sum":
			modules[path.Dir(file)] = true
		case isSource(file) && !isTest(file):
			rebuilt[path.Dir(file)] = true
		}
	}
	for known := -1; known < len(rebuilt); {
		known = len(rebuilt)
		for dir, p := range packages {
			if modules[p.module] || p.code.changed(rebuilt, files) {
				rebuilt[dir] = true
			}
		}
	}
	return rebuilt
}

func (in inputs) changed(rebuilt map[string]bool, files []string) bool {
	return slices.ContainsFunc(in.imports, func(dir string) bool { return rebuilt[dir] }) ||
		slices.ContainsFunc(files, func(file string) bool { return covers(in.embeds, file) })
}

// mayRead reports whether the tests name a file. Those that name the root look for docs or product code there.
func (p *pkg) mayRead(file string) bool {
	return covers(p.reads, file) || slices.Contains(p.reads, ".") && !isTest(file) && !ignored(file)
}

// ownerOf returns the directory of the nearest package that contains a file.
func ownerOf(packages map[string]*pkg, file string) string {
	dir := path.Dir(file)
	for dir != "." && packages[dir] == nil {
		dir = path.Dir(dir)
	}
	return dir
}

// covers reports whether a pattern matches the file or one of its directories.
func covers(patterns []string, file string) bool {
	for _, pattern := range patterns {
		for name := file; name != "."; name = path.Dir(name) {
			if matched, _ := path.Match(pattern, name); matched { // a malformed pattern matches nothing
				return true
			}
		}
	}
	return false
}
