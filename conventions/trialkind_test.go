package conventions

import (
	"go/ast"
	"go/types"
	"slices"
	"testing"
)

func TestNoKindGuesses(t *testing.T) { reportViolations(t, kindGuesses(ourPackages(t))) }

// kindGuesses allows only package trialkind to infer the kind of a trial from the fields of results.Facts.
// A function may compare Elsewhere with nil if it also reads a field of it.
func kindGuesses(ps []*pkg) []string {
	return inspect(ps, func(p *pkg, f *file, n ast.Node) string {
		b, ok := n.(*ast.BinaryExpr)
		if !ok || f.test || f.name == "results/trialkind.go" {
			return ""
		}
		field, other := fieldName(b.X), types.ExprString(b.Y)
		switch {
		case field == "MinOutage" && other == "0",
			field == "Host" && other == "results.Endpoints",
			field == "Elsewhere" && other == "nil" && !readsFieldOf(field, f.declarationOf(b)):
			return field + " is used to guess the kind of a trial: ask trialkind.Of the question that you mean"
		}
		return ""
	})
}

// fieldName returns the last name of an expression such as t.Facts.Host, and "" for any other node.
func fieldName(n ast.Node) string {
	if s, ok := n.(*ast.SelectorExpr); ok {
		return s.Sel.Name
	}
	return ""
}

// declarationOf returns the top-level declaration that contains n.
func (f *file) declarationOf(n ast.Node) ast.Decl {
	return f.ast.Decls[slices.IndexFunc(f.ast.Decls, func(d ast.Decl) bool { return n.End() <= d.End() })]
}

// readsFieldOf reports whether the declaration has an expression x.name.y.
func readsFieldOf(name string, d ast.Decl) bool {
	for n := range ast.Preorder(d) {
		if s, ok := n.(*ast.SelectorExpr); ok && fieldName(s.X) == name {
			return true
		}
	}
	return false
}
