package conventions

import (
	"fmt"
	"go/ast"
	"go/types"
	"maps"
	"path"
	"slices"
	"strings"
	"testing"
)

func TestDocumentedTypesHaveNames(t *testing.T) {
	var ps []*pkg
	for _, dir := range corePackages(t) {
		ps = append(ps, packageAt(t, dir))
	}
	reportViolations(t, unnameableTypes(ps))
}

// unnameableTypes requires that a user can write the name of each type in the exported fields and signatures of some
// packages. The type must be exported, and be outside the internal directories or have an alias in one of the packages.
func unnameableTypes(ps []*pkg) (out []string) {
	aliased, hidden := map[string]bool{}, map[string]string{} // the first use of each hidden type
	for _, p := range ps {
		for _, f := range p.code() {
			var visit func(ast.Node) bool
			visit = func(n ast.Node) bool {
				switch n := n.(type) {
				case *ast.FuncDecl:
					if n.Name.IsExported() && exportedReceiver(n) {
						ast.Inspect(n.Type, visit)
					}
				case *ast.TypeSpec:
					if n.Name.IsExported() && n.Assign.IsValid() {
						aliased[p.hiddenName(f, n.Type)] = true
					} else if n.Name.IsExported() {
						ast.Inspect(n.Type, visit)
					}
				case *ast.StructType:
					visitExported(n.Fields, visit)
				case *ast.InterfaceType:
					visitExported(n.Methods, visit)
				case *ast.Field: // a parameter or a result
					ast.Inspect(n.Type, visit)
				case *ast.ArrayType:
					ast.Inspect(n.Elt, visit)
				case *ast.Ident, *ast.SelectorExpr:
					if name := p.hiddenName(f, n); name != "" && hidden[name] == "" {
						hidden[name] = f.at(n)
					}
				case *ast.ValueSpec, *ast.ImportSpec:
				default:
					return true
				}
				return false
			}
			for _, d := range f.ast.Decls {
				ast.Inspect(d, visit)
			}
		}
	}
	for _, name := range slices.Sorted(maps.Keys(hidden)) {
		if !aliased[name] {
			out = append(out, fmt.Sprintf("%s: a user cannot name %s: export it, or give it an alias", hidden[name], name))
		}
	}
	return out
}

// visitExported visits the types of the exported fields or methods.
func visitExported(list *ast.FieldList, visit func(ast.Node) bool) {
	for _, field := range list.List {
		embedded := types.ExprString(field.Type)
		embedded = embedded[strings.LastIndexAny(embedded, ".*")+1:]
		if slices.ContainsFunc(field.Names, (*ast.Ident).IsExported) || field.Names == nil && ast.IsExported(embedded) {
			ast.Inspect(field.Type, visit)
		}
	}
}

// hiddenName returns the full name of a type that is unexported or internal, and "" for any other node.
func (p *pkg) hiddenName(f *file, n ast.Node) string {
	switch n := n.(type) {
	case *ast.Ident:
		if !n.IsExported() && types.Universe.Lookup(n.Name) == nil {
			return p.dir + "." + n.Name
		}
	case *ast.SelectorExpr:
		for i, imported := range f.imports() {
			name := path.Base(imported)
			if renamed := f.ast.Imports[i].Name; renamed != nil {
				name = renamed.Name
			}
			if name == types.ExprString(n.X) && isInternal(imported) {
				return imported + "." + n.Sel.Name
			}
		}
	}
	return ""
}
