package conventions

import (
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"strings"
	"testing"

	load "golang.org/x/tools/go/packages"

	"nines/internal/testenv"
)

// TestOtherPlatformsTypeCheck type-checks nines for macOS and Windows, where this test cannot run it.
func TestOtherPlatformsTypeCheck(t *testing.T) {
	testenv.Integration(t)
	t.Parallel()
	ours, err := filepath.Abs(root)
	if err != nil {
		t.Fatal(err)
	}
	for _, system := range []string{"darwin", "windows"} {
		cfg := load.Config{
			Mode: load.NeedName | load.NeedImports | load.NeedDeps | load.NeedTypes | load.NeedSyntax | load.NeedTypesInfo,
			Dir:  root,
			Env:  append(os.Environ(), "GOOS="+system, "CGO_ENABLED=0"),
			ParseFile: func(set *token.FileSet, name string, text []byte) (*ast.File, error) {
				return outline(set, name, text, ours)
			},
		}
		list, err := load.Load(&cfg, "./cmd/nines")
		if err != nil {
			t.Fatal(err)
		}
		seen := 0
		load.Visit(list, nil, func(p *load.Package) {
			if p.PkgPath != module && !strings.HasPrefix(p.PkgPath, module+"/") {
				return // dependencies have type errors, because outline removed their function bodies
			}
			seen++
			for _, e := range p.Errors {
				t.Errorf("%s: %v", system, e)
			}
		})
		if seen < 50 {
			t.Errorf("%s: only %d packages were looked at", system, seen)
		}
	}
}

// outline parses a file, and drops function bodies outside this module to save time.
func outline(set *token.FileSet, name string, text []byte, ours string) (*ast.File, error) {
	f, err := parser.ParseFile(set, name, text, parser.SkipObjectResolution)
	if err != nil || strings.HasPrefix(name, ours+string(filepath.Separator)) {
		return f, err
	}
	for _, d := range f.Decls {
		if fn, ok := d.(*ast.FuncDecl); ok && fn.Name.Name != "init" {
			fn.Body = nil
		}
	}
	return f, nil
}
