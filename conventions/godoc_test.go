package conventions

import (
	"cmp"
	"go/ast"
	"go/doc"
	"go/parser"
	"go/token"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// corePackages returns the directories of the packages that docs/extending.md recommends to library users.
func corePackages(t *testing.T) (dirs []string) {
	t.Helper()
	_, section, _ := strings.Cut(read(t, "docs/extending.md"), "### Core packages\n")
	_, table, _ := strings.Cut(section, "\n|")
	table, _, _ = strings.Cut(table, "\n\n")
	for _, m := range regexp.MustCompile("`([^`]+)`").FindAllStringSubmatch(table, -1) {
		dirs = append(dirs, m[1])
	}
	if len(dirs) == 0 {
		t.Fatal("docs/extending.md lists no core packages")
	}
	return dirs
}

func packageAt(t *testing.T, dir string) *pkg {
	t.Helper()
	all := ourPackages(t)
	i := slices.IndexFunc(all, func(p *pkg) bool { return p.dir == dir })
	if i < 0 {
		t.Fatalf("there is no package %s", dir)
	}
	return all[i]
}

func isInternal(dir string) bool { return slices.Contains(strings.Split(dir, "/"), "internal") }

func TestExportedPackagesAreCoreOrDetails(t *testing.T) {
	core := corePackages(t)
	for _, p := range ourPackages(t) {
		if p.main() || isInternal(p.dir) || p.dir == "conventions" || covers("docs/... testbed/...", p.dir) {
			continue
		}
		detail := slices.ContainsFunc(p.code(), func(f *file) bool {
			return strings.Contains(strings.ReplaceAll(f.ast.Doc.Text(), "\n", " "), "implementation detail")
		})
		if detail == slices.Contains(core, p.dir) {
			t.Errorf("%s: either list it in docs/extending.md, or call it an implementation detail in its comment", p.dir)
		}
	}
}

func TestCorePackagesHaveExamples(t *testing.T) {
	for _, dir := range corePackages(t) {
		// An example that runs a test suite or a command ends the process, so go test can only compile it.
		needsOutput := dir != "adapters/adaptertest" && dir != "cmd"
		found := false
		for _, f := range packageAt(t, dir).tests() {
			if path.Base(f.name) != "example_test.go" || slices.ContainsFunc(f.imports(), isInternal) {
				continue
			}
			if !strings.HasSuffix(f.ast.Name.Name, "_test") {
				continue
			}
			for _, e := range doc.Examples(withObjects(t, f)) {
				found = found || e.Play != nil && (e.Output != "" || !needsOutput)
			}
		}
		if !found {
			t.Errorf("%s: example_test.go needs an example with output that works when it is copied to another module", dir)
		}
	}
}

// withObjects parses a file again with its identifiers resolved, from which package doc tells whether an example is
// self-contained.
func withObjects(t *testing.T, f *file) *ast.File {
	t.Helper()
	parsed, err := parser.ParseFile(token.NewFileSet(), f.name, read(t, f.name), parser.ParseComments)
	if err != nil {
		t.Fatal(err)
	}
	return parsed
}

// go doc does not show the fields behind an alias, so the comments of the central aliases list them.
func TestAliasesListTheirMainFields(t *testing.T) {
	item := regexp.MustCompile(`(?m)^ +- ([\w, ]+):`)
	for name := range strings.FieldsSeq("Input Counts Quantiles Outages Outage Episode Stretches Writes Check Gate") {
		alias, comment := findType(t, "analysis", name)
		target := alias.Type.(*ast.SelectorExpr)
		spec, _ := findType(t, "analysis/internal/"+target.X.(*ast.Ident).Name, target.Sel.Name)
		exists := map[string]bool{}
		for _, field := range spec.Type.(*ast.StructType).Fields.List {
			for _, n := range field.Names {
				exists[n.Name] = true
			}
		}
		items := item.FindAllStringSubmatch(comment, -1)
		if len(items) == 0 {
			t.Errorf("the comment of analysis.%s lists no fields", name)
		}
		for _, m := range items {
			for field := range strings.SplitSeq(m[1], ", ") {
				if !exists[field] {
					t.Errorf("the comment of analysis.%s lists %s, which is not a field", name, field)
				}
			}
		}
	}
}

// findType returns the declaration of a type, and its comment.
func findType(t *testing.T, dir, name string) (*ast.TypeSpec, string) {
	t.Helper()
	for _, f := range packageAt(t, dir).code() {
		for _, d := range f.ast.Decls {
			group, ok := d.(*ast.GenDecl)
			if !ok {
				continue
			}
			for _, s := range group.Specs {
				if spec, ok := s.(*ast.TypeSpec); ok && spec.Name.Name == name {
					return spec, cmp.Or(spec.Doc, group.Doc).Text()
				}
			}
		}
	}
	t.Fatalf("%s has no type %s", dir, name)
	return nil, ""
}

// The Go names that the docs show are promised to users. TestQuotes covers the code blocks, and this test the text.
func TestGoNamesInDocsExist(t *testing.T) {
	declared := map[string]bool{} // package names, and PACKAGE.NAME
	for _, p := range ourPackages(t) {
		for _, f := range p.code() {
			declared[f.ast.Name.Name] = true
			for _, d := range f.ast.Decls {
				for _, name := range declaredNames(d) {
					declared[f.ast.Name.Name+"."+name.Name] = true
				}
			}
		}
	}
	mention := regexp.MustCompile("`(([a-z]+)\\.[A-Z][a-z]\\w*)")
	found := 0
	for _, d := range documents(t) {
		if d.name == "docs/upgrading.md" { // it names what is gone
			continue
		}
		for _, m := range mention.FindAllStringSubmatch(d.text, -1) {
			if !declared[m[2]] || m[2] == "raft" { // the docs mean the libraries of that name
				continue
			}
			if found++; !declared[m[1]] {
				t.Errorf("%s names %s, which does not exist", d.name, m[1])
			}
		}
	}
	if found < 10 {
		t.Errorf("found only %d names", found)
	}
}

// declaredNames returns the names that a declaration adds to its package.
func declaredNames(d ast.Decl) (names []*ast.Ident) {
	switch d := d.(type) {
	case *ast.FuncDecl:
		if d.Recv == nil {
			names = append(names, d.Name)
		}
	case *ast.GenDecl:
		for _, s := range d.Specs {
			switch s := s.(type) {
			case *ast.TypeSpec:
				names = append(names, s.Name)
			case *ast.ValueSpec:
				names = append(names, s.Names...)
			}
		}
	}
	return names
}
