package conventions

import (
	"go/ast"
	"testing"
	"testing/fstest"
)

// propertyPackage seeds the property tests.
const propertyPackage = "testbed/support/property"

func TestPropertyTestsAreSeeded(t *testing.T) { reportViolations(t, unseededChecks(ourPackages(t))) }

// unseededChecks rejects direct uses of rapid.Check and rapid.MakeCheck, which try other cases in every run.
func unseededChecks(ps []*pkg) []string {
	return inspect(ps, func(p *pkg, _ *file, n ast.Node) string {
		if spec, ok := n.(*ast.ImportSpec); ok && spec.Path.Value == `"pgregory.net/rapid"` && spec.Name != nil {
			return "renames package rapid, which hides its calls from this rule"
		}
		if name := selector(n); (name == "rapid.Check" || name == "rapid.MakeCheck") && p.dir != propertyPackage {
			return name + " draws a random seed: use Check of " + propertyPackage
		}
		return ""
	})
}

func TestUnseededChecksAreDetected(t *testing.T) {
	for _, c := range []struct{ dir, src, want string }{
		{"a", "func f() { property.Check(t, func(*rapid.T) {}) }", ""},
		{"a", "func f() { rapid.Check(t, p) }", "rapid.Check draws a random seed"},
		{"a", "var f = rapid.MakeCheck(p)", "rapid.MakeCheck draws a random seed"},
		{"a", `import r "pgregory.net/rapid"`, "renames"},
		{propertyPackage, "func f() { rapid.Check(t, p) }", ""},
	} {
		ps, err := parse(fstest.MapFS{c.dir + "/a_test.go": {Data: []byte("package a\n\n" + c.src)}})
		if err != nil {
			t.Fatal(err)
		}
		wantComplaint(t, c.dir+": "+c.src, unseededChecks(ps), c.want)
	}
}
