package conventions

import (
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"
	"testing"
)

func TestImports(t *testing.T) { reportViolations(t, importViolations(ourPackages(t))) }

func reportViolations(t *testing.T, complaints []string) {
	t.Helper()
	for _, c := range complaints {
		t.Error(c)
	}
}

// importViolations lists the imports that break a rule of layers_test.go or libraries_test.go. Tests may import any
// package of this module.
func importViolations(ps []*pkg) (out []string) {
	for _, p := range ps {
		for _, f := range p.files {
			for _, imported := range f.imports() {
				var why string
				if to, ours := strings.CutPrefix(imported, module+"/"); !ours {
					why = forbidsLibrary(p.dir, imported, f.test || testSupport(p.dir))
				} else if !f.test {
					why = forbids(p.dir, to)
				}
				if why != "" {
					out = append(out, fmt.Sprintf("%s: must not import %s: %s", f.name, imported, why))
				}
			}
		}
	}
	return out
}

// forbids returns why the code of one package must not import another, or "" if it may.
func forbids(from, to string) string {
	i := slices.IndexFunc(folders, func(f folder) bool { return covers(f.dirs, from) })
	switch {
	case i < 0:
		return "its folder is not listed in conventions/layers_test.go"
	case testSupport(to) && !testSupport(from):
		return "only tests may import a test-support package"
	case from == "adapters/adaptertest" && covers("analysis/...", to): // it judges the histories of a user's adapter
	case !covers(folders[i].dirs+" "+folders[i].imports, to):
		return "imports point from higher folders to lower ones (see conventions/layers_test.go)"
	}
	for _, b := range bans {
		if covers(b.from, from) && covers(b.to, to) {
			return b.why
		}
	}
	return ""
}

// forbidsLibrary returns why a package must not import a path outside this module, or "" if it may.
func forbidsLibrary(dir, imported string, test bool) string {
	if host, _, _ := strings.Cut(imported, "/"); !strings.Contains(host, ".") {
		return "" // the standard library
	}
	for prefix, l := range libraries {
		switch {
		case !covers(prefix+"/...", imported):
		case covers(l.code, dir), test && covers(l.tests, dir):
			return ""
		case l.code == "":
			return "the library is only for tests in " + l.tests
		default:
			return "the library is confined to " + l.code
		}
	}
	return "the library is not listed"
}

// A name that matches nothing would make its rule pass.
func TestImportRulesAreInUse(t *testing.T) {
	ps := ourPackages(t)
	for _, b := range bans {
		for entry := range strings.FieldsSeq(b.from + " " + b.to) {
			if !slices.ContainsFunc(ps, func(p *pkg) bool { return covers(entry, p.dir) }) {
				t.Errorf("a ban names %s, which is no package", entry)
			}
		}
	}
	var imports []string
	for _, p := range ps {
		for _, f := range p.files {
			imports = append(imports, f.imports()...)
		}
	}
	for _, prefix := range slices.Sorted(maps.Keys(libraries)) {
		if !slices.ContainsFunc(imports, func(imported string) bool { return covers(prefix+"/...", imported) }) {
			t.Errorf("no package imports library %s; remove it", prefix)
		}
	}
}

// testSupport reports whether a package exists for tests.
func testSupport(dir string) bool {
	return strings.HasSuffix(path.Base(dir), "test") || covers("internal/testenv testbed/... conventions", dir)
}

// covers reports whether dir is in the list, where x/... stands for x and everything below it.
func covers(list, dir string) bool {
	return slices.ContainsFunc(strings.Fields(list), func(item string) bool {
		top, all := strings.CutSuffix(item, "/...")
		return item == everywhere || dir == top || all && strings.HasPrefix(dir, top+"/")
	})
}
