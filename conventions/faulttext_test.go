package conventions

import (
	"go/ast"
	"go/token"
	"go/types"
	"regexp"
	"slices"
	"strconv"
	"testing"
)

func TestOnlyFaultexprReadsFaults(t *testing.T) {
	reportViolations(t, faultTextReaders(ourPackages(t)))
}

// mayReadFaults are the packages that take the text of a fault apart.
var mayReadFaults = []string{
	"results/measure/faultexpr", // it is the parser
	"internal/redact",           // it hides secrets within quotes, also in text that is not yet a valid fault
}

var (
	// searching matches the functions of strings and the methods of a regular expression that look into a text.
	searching = regexp.MustCompile(`^strings\.(Contains|Count|Cut|Fields|Has|Index|LastIndex|Replace|Split|Trim(Prefix|Suffix|Left|Right)?$)|` +
		`\.(MatchString|Find\w*String\w*|ReplaceAll\w*String\w*)$`)
	// faultSyntax matches a literal that only a reader of faults would search for, such as "kill(" or " + ".
	faultSyntax = regexp.MustCompile(`^[a-z-]+\($| \+ |^\((leader|follower)`)
)

// faultTextReaders rejects code that searches, splits or slices the text of a fault. It knows that text by the name
// of its field or variable, or by what is searched for.
func faultTextReaders(ps []*pkg) []string {
	const advice = " reads the text of a fault: ask faultrecord.Parts what it did, or faultexpr what it says"
	return inspect(ps, func(p *pkg, f *file, n ast.Node) string {
		if f.test || slices.Contains(mayReadFaults, p.dir) {
			return ""
		}
		switch n := n.(type) {
		case *ast.SliceExpr:
			if isFaultText(n.X) {
				return "slicing" + advice
			}
		case *ast.CallExpr:
			name := types.ExprString(n.Fun)
			searches := searching.MatchString(name) && (slices.ContainsFunc(n.Args, isFaultText) || slices.ContainsFunc(n.Args, isFaultSyntax))
			parsesRecord := name == "chaos.Parse" && slices.ContainsFunc(n.Args, isFaultText)
			if searches || parsesRecord {
				return name + advice
			}
		}
		return ""
	})
}

// isFaultText reports whether an expression is a fault's text, or is computed from it.
func isFaultText(e ast.Expr) bool {
	switch e := e.(type) {
	case *ast.Ident:
		return e.Name == "fault" || e.Name == "picked"
	case *ast.SelectorExpr:
		return slices.Contains([]string{"Fault", "Picked", "Spec"}, e.Sel.Name)
	case *ast.BinaryExpr:
		return isFaultText(e.X) || isFaultText(e.Y)
	case *ast.CallExpr:
		if method, ok := e.Fun.(*ast.SelectorExpr); ok && method.Sel.Name == "String" {
			return isFaultText(method.X)
		}
		return slices.ContainsFunc(e.Args, isFaultText)
	}
	return false
}

func isFaultSyntax(e ast.Expr) bool {
	for n := range ast.Preorder(e) {
		if literal, ok := n.(*ast.BasicLit); ok && literal.Kind == token.STRING {
			if text, err := strconv.Unquote(literal.Value); err == nil && faultSyntax.MatchString(text) {
				return true
			}
		}
	}
	return false
}
