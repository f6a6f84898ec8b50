package conventions

import (
	"strings"
	"testing"
	"testing/fstest"
)

// TestRulesDetectViolations runs each rule on code that follows it and on code that breaks it, to show
// that the rule can fail.
func TestRulesDetectViolations(t *testing.T) {
	const withMeter = "package a\n\ntype ClientFuncs struct{ Meter func(at host.Place) int }\nfunc (c) Meter(host.Place) (n int) {}\n"
	for _, c := range []struct {
		name string
		rule func([]*pkg) []string
		file string
		src  string
		want string // a substring of the only violation; empty if there is none
	}{
		{"documented package", packageDocs, "a/a.go", "// Package a is a.\npackage a", ""},
		{"undocumented package", packageDocs, "a/a.go", "package a", "no doc comment"},
		{"doc of another package", packageDocs, "a/a.go", "// Package b is a.\npackage a", "does not begin"},

		{"documented function", exportedDocs, "a/a.go", "package a\n\n// F is.\nfunc F() {}", ""},
		{"undocumented function", exportedDocs, "a/a.go", "package a\n\nfunc F() {}", "F is exported"},
		{"undocumented type in a group", exportedDocs, "a/a.go", "package a\n\n// Some.\ntype (\n\tT int\n)", "T is exported"},
		{"undocumented method", exportedDocs, "a/a.go", "package a\n\n// T is.\ntype T int\n\nfunc (*T) M() {}", "M is exported"},
		{"method of a hidden type", exportedDocs, "a/a.go", "package a\n\ntype t int\n\nfunc (*t) M() {}", ""},
		{"constants of a group", exportedDocs, "a/a.go", "package a\n\n// Both.\nconst (\n\tA = 1\n\tB = 2\n)", ""},
		{"undocumented constant", exportedDocs, "a/a.go", "package a\n\nconst A = 1", "A is exported"},
		{"program", exportedDocs, "a/a.go", "package main\n\nfunc F() {}", ""},

		{"long file", fileLength, "a/a.go", "package a" + strings.Repeat("\n", maxLines+1), "401 lines"},
		{"empty name", packageNames, "a/a.go", "package util", "says nothing"},
		{"init", noInit, "a/a.go", "package a\n\nfunc init() {}", "a/a.go:3: an init function"},
		{"method init", noInit, "a/a.go", "package a\n\ntype t int\n\nfunc (t) init() {}", ""},
		{"library that prints", noOutputInLibraries, "a/a.go", "package a\n\nfunc f() { fmt.Println() }", "fmt.Println"},
		{"library with flags", noOutputInLibraries, "a/a.go", `package a; import "flag"`, "flags"},
		{"program that prints", noOutputInLibraries, "a/a.go", "package main\n\nfunc f() { fmt.Println() }", ""},
		{"work put off", todoComments, "a/a.go", "package a\n\n// TO" + "DO: this", "a comment says"},
		{"goroutine", goroutinesGuarded, "a/a.go", "package a\n\nfunc f() { go f() }", "a/a.go:3: starts a goroutine"},
		{"goroutine of a group", goroutinesGuarded, "a/a.go", "package a\n\nfunc f() { wg.Go(f) }", "starts a goroutine"},
		{"goroutine of a test", goroutinesGuarded, "a/a_test.go", "package a\n\nfunc f() { go f() }", ""},

		{"named interface", unnamedAssertions, "a/a.go", "package a\n\nvar c = x.(io.Closer)", ""},
		{"unnamed interface", unnamedAssertions, "a/a.go", "package a\n\nvar c = x.(interface{ F() })", "a/a.go:3: an assertion"},
		{"unnamed case", unnamedAssertions, "a/a.go", "package a\n\nfunc f() { switch x.(type) { case interface{ F() }: } }", "an assertion"},
		{"optional method", optionalFuncs, optionalFile, withMeter, ""},
		{"optional method that differs", optionalFuncs, optionalFile, withMeter + "func (d) Meter(host.Place) {}", "signature"},
		{"optional function without a method", optionalFuncs, optionalFile, "package a\n\ntype ClientFuncs struct{ F func() }", "no client"},
		{"asserted optional method", optionalFuncs, optionalFile, withMeter + "type m interface{ Meter(host.Place) int }\nvar v = x.(m)", "server.FuncsOf"},

		{"search in a fault", faultTextReaders, "a/a.go", "package a\n\nvar b = strings.Contains(e.Fault, k)", "a/a.go:3: strings.Contains"},
		{"pattern for a fault", faultTextReaders, "a/a.go", "package a\n\nvar m = re.FindString(cmp.Or(f.Picked, x))", "re.FindString"},
		{"search in a printed fault", faultTextReaders, "a/a.go", "package a\n\nvar s = strings.Fields(step.Fault.String())", "strings.Fields"},
		{"search for a call", faultTextReaders, "a/a.go", "package a\n\nvar b = strings.HasPrefix(s, `kill(`)", "strings.HasPrefix"},
		{"split at a plus", faultTextReaders, "a/a.go", "package a\n\nvar p = strings.Split(s, ` + `)", "strings.Split"},
		{"second parse of a record", faultTextReaders, "a/a.go", "package a\n\nvar f, _ = chaos.Parse(v.Fault)", "chaos.Parse"},
		{"slice of a fault", faultTextReaders, "a/a.go", "package a\n\nvar kind = v.Fault[:4]", "slicing"},
		{"list of faults", faultTextReaders, "a/a.go", "package a\n\nvar s = strings.Join(faults, ` + `)", ""},
		{"the reader of faults", faultTextReaders, "results/measure/faultexpr/a.go", "package a\n\nvar p = strings.Split(fault, ` + `)", ""},

		{"unexported type in a field", unnameableTypes, "a/a.go", "package a\n\ntype T struct{ F []*t }", "a/a.go:3: a user cannot name a.t"},
		{"unexported field", unnameableTypes, "a/a.go", "package a\n\ntype T struct{ f t }", ""},
		{"internal result", unnameableTypes, "a/a.go", "package a\n\nimport \"nines/internal/b\"\n\nfunc F() b.T", "nines/internal/b.T"},
		{"internal type with an alias", unnameableTypes, "a/a.go", "package a\n\nimport \"nines/internal/b\"\n\nfunc F() b.T\n\ntype T = b.T", ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			ps, err := parse(fstest.MapFS{c.file: {Data: []byte(c.src)}})
			if err != nil {
				t.Fatal(err)
			}
			got := c.rule(ps)
			switch {
			case c.want == "" && len(got) > 0:
				t.Errorf("complains: %q", got)
			case c.want != "" && (len(got) != 1 || !strings.Contains(got[0], c.want)):
				t.Errorf("got %q, want one complaint with %q", got, c.want)
			}
		})
	}
}

// TestOtherModules checks that nested modules are exempt from the rules.
func TestOtherModules(t *testing.T) {
	ps, err := parse(fstest.MapFS{
		"go.mod": {}, "a/a.go": {Data: []byte("package a")},
		"b/go.mod": {}, "b/b.go": {Data: []byte("package b")}, "b/c/c.go": {Data: []byte("package c")},
	})
	if err != nil || len(ps) != 1 || ps[0].dir != "a" {
		t.Errorf("found %d packages, %v, want a alone", len(ps), err)
	}
}
