package conventions

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
)

// registry is the package that imports every system and its client library.
const registry = "bench/run/registry"

// linkRegistry lists the packages whose test binaries link the registry. Each such link adds about five
// CPU seconds to make test.
var linkRegistry = []string{
	"bench/explore",
	"bench/run/assembly",
	"bench/run/registry",
	"cmd",
	"cmd/internal/analyze",
	"cmd/internal/calibrate",
	"cmd/internal/capacity",
	"cmd/internal/claimsfile",
	"cmd/internal/cleanup",
	"cmd/internal/contact",
	"cmd/internal/doctor",
	"cmd/internal/explore",
	"cmd/internal/k8s",
	"cmd/internal/list/listing",
	"cmd/internal/reference",
	"cmd/internal/resultdir",
	"cmd/internal/runner",
	"cmd/internal/saturate",
	"cmd/internal/scorecard",
	"cmd/internal/sliceset",
	"cmd/internal/thresholdreport",
	"cmd/internal/trialproc",
	"cmd/internal/watch",
	"testbed/support/outcometest",
}

func TestNoRecompilation(t *testing.T) { reportViolations(t, recompilations(ourPackages(t))) }

// recompilations rejects tests that make Go compile other packages a second time. Test files inside a
// package change that package, so Go compiles everything in the test binary that depends on it again.
func recompilations(ps []*pkg) (out []string) {
	g := newCodeGraph(ps)
	for _, p := range ps {
		tests := p.tests()
		inside := slices.IndexFunc(tests, func(f *file) bool { return !strings.HasSuffix(f.ast.Name.Name, "_test") })
		if inside < 0 {
			continue
		}
		others := slices.DeleteFunc(ownImports(tests), func(dir string) bool { return dir == p.dir })
		if chain := g.chain(others, p.dir); chain != nil {
			out = append(out, fmt.Sprintf("%s: its tests import %s, which Go compiles again because %s is inside the package: "+
				"make all its test files external (package NAME_test), or move the tests that need %s to another package",
				p.dir, strings.Join(chain, " -> "), tests[inside].name, chain[0]))
		}
	}
	return out
}

func TestFewTestsLinkTheRegistry(t *testing.T) {
	reportViolations(t, registryLinks(ourPackages(t), linkRegistry))
}

// registryLinks requires that exactly the listed packages have a test binary that links the registry.
func registryLinks(ps []*pkg, listed []string) (out []string) {
	g := newCodeGraph(ps)
	stale := slices.Clone(listed)
	for _, p := range ps {
		if len(p.tests()) == 0 {
			continue
		}
		chain := g.chain(append(ownImports(p.tests()), p.dir), registry)
		switch {
		case chain == nil:
		case slices.Contains(listed, p.dir):
			stale = slices.DeleteFunc(stale, func(dir string) bool { return dir == p.dir })
		default:
			out = append(out, fmt.Sprintf("%s: its test binary links all systems, through %s: "+
				"use bench/run/protocols, bench/run/setup or testbed/support/nodetest instead, move the test to a package "+
				"of linkRegistry in conventions/testbuild_test.go, or add this package to that list",
				p.dir, strings.Join(chain, " -> ")))
		}
	}
	for _, dir := range stale {
		out = append(out, dir+": has no test binary that links all systems; remove it from linkRegistry in conventions/testbuild_test.go")
	}
	return out
}

// A codeGraph maps each package to the packages of this module that its non-test files import.
type codeGraph map[string][]string

func newCodeGraph(ps []*pkg) codeGraph {
	g := codeGraph{}
	for _, p := range ps {
		g[p.dir] = ownImports(p.code())
	}
	return g
}

// ownImports returns the directories of the packages of this module that the files import.
func ownImports(files []*file) []string {
	dirs := map[string]bool{}
	for _, f := range files {
		for _, imported := range f.imports() {
			if dir, ours := strings.CutPrefix(imported, module+"/"); ours {
				dirs[dir] = true
			}
		}
	}
	return slices.Sorted(maps.Keys(dirs))
}

// chain returns a shortest chain of imports from one of some packages to another, including both ends, or nil.
func (g codeGraph) chain(from []string, to string) []string {
	var queue [][]string
	for _, dir := range from {
		queue = append(queue, []string{dir})
	}
	for seen := map[string]bool{}; len(queue) > 0; queue = queue[1:] {
		chain := queue[0]
		last := chain[len(chain)-1]
		if last == to {
			return chain
		}
		if !seen[last] {
			seen[last] = true
			for _, next := range g[last] {
				queue = append(queue, append(slices.Clone(chain), next))
			}
		}
	}
	return nil
}

func TestRecompilationIsDetected(t *testing.T) {
	for _, c := range []struct{ name, unitTest, otherTest, want string }{
		{"only external tests", "package a_test", `package a_test; import "nines/c"`, ""},
		{"no import depends on the package", "package a", `package a_test; import ("nines/a"; "nines/d")`, ""},
		{"an import depends on the package", "package a", `package a_test; import "nines/c"`, "c -> b -> a, which Go compiles again because a/unit_test.go"},
	} {
		ps, err := parse(fstest.MapFS{
			"a/a.go":          {Data: []byte("package a")},
			"a/unit_test.go":  {Data: []byte(c.unitTest)},
			"a/other_test.go": {Data: []byte(c.otherTest)},
			"b/b.go":          {Data: []byte(`package b; import "nines/a"`)},
			"c/c.go":          {Data: []byte(`package c; import "nines/b"`)},
			"d/d.go":          {Data: []byte("package d")},
			"d/d_test.go":     {Data: []byte(`package d; import "nines/a"`)},
		})
		if err != nil {
			t.Fatal(err)
		}
		wantComplaint(t, c.name, recompilations(ps), c.want)
	}
}

func TestRegistryLinksAreDetected(t *testing.T) {
	const code = "b/b.go -> nines/bench/run/registry"
	for _, c := range []struct {
		name, test string
		listed     []string
		want       string
	}{
		{"only a package without tests imports it", "a/a_test.go -> testing", nil, ""},
		{"a test imports it", "a/a_test.go -> nines/b", nil, "a: its test binary links all systems, through b -> bench/run/registry"},
		{"the tested code imports it", "b/b_test.go -> testing", nil, "b: its test binary links all systems"},
		{"listed", "a/a_test.go -> nines/b", []string{"a"}, ""},
		{"listed without need", "a/a_test.go -> testing", []string{"a"}, "remove it"},
	} {
		wantComplaint(t, c.name, registryLinks(importGraph(t, code, c.test), c.listed), c.want)
	}
}
