package conventions

import (
	"go/ast"
	"go/types"
	"slices"
	"strings"
	"testing"
)

func TestNoUnnamedAssertions(t *testing.T) { reportViolations(t, unnamedAssertions(ourPackages(t))) }

// unnamedAssertions rejects assertions to unnamed interfaces, because nothing tells the author of a wrapper about them.
func unnamedAssertions(ps []*pkg) []string {
	return inspect(ps, func(_ *pkg, f *file, n ast.Node) string {
		for _, asserted := range assertedTypes(n) {
			if _, unnamed := asserted.(*ast.InterfaceType); unnamed && !f.test {
				return "an assertion to an unnamed interface: use server.FuncsOf for a client, and otherwise declare the interface"
			}
		}
		return ""
	})
}

// assertedTypes returns the type of an assertion, or the types or values of a case.
func assertedTypes(n ast.Node) []ast.Expr {
	switch n := n.(type) {
	case *ast.TypeAssertExpr:
		if n.Type != nil {
			return []ast.Expr{n.Type}
		}
	case *ast.CaseClause:
		return n.List
	}
	return nil
}

// optionalFile declares the optional functions of clients.
const optionalFile = "adapters/server/clientfuncs.go"

func TestOptionalFuncs(t *testing.T) { reportViolations(t, optionalFuncs(ourPackages(t))) }

// optionalFuncs checks what the compiler cannot: that server.FuncsOf finds the methods that are meant for it, and that no
// assertion looks for them instead. Clusters have methods of the same names, but those take no type of package host.
func optionalFuncs(ps []*pkg) []string {
	want := optionalSignatures(ps)
	ofClient := func(name string, fn *ast.FuncType) bool {
		return want[name] != "" && strings.Contains(typeList(fn.Params), "host.")
	}
	offered := make(map[string]bool)
	bypasses := make(map[string]bool) // the interfaces that have such a method, as package.Name
	out := inspect(ps, func(p *pkg, f *file, n ast.Node) string {
		switch n := n.(type) {
		case *ast.TypeSpec:
			if in, ok := n.Type.(*ast.InterfaceType); ok {
				bypasses[f.ast.Name.Name+"."+n.Name.Name] = slices.ContainsFunc(in.Methods.List, func(m *ast.Field) bool {
					fn, ok := m.Type.(*ast.FuncType)
					return ok && ofClient(m.Names[0].Name, fn)
				})
			}
		case *ast.FuncDecl:
			switch name := n.Name.Name; {
			case n.Recv == nil, covers("adapters/host/...", p.dir): // a host is no client
			case signatureOf(n.Type) == want[name]:
				offered[name] = offered[name] || !f.test
			case ofClient(name, n.Type):
				return "server.FuncsOf ignores this method, because its signature is not " + want[name]
			}
		}
		return ""
	})
	for name := range want {
		if !offered[name] {
			out = append(out, optionalFile+": no client has the method "+name+want[name])
		}
	}
	return append(out, inspect(ps, func(_ *pkg, f *file, n ast.Node) string {
		for _, asserted := range assertedTypes(n) {
			if name := types.ExprString(asserted); !f.test && (bypasses[name] || bypasses[f.ast.Name.Name+"."+name]) {
				return "an assertion to " + name + " misses the functions that a wrapper passes on: use server.FuncsOf"
			}
		}
		return ""
	})...)
}

// optionalSignatures returns the signature of each field of server.ClientFuncs.
func optionalSignatures(ps []*pkg) map[string]string {
	all := make(map[string]string)
	inspect(ps, func(_ *pkg, f *file, n ast.Node) string {
		if funcs, ok := n.(*ast.StructType); ok && f.name == optionalFile {
			for _, field := range funcs.Fields.List {
				all[field.Names[0].Name] = signatureOf(field.Type.(*ast.FuncType))
			}
		}
		return ""
	})
	return all
}

// signatureOf returns the parameters and results of a function, without their names.
func signatureOf(fn *ast.FuncType) string { return typeList(fn.Params) + " " + typeList(fn.Results) }

func typeList(fields *ast.FieldList) string {
	if fields == nil {
		return "()"
	}
	var all []string
	for _, field := range fields.List {
		text := strings.TrimPrefix(types.ExprString(field.Type), "server.") // as package server writes it
		if fn, ok := field.Type.(*ast.FuncType); ok {
			text = "func" + signatureOf(fn)
		}
		all = append(all, slices.Repeat([]string{text}, max(1, len(field.Names)))...)
	}
	return "(" + strings.Join(all, ", ") + ")"
}
