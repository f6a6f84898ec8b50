package affected

import (
	"errors"
	"go/ast"
	"go/build"
	"go/parser"
	"go/token"
	"io"
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// A pkg is a package of the repository. All its paths are relative to the root.
type pkg struct {
	module      string // the directory of its go.mod
	code, tests inputs
	reads       []string // patterns of the files and directories outside the package that its tests name
}

// inputs are what some Go files are compiled with.
type inputs struct {
	imports []string // directories, which may have been deleted
	embeds  []string // patterns
}

// readPackages returns the packages for this platform by their directories. Unlike go list, it covers the nested
// modules without downloading their dependencies.
func readPackages(tree fs.FS) (map[string]*pkg, error) {
	mod, err := fs.ReadFile(tree, "go.mod")
	if err != nil {
		return nil, err
	}
	module := regexp.MustCompile(`(?m)^module\s+(\S+)`).FindSubmatch(mod)
	if module == nil {
		return nil, errors.New("go.mod names no module")
	}
	platform := build.Default
	platform.JoinPath = path.Join
	platform.OpenFile = func(name string) (io.ReadCloser, error) { return tree.Open(name) }
	packages := map[string]*pkg{}
	return packages, fs.WalkDir(tree, ".", func(name string, e fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case e.IsDir() && name != "." && Ignored(name):
			return fs.SkipDir
		case e.IsDir() || !isSource(name):
			return nil
		}
		dir := path.Dir(name)
		if compiled, err := platform.MatchFile(dir, e.Name()); !compiled {
			return err
		}
		if packages[dir] == nil {
			packages[dir] = &pkg{module: moduleOf(tree, dir)}
		}
		return packages[dir].addFile(tree, name, string(module[1]))
	})
}

// Ignored reports whether the go command ignores a path.
func Ignored(name string) bool {
	return slices.ContainsFunc(strings.Split(name, "/"), func(part string) bool {
		return part == "testdata" || strings.HasPrefix(part, ".") || strings.HasPrefix(part, "_")
	})
}

func isSource(name string) bool { return path.Ext(name) == ".go" && !Ignored(name) }

func isTest(name string) bool { return strings.HasSuffix(name, "_test.go") }

func moduleOf(tree fs.FS, dir string) string {
	for ; dir != "."; dir = path.Dir(dir) {
		if _, err := fs.Stat(tree, path.Join(dir, "go.mod")); err == nil {
			break
		}
	}
	return dir
}

func (p *pkg) addFile(tree fs.FS, name, modulePath string) error {
	source, err := fs.ReadFile(tree, name)
	if err != nil {
		return err
	}
	file, err := parser.ParseFile(token.NewFileSet(), name, source, parser.ParseComments|parser.SkipObjectResolution)
	if err != nil {
		return err
	}
	dir := path.Dir(name)
	in := &p.code
	if isTest(name) {
		in = &p.tests
		for _, outside := range outsidePaths(file) {
			p.reads = append(p.reads, path.Join(dir, outside))
		}
	}
	for _, spec := range file.Imports {
		if imported, ok := strings.CutPrefix(literal(spec.Path), modulePath+"/"); ok {
			in.imports = append(in.imports, imported)
		}
	}
	for _, pattern := range embedPatterns(file) {
		in.embeds = append(in.embeds, path.Join(dir, strings.TrimPrefix(strings.Trim(pattern, "\"`"), "all:")))
	}
	return nil
}

func embedPatterns(file *ast.File) (all []string) {
	for _, group := range file.Comments {
		for _, comment := range group.List {
			if patterns, ok := strings.CutPrefix(comment.Text, "//go:embed "); ok {
				all = append(all, strings.Fields(patterns)...)
			}
		}
	}
	return all
}

// outsidePaths returns the strings that begin with "../", including those written as filepath.Join("..", "docs").
func outsidePaths(file *ast.File) (all []string) {
	for node := range ast.Preorder(file) {
		name := literal(node)
		if call, ok := node.(*ast.CallExpr); ok {
			for _, arg := range call.Args {
				if literal(arg) == "" {
					break
				}
				name = path.Join(name, literal(arg))
			}
			if name == ".." { // elsewhere than in a call such as filepath.Abs, it is rarely a path that is read
				name += "/"
			}
		}
		if strings.HasPrefix(name, "../") {
			all = append(all, name)
		}
	}
	return all
}

// literal returns the value of a string literal, or "" for any other node.
func literal(node ast.Node) (value string) {
	if l, ok := node.(*ast.BasicLit); ok && l.Kind == token.STRING {
		value, _ = strconv.Unquote(l.Value) // the parser accepts only valid literals
	}
	return value
}
