package conventions

import (
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"
	"testing"
)

// importRules decide which imports are allowed. The tables are in layers_test.go.
type importRules struct {
	layers     []layer
	exceptions []exception
	libraries  map[string]library
}

const seeLayers = " (see conventions/layers_test.go)"

func TestImports(t *testing.T) {
	ps := ourPackages(t)
	reportViolations(t, slices.Concat(rules.violations(ps), rules.loopholes(), rules.stale(ps)))
}

func reportViolations(t *testing.T, complaints []string) {
	t.Helper()
	for _, c := range complaints {
		t.Error(c)
	}
}

// violations lists the packages without a layer, and the imports that break a rule. Tests and
// test-support packages may import any package of this module.
func (r importRules) violations(ps []*pkg) (out []string) {
	for _, p := range ps {
		support := testSupport(p.dir)
		if !support && r.layerOf(p.dir) < 0 {
			out = append(out, p.dir+": belongs to no layer"+seeLayers)
			continue
		}
		for _, f := range p.files {
			for _, imported := range f.imports() {
				var why string
				switch to, ours := strings.CutPrefix(imported, module+"/"); {
				case !ours:
					why = r.forbidsLibrary(p.dir, imported, f.test || support)
				case r.isProtocolDeclaration(p, f) && covers("chaos results", to): // it names faults and costs
				case !f.test && !support && !r.excepts(p.dir, to):
					why = r.forbids(p.dir, to)
				}
				if why != "" {
					out = append(out, fmt.Sprintf("%s: must not import %s: %s%s", f.name, imported, why, seeLayers))
				}
			}
		}
	}
	return out
}

func (r importRules) isProtocolDeclaration(p *pkg, f *file) bool {
	return f.name == p.dir+"/system.go" && r.implementationOf(p.dir).kind == protocolKind
}

// forbids returns why product code in one package must not import another, or "" if it may.
func (r importRules) forbids(from, to string) string {
	if testSupport(to) {
		return "only tests may import a test-support package"
	}
	i, j := r.layerOf(from), r.layerOf(to)
	if i < 0 || j < 0 {
		return "" // reported for the package itself
	}
	importer, imported := r.layers[i], r.layers[j]
	own, other := r.implementationOf(from), r.implementationOf(to)
	switch {
	case importer.side == recording && imported.side == analyzing, importer.side == analyzing && imported.side == recording:
		return fmt.Sprintf("the %s side does not import the %s side", importer.side, imported.side)
	case j > i:
		return fmt.Sprintf("layer %q is above layer %q", imported.name, importer.name)
	case from == "analysis/internal/section" && to == "analysis/plot":
		return "tables take their values from package view, and not from charts"
	case from == "bench/scenario" && to == "adapters/system": // it passes on the declarations that its caller gave
	case importer.name == trialsLayer && (covers("adapters/... workloads", to) || imported.name == systemsLayer):
		return "a trial receives its system, host and workload from its caller"
	case own.kind == protocolKind && own != other && imported.name != typesLayer && imported.name != nodesLayer:
		return "a protocol imports only the shared types and the parts of a node, and no fault, host or other system"
	case own.kind != "" && own.kind == other.kind && own != other:
		return fmt.Sprintf("one %s does not import another", own.kind)
	case importer.name == systemsLayer && other.kind == protocolKind && own != other:
		return "only the assembly layer chooses a protocol"
	case importer.name == systemsLayer && other.kind == hostKind && to != "adapters/host/endpoints": // it parses addresses
		return "a system does not import its host"
	}
	return ""
}

// An implementation is one protocol, server, wire client or host, with all of its packages.
type implementation struct{ kind, dir string }

const (
	protocolKind = "protocol"
	hostKind     = "host"
)

// implementationOf returns the zero value for a package that several implementations share.
func (r importRules) implementationOf(dir string) implementation {
	if name := r.layers[r.layerOf(dir)].name; name != systemsLayer && name != hostsLayer {
		return implementation{}
	}
	for _, family := range []struct{ kind, parent, common string }{
		{hostKind, "adapters/host/", "internal"},
		{"server", "adapters/server/", "route"},
		{"wire client", "adapters/internal/wire/", "database"},
		{protocolKind, "adapters/", "host internal link replica server"},
		{protocolKind, "docs/example/", ""},
		{protocolKind, "internal/protocol/", ""},
	} {
		rest, ok := strings.CutPrefix(dir, family.parent)
		if name, _, _ := strings.Cut(rest, "/"); ok && !covers(family.common, name) {
			return implementation{family.kind, family.parent + name}
		}
	}
	return implementation{}
}

// forbidsLibrary returns why a package must not import a path outside this module, or "" if it may.
func (r importRules) forbidsLibrary(dir, imported string, test bool) string {
	if host, _, _ := strings.Cut(imported, "/"); !strings.Contains(host, ".") {
		return "" // the standard library
	}
	for prefix, l := range r.libraries {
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

// loopholes lists the entries of the tables that would let an import against the flow pass.
func (r importRules) loopholes() (out []string) {
	for i, l := range r.layers {
		for entry := range strings.FieldsSeq(l.dirs) {
			dir := strings.TrimSuffix(entry, "/...")
			if l.side == shared && !covers("internal/... "+sharedPackages, dir) {
				out = append(out, fmt.Sprintf("layer %q has %s, but the only exported packages that both sides share are %s", l.name, entry, sharedPackages))
			}
			for j, other := range r.layers {
				switch {
				case j < i && slices.Contains(strings.Fields(other.dirs), entry):
					out = append(out, fmt.Sprintf("%s is in layers %q and %q", entry, other.name, l.name))
				case other.side != l.side && other.side != commands && covers(other.dirs, dir):
					out = append(out, fmt.Sprintf("layer %q has %s, which belongs to the %s side", l.name, entry, other.side))
				}
			}
		}
	}
	for _, e := range r.exceptions {
		switch {
		case !released(e.from) || !released(e.to):
			out = append(out, fmt.Sprintf("%s cannot have an exception for %s, because they are not both released packages: move the code", e.from, e.to))
		case e.why == "":
			out = append(out, fmt.Sprintf("the exception of %s for %s has no reason", e.from, e.to))
		}
	}
	return out
}

// stale lists the entries of the tables that are no longer needed.
func (r importRules) stale(ps []*pkg) (out []string) {
	for _, l := range r.layers {
		for entry := range strings.FieldsSeq(l.dirs) {
			if !slices.ContainsFunc(ps, func(p *pkg) bool { return covers(entry, p.dir) }) {
				out = append(out, fmt.Sprintf("layer %q has %s, which is no package", l.name, entry))
			}
		}
	}
	importing := func(entry string) func(*file) bool {
		return func(f *file) bool {
			return slices.ContainsFunc(f.imports(), func(imported string) bool { return covers(entry, imported) })
		}
	}
	for _, e := range r.exceptions {
		used := slices.ContainsFunc(ps, func(p *pkg) bool {
			return p.dir == e.from && slices.ContainsFunc(p.code(), importing(module+"/"+e.to))
		})
		if !used || r.forbids(e.from, e.to) == "" {
			out = append(out, fmt.Sprintf("%s no longer needs its exception for %s; remove it", e.from, e.to))
		}
	}
	for _, prefix := range slices.Sorted(maps.Keys(r.libraries)) {
		if !slices.ContainsFunc(ps, func(p *pkg) bool { return slices.ContainsFunc(p.files, importing(prefix+"/...")) }) {
			out = append(out, fmt.Sprintf("no package imports library %s; remove it", prefix))
		}
	}
	return out
}

// layerOf returns the index of a package's layer, or -1.
func (r importRules) layerOf(dir string) int {
	found, best := -1, ""
	for i, l := range r.layers {
		for entry := range strings.FieldsSeq(l.dirs) {
			if entry == dir {
				return i
			}
			if covers(entry, dir) && len(entry) > len(best) {
				found, best = i, entry
			}
		}
	}
	return found
}

func (r importRules) excepts(from, to string) bool {
	return slices.ContainsFunc(r.exceptions, func(e exception) bool { return e.from == from && e.to == to })
}

// testSupport reports whether a package exists for tests. Such a package is in no layer.
func testSupport(dir string) bool {
	return strings.HasSuffix(path.Base(dir), "test") || covers("internal/test/... conventions", dir)
}

// released reports whether other modules can import a package.
func released(dir string) bool {
	return !slices.Contains(strings.Split(dir, "/"), "internal") && !covers("cmd/...", dir)
}

// covers reports whether dir is in the list, where x/... stands for x and everything below it.
func covers(list, dir string) bool {
	return slices.ContainsFunc(strings.Fields(list), func(item string) bool {
		top, all := strings.CutSuffix(item, "/...")
		return item == everywhere || dir == top || all && strings.HasPrefix(dir, top+"/")
	})
}
