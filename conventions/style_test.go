package conventions

import (
	"fmt"
	"go/ast"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// maxLines is the limit on a file's length. Aim for 100 to 200 lines with a single purpose.
const maxLines = 400

// longFiles lists the files that may exceed maxLines, each with a reason.
var longFiles = map[string]string{}

func TestFileLength(t *testing.T) { reportViolations(t, fileLength(ourPackages(t))) }

func fileLength(ps []*pkg) []string {
	var out []string
	for _, p := range ps {
		for _, f := range p.files {
			if f.lines > maxLines && longFiles[f.name] == "" {
				out = append(out, fmt.Sprintf("%s: %d lines: the bound is %d", f.name, f.lines, maxLines))
			}
		}
	}
	return out
}

func TestPackageNames(t *testing.T) { reportViolations(t, packageNames(ourPackages(t))) }

// packageNames rejects package names that do not describe their contents.
func packageNames(ps []*pkg) []string {
	empty := []string{"util", "utils", "common", "helper", "helpers", "manager", "misc", "shared", "base", "lib", "types", "core"}
	var out []string
	for _, p := range ps {
		if name := p.files[0].ast.Name.Name; slices.Contains(empty, strings.TrimSuffix(name, "_test")) {
			out = append(out, fmt.Sprintf("%s: the name %s says nothing of what is in the package", p.dir, name))
		}
	}
	return out
}

func TestNoInit(t *testing.T) { reportViolations(t, noInit(ourPackages(t))) }

// noInit rejects init functions. Components are registered explicitly in main and in tables, not as a
// side effect of imports.
func noInit(ps []*pkg) []string {
	return inspect(ps, func(p *pkg, f *file, n ast.Node) string {
		if d, ok := n.(*ast.FuncDecl); ok && d.Recv == nil && d.Name.Name == "init" {
			return "an init function: let the caller call it"
		}
		return ""
	})
}

func TestNoOutputInLibraries(t *testing.T) { reportViolations(t, noOutputInLibraries(ourPackages(t))) }

// noOutputInLibraries allows only commands to print, read flags and exit. A library returns errors, and
// takes a writer, a logger or a configuration.
func noOutputInLibraries(ps []*pkg) []string {
	forbidden := []string{"fmt.Print", "fmt.Printf", "fmt.Println", "os.Exit", "os.Stdout", "os.Stderr", "os.Args",
		"log.Print", "log.Printf", "log.Println", "log.Fatal", "log.Fatalf", "slog.Default", "slog.Info", "slog.Warn", "slog.Error"}
	return inspect(ps, func(p *pkg, f *file, n ast.Node) string {
		if p.main() || f.test || strings.HasPrefix(p.dir+"/", "cmd/") { // cmd and the packages below it implement the commands, so they may print
			return ""
		}
		if p.dir == "bench/internal/gotest" { // package testing can neither print unit metadata or a crash, nor tell if -artifacts is set
			return ""
		}
		if p.dir == "adapters/adaptertest" && selector(n) == "fmt.Printf" { // package testing hides the warnings of a passing test
			return ""
		}
		if spec, ok := n.(*ast.ImportSpec); ok && spec.Path.Value == `"flag"` && !covers("testbed/...", p.dir) {
			return "a library reads no flags"
		}
		if name := selector(n); slices.Contains(forbidden, name) {
			return "a library does not use " + name
		}
		return ""
	})
}

// selector returns a selector expression such as fmt.Print as text, and "" for any other node.
func selector(n ast.Node) string {
	s, ok := n.(*ast.SelectorExpr)
	if !ok {
		return ""
	}
	x, ok := s.X.(*ast.Ident)
	if !ok {
		return ""
	}
	return x.Name + "." + s.Sel.Name
}

// inspect calls look for every node of every file.
func inspect(ps []*pkg, look func(*pkg, *file, ast.Node) string) []string {
	var out []string
	for _, p := range ps {
		for _, f := range p.files {
			ast.Inspect(f.ast, func(n ast.Node) bool {
				if n == nil {
					return true
				}
				if c := look(p, f, n); c != "" {
					out = append(out, fmt.Sprintf("%s: %s", f.at(n), c))
				}
				return true
			})
		}
	}
	return out
}

func TestNoDeferredWorkComments(t *testing.T) { reportViolations(t, todoComments(ourPackages(t))) }

// todoComments rejects comments that defer work.
func todoComments(ps []*pkg) []string {
	marks := regexp.MustCompile(`\b(TO` + `DO|FIX` + `ME|XX` + `X|HA` + `CK)\b`)
	var out []string
	for _, p := range ps {
		for _, f := range p.files {
			for _, g := range f.ast.Comments {
				for _, c := range g.List {
					if m := marks.FindString(c.Text); m != "" {
						out = append(out, fmt.Sprintf("%s: a comment says %s", f.at(c), m))
					}
				}
			}
		}
	}
	return out
}

// noLeakTest lists the packages that start goroutines but need no leak check, each with a reason.
var noLeakTest = map[string]string{
	"adapters/adaptertest":               "it runs in the tests of the systems, which look",
	"testbed/support/sentineltest":       "it runs in the tests of the Redis clients, which check",
	"analysis/plot":                      "WriteAll alone does, and returns when they have ended; charts take minutes with the race detector",
	"analysis/report":                    "Write alone does, and returns when the page is made; its tests draw charts, which take minutes with the race detector",
	"adapters/server/internal/jsonlines": "Serve alone does, and runs in the tests of drivers and Maelstrom nodes, which check",
	"docs/example/driver":                "its goroutines end with the process",
	"testbed/cpucosts":                   "its goroutines end with the process",
	"testbed/support/hosttest":           "it runs in the tests of hosts, which look",
	"adapters/host/internal/namespace":   "its goroutines are those of an init, and end with the process",
}

func TestGoroutinesGuarded(t *testing.T) { reportViolations(t, goroutinesGuarded(ourPackages(t))) }

// goroutinesGuarded requires goleak in the tests of every package that starts a goroutine.
func goroutinesGuarded(ps []*pkg) []string {
	var out []string
	for _, p := range ps {
		where := ""
		for _, f := range p.code() {
			ast.Inspect(f.ast, func(n ast.Node) bool {
				if where == "" && n != nil && starts(n) {
					where = f.at(n)
				}
				return true
			})
		}
		if where != "" && noLeakTest[p.dir] == "" && !guarded(p) {
			out = append(out, fmt.Sprintf("%s: starts a goroutine, and no test of its package uses goleak.VerifyTestMain", where))
		}
	}
	return out
}

// starts reports whether n starts a goroutine, with a go statement or a method named Go.
func starts(n ast.Node) bool {
	switch n := n.(type) {
	case *ast.GoStmt:
		return true
	case *ast.CallExpr:
		s, ok := n.Fun.(*ast.SelectorExpr)
		return ok && s.Sel.Name == "Go"
	}
	return false
}

func guarded(p *pkg) bool {
	found := false
	for _, f := range p.tests() {
		ast.Inspect(f.ast, func(n ast.Node) bool {
			found = found || n != nil && selector(n) == "goleak.VerifyTestMain"
			return true
		})
	}
	return found
}
