package affected

import (
	"path"
	"slices"
)

// conventions is the package whose tests check every file of the repository.
const conventions = "conventions"

// plan returns what must be checked after some files have changed.
func plan(packages map[string]*pkg, files []string) (s Selection) {
	rebuilt := rebuiltBy(packages, files)
	for dir, p := range packages {
		isOwnSource := func(file string) bool { return isSource(file) && path.Dir(file) == dir }
		isRead := func(file string) bool { return ownerOf(packages, file) == dir || p.mayRead(file) }
		lint := rebuilt[dir] || p.tests.changed(rebuilt, files) || slices.ContainsFunc(files, isOwnSource)
		test := lint || dir == conventions || slices.ContainsFunc(files, isRead)
		switch {
		case test && p.module != ".":
			s.Modules = append(s.Modules, p.module)
		case lint:
			s.Lint = append(s.Lint, "./"+dir)
			s.Test = append(s.Test, "./"+dir)
		case test:
			s.Test = append(s.Test, "./"+dir)
		}
	}
	slices.Sort(s.Lint)
	slices.Sort(s.Test)
	slices.Sort(s.Modules)
	s.Modules = slices.Compact(s.Modules)
	return s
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
	return covers(p.reads, file) || slices.Contains(p.reads, ".") && !isTest(file) && !Ignored(file)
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
