package conventions

import (
	"bufio"
	"fmt"
	"go/token"
	"go/types"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"golang.org/x/tools/go/gcexportdata"
)

// apidiff reports a type that moved behind an alias as changed, and so is everything that mentions it. It then no
// longer compares the type's fields and methods. This file does that instead, and removes those findings.

// An api has the exported types of a module's public packages, by their qualified names.
type api map[string]*types.TypeName

// readAPI reads a file that apidiff -m -w wrote: a line with the module's path, and a bundle of export data.
func readAPI(t *testing.T, file string) api {
	t.Helper()
	f, err := os.Open(file)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	r := bufio.NewReader(f)
	if _, err := r.ReadString('\n'); err != nil {
		t.Fatal(err)
	}
	packages, err := gcexportdata.ReadBundle(r, token.NewFileSet(), map[string]*types.Package{})
	if err != nil {
		t.Fatal(err)
	}
	return apiOf(packages...)
}

func apiOf(packages ...*types.Package) api {
	all := api{}
	for _, p := range packages {
		if slices.Contains(strings.Split(p.Path(), "/"), "internal") {
			continue
		}
		for _, name := range p.Scope().Names() {
			if typ, ok := p.Scope().Lookup(name).(*types.TypeName); ok && typ.Exported() {
				all[p.Path()+"."+name] = typ
			}
		}
	}
	return all
}

// withoutMoves returns the findings of apidiff that remain if each type that moved counts as the same type, and
// adds one for each field or method that such a type lost.
func withoutMoves(output string, released, current api) string {
	var remaining, shortNames []string
	for name, was := range released {
		now, ok := current[name]
		if !ok || definedAs(was) == definedAs(now) {
			continue
		}
		shortNames = append(shortNames, definedAs(was), was.Name(), definedAs(now), was.Name(), name, was.Name())
		kept := members(now.Type())
		for _, m := range members(was.Type()) {
			if !slices.Contains(kept, m) {
				remaining = append(remaining, fmt.Sprintf("- %s: moved, and lost %s", name, m))
			}
		}
	}
	for _, finding := range findings(output) {
		_, change, _ := strings.Cut(finding, ": changed from ")
		from, to, changed := strings.Cut(shorten(change, shortNames), " to ")
		if !changed || from != to {
			remaining = append(remaining, finding)
		}
	}
	slices.Sort(remaining)
	return strings.Join(remaining, "\n")
}

var qualifiedName = regexp.MustCompile(`\w[\w/-]*\.\w+`)

// shorten replaces whole qualified names, given pairs of a name and its replacement.
func shorten(text string, pairs []string) string {
	return qualifiedName.ReplaceAllStringFunc(text, func(name string) string {
		if i := slices.Index(pairs, name); i >= 0 {
			return pairs[i+1]
		}
		return name
	})
}

// definedAs returns the qualified name of a type's definition, which an alias refers to.
func definedAs(name *types.TypeName) string { return types.Unalias(name.Type()).String() }

// members describes what a program can use of a type. It leaves out the packages of other types, which may have
// moved too.
func members(typ types.Type) (all []string) {
	describe := func(t types.Type) string { return types.TypeString(t, func(*types.Package) string { return "" }) }
	describeAll := func(vars *types.Tuple) (list []string) {
		for v := range vars.Variables() {
			list = append(list, describe(v.Type()))
		}
		return list
	}
	if fields, ok := typ.Underlying().(*types.Struct); ok {
		for f := range fields.Fields() {
			if f.Exported() {
				all = append(all, "field "+f.Name()+" "+describe(f.Type()))
			}
		}
	} else {
		all = append(all, "underlying type "+describe(typ.Underlying()))
	}
	if types.Comparable(typ) {
		all = append(all, "comparability")
	}
	for _, receiver := range []types.Type{typ, types.NewPointer(typ)} {
		_, pointer := receiver.(*types.Pointer)
		for m := range types.NewMethodSet(receiver).Methods() {
			if s := m.Obj().(*types.Func).Signature(); m.Obj().Exported() {
				all = append(all, fmt.Sprintf("method %s%v%v (pointer: %v)", m.Obj().Name(), describeAll(s.Params()), describeAll(s.Results()), pointer))
			}
		}
	}
	return all
}

func TestWithoutMoves(t *testing.T) {
	define := func(p *types.Package, fields ...string) *types.Named {
		var vars []*types.Var
		for _, name := range fields {
			vars = append(vars, types.NewField(token.NoPos, p, name, types.Typ[types.Int], false))
		}
		name := types.NewTypeName(token.NoPos, p, "T", nil)
		p.Scope().Insert(name)
		return types.NewNamed(name, types.NewStruct(vars, nil), nil)
	}
	released := types.NewPackage("m/a", "a")
	define(released, "X", "Y")
	const output = "- ./a.T: changed from T to m/a/internal/b.T\n" +
		"- ./c.F: changed from func(*m/a.T) to func(*m/a.T)\n" +
		"- ./c.G: changed from func(m/a.T) to func([]m/a.T)\n" +
		"- ./c.H: removed\n"
	const breaks = "- ./c.G: changed from func(m/a.T) to func([]m/a.T)\n- ./c.H: removed"
	for fields, want := range map[string]string{
		"X Y Z": breaks,
		"X":     breaks + "\n- m/a.T: moved, and lost field Y int",
	} {
		current := types.NewPackage("m/a", "a")
		alias := types.NewTypeName(token.NoPos, current, "T", nil)
		types.NewAlias(alias, define(types.NewPackage("m/a/internal/b", "b"), strings.Fields(fields)...))
		current.Scope().Insert(alias)
		if got := withoutMoves(output, apiOf(released), apiOf(current)); got != want {
			t.Errorf("with the fields %s: got\n%s\nwant\n%s", fields, got, want)
		}
	}
}
