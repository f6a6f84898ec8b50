package affected

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"nines/internal/test/testenv"
)

func TestPlan(t *testing.T) {
	tree := fstest.MapFS{}
	for name, text := range map[string]string{
		"go.mod":                "module m\n",
		"conventions/a_test.go": `package a`,
		"low/a.go":              "package a\n//go:embed *.html builtin\nvar s string",
		"low/testdata/a.go":     "not Go",
		"mid/a.go":              `package a; import "m/low"`,
		"mid/a_test.go":         `package a_test; import "m/helper"; var s = filepath.Join("..", "docs", name)`,
		"top/a.go":              `package a; import ("m/mid"; "m/deleted")`,
		"top/a_test.go":         `package a; var s = "../low/testdata/*.zip"`,
		"helper/a.go":           `package a`,
		"other/a_plan9.go":      `package a; import "m/low"`,
		"cmd/a_test.go":         `package a; var root, _ = filepath.Abs("..")`,
		"nested/go.mod":         "module m/nested\n",
		"nested/sub/a.go":       `package a; import "m/low"`,
	} {
		tree[name] = &fstest.MapFile{Data: []byte(text)}
	}
	packages, err := readPackages(tree)
	if err != nil {
		t.Fatal(err)
	}
	type selection struct{ lint, test, module string }
	importers := selection{"low mid top", "cmd conventions low mid top", "nested"}
	const all = "cmd conventions helper low mid top"
	for file, want := range map[string]selection{
		"low/a.go":             importers,
		"low/deleted.go":       importers,
		"low/page.html":        importers,
		"low/builtin/a/b.yaml": importers,
		"low/a_test.go":        {"low", "conventions low", ""},
		"low/testdata/a.go":    {"", "conventions low", ""},
		"low/testdata/go.mod":  {"", "conventions low", ""},
		"low/testdata/a.zip":   {"", "conventions low top", ""},
		"helper/a.go":          {"helper mid", "cmd conventions helper mid", ""},
		"deleted/a.go":         {"top", "cmd conventions top", ""},
		"docs/a.md":            {"", "cmd conventions mid", ""},
		"go.sum":               {all, all, "nested"},
		"nested/go.mod":        {"", "cmd conventions", "nested"},
		"nested/sub/a_test.go": {"", "conventions", "nested"},
	} {
		s := plan(packages, []string{file})
		dirs := func(list []string) string { return strings.ReplaceAll(strings.Join(list, " "), "./", "") }
		if got := (selection{dirs(s.Lint), dirs(s.Test), dirs(s.Modules)}); got != want {
			t.Errorf("%s: got %q, want %q", file, got, want)
		}
	}
}

func TestChanges(t *testing.T) {
	testenv.Program(t, "git")
	t.Setenv("GIT_CONFIG_GLOBAL", os.DevNull)
	r := repository(t.TempDir())
	git := func(args ...string) {
		t.Helper()
		if _, err := r.git(append([]string{"-c", "user.name=a", "-c", "user.email=a@example.org"}, args...)...); err != nil {
			t.Fatal(err)
		}
	}
	write := func(name, text string) {
		t.Helper()
		if err := os.WriteFile(filepath.Join(string(r), name), []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	commit := func(name string) {
		t.Helper()
		write(name, name)
		git("add", name)
		git("commit", "-m", name)
	}
	expect := func(base string, want ...string) {
		t.Helper()
		got, since, err := r.changes(base)
		if err != nil || !slices.Equal(got, want) {
			t.Errorf("since %s: got %q, %v, want %q", since, got, err, want)
		}
	}
	git("init", "-b", "main")
	commit("a")
	expect("")
	commit("b")
	commit("c")
	expect("", "c")
	expect("HEAD~2", "b", "c")

	git("branch", "topic")
	commit("only on main")
	git("checkout", "topic")
	commit("d")
	write("a", "edited")
	git("mv", "b", "moved")
	git("rm", "c")
	write("untracked é", "")
	expect("", "a", "b", "c", "d", "moved", "untracked é")
	if _, _, err := r.changes("missing"); err == nil {
		t.Error("an unknown base was accepted")
	}

	clone := t.TempDir()
	git("clone", "-b", "main", ".", clone)
	r = repository(clone)
	commit("e")
	commit("f")
	expect("", "e", "f")
}
