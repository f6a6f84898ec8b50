package main

import (
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"
)

// dragonboatModule is the only nested module that users install. It proves that the exported API suffices for an adapter.
const dragonboatModule = "contrib/dragonboat"

// nestedModules returns the modules that are separate so that users of nines need not download their dependencies.
func nestedModules() []string {
	return []string{"testbed/peers", dragonboatModule, "testbed/kubernetes"}
}

// slowestFirst puts the package with the longest tests first, so that it does not run alone at the end. The go
// command tests a package once, even if two arguments select it.
func slowestFirst(packages []string) []string {
	const slowest = "./cmd"
	if slices.Contains(packages, slowest) || slices.Contains(packages, "./...") {
		return append([]string{slowest}, packages...)
	}
	return packages
}

// enginePackages returns the concurrent packages that every trial runs on. Their tests import no client of a server,
// so the race detector needs few libraries to be compiled again.
func enginePackages() []string {
	return []string{
		"./bench", "./bench/trial", "./chaos", "./workloads/election", "./workloads/readback",
		"./bench/internal/earlyend", "./bench/run/remote", "./adapters/existing/messaging",
		"./adapters/clock", "./adapters/disk", "./adapters/link", "./adapters/replica/...", "./adapters/host/inproc",
	}
}

// concurrentPackages returns the packages that start goroutines, which are those that check for goroutine leaks.
func concurrentPackages(files []testFile) []string {
	notRaced := []string{
		// All protocols run on the same goroutines, so paxos and twopc stand for these.
		"./adapters/protocol/raft*", "./adapters/protocol/*[ie]paxos", "./adapters/protocol/threepc", "./adapters/protocol/paxoscommit",
		"./adapters/protocol/calvin", "./adapters/protocol/percolator", "./adapters/protocol/twopcraft",
		"./analysis",                  // it only writes a file concurrently
		"./analysis/internal/verdict", // it is concurrent only in TestParts, which has its own step
		"./docs/example/raftkv",       // its searches would take too long
		"./conventions",               // it only mentions goleak
	}
	packages := packagesWhere(files, func(f testFile) bool { return strings.Contains(f.text, "goleak.Verify") })
	return slices.DeleteFunc(packages, func(dir string) bool {
		return slices.ContainsFunc(notRaced, func(pattern string) bool {
			matched, _ := path.Match(pattern, dir) // the patterns above are valid
			return matched
		})
	})
}

// A testFile is a test file of the main module.
type testFile struct {
	pkg  string // as an argument of the go command
	text string
}

func readTestFiles(tree fs.FS) (files []testFile, err error) {
	err = fs.WalkDir(tree, ".", func(name string, e fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case e.IsDir() && name != "." && isOutsideModule(tree, name):
			return fs.SkipDir
		case e.IsDir() || !strings.HasSuffix(name, "_test.go"):
			return nil
		}
		text, err := fs.ReadFile(tree, name)
		files = append(files, testFile{pkg: "./" + path.Dir(name), text: string(text)})
		return err
	})
	return files, err
}

// isOutsideModule reports whether the pattern ./... excludes a directory.
func isOutsideModule(tree fs.FS, dir string) bool {
	_, err := fs.Stat(tree, path.Join(dir, "go.mod"))
	name := path.Base(dir)
	return err == nil || name == "testdata" || name[0] == '.' || name[0] == '_'
}

// functions returns the names of the file's functions that begin with a prefix.
func (f testFile) functions(prefix string) (names []string) {
	if !strings.Contains(f.text, "\nfunc "+prefix) {
		return nil
	}
	for _, match := range regexp.MustCompile(`(?m)^func (`+prefix+`\w*)\(`).FindAllStringSubmatch(f.text, -1) {
		names = append(names, match[1])
	}
	return names
}

// packagesDeclaring returns the packages whose tests have a function whose name begins with a prefix.
func packagesDeclaring(files []testFile, prefix string) []string {
	return packagesWhere(files, func(f testFile) bool { return len(f.functions(prefix)) > 0 })
}

func packagesWhere(files []testFile, matches func(testFile) bool) (packages []string) {
	for _, f := range files {
		if matches(f) {
			packages = append(packages, f.pkg)
		}
	}
	return sortedSet(packages)
}

func sortedSet(list []string) []string { return slices.Compact(slices.Sorted(slices.Values(list))) }
