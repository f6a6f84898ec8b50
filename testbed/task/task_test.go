package main

import (
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"go.uber.org/goleak"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

const root = "../.."

// A check that make test-all lacks would run nowhere.
func TestTestAllHasEveryCheck(t *testing.T) {
	all := suites()["test-all"]
	if left := all.leftOut(); left != nil {
		t.Errorf("make test-all leaves out %q", left)
	}
	fields := reflect.ValueOf(all)
	for i := range fields.NumField() {
		name := fields.Type().Field(i).Name
		want := name != "accuracy"
		if got := fields.Field(i).Bool(); got != want {
			t.Errorf("%s is %v, want %v", name, got, want)
		}
	}
}

func TestCIListsWhatItLeavesOut(t *testing.T) {
	got := strings.Join(suites()["ci"].leftOut(), "\n")
	if !regexp.MustCompile(`^the race detector on the other.*\nmany and new seeds.*\nevery benchmark.*\n.*nested modules.*$`).MatchString(got) {
		t.Errorf("make ci leaves out:\n%s", got)
	}
}

func TestMakefileHasEverySuite(t *testing.T) {
	text, err := os.ReadFile(filepath.Join(root, "Makefile"))
	if err != nil {
		t.Fatal(err)
	}
	for target := range suites() {
		if !regexp.MustCompile(`(?m)^` + target + `: .*## `).Match(text) {
			t.Errorf("make help does not list %s", target)
		}
	}
}

func TestEveryNestedModuleIsChecked(t *testing.T) {
	files, err := filepath.Glob(filepath.Join(root, "*", "*", "go.mod"))
	if err != nil || len(files) == 0 {
		t.Fatalf("found %q, %v", files, err)
	}
	for _, file := range files {
		if dir := strings.TrimPrefix(filepath.ToSlash(filepath.Dir(file)), root+"/"); !slices.Contains(nestedModules(), dir) {
			t.Errorf("no target checks the module %s", dir)
		}
	}
}

func TestPackagesByTheirTests(t *testing.T) {
	const leaks = "package a\nfunc TestMain(m *testing.M) { goleak.VerifyTestMain(m) }\n"
	tree := fstest.MapFS{}
	for name, text := range map[string]string{
		"go.mod":                           "",
		"a/one_test.go":                    leaks + "func FuzzOne(f *testing.F) {}\nfunc FuzzTwo(f *testing.F) {}\n",
		"a/two_test.go":                    "package a\nfunc FuzzThree(f *testing.F) {}\n",
		"a/testdata/a_test.go":             leaks,
		"b/b.go":                           leaks,
		"b/b_test.go":                      "package b\n// func FuzzInComment(f *testing.F) {}\n",
		"nested/go.mod":                    "",
		"nested/a_test.go":                 leaks,
		"adapters/protocol/raft/a_test.go": leaks,
		"analysis/a_test.go":               leaks,
		"analysis/linear/linear_test.go":   leaks,
	} {
		tree[name] = &fstest.MapFile{Data: []byte(text)}
	}
	files, err := readTestFiles(tree)
	if err != nil {
		t.Fatal(err)
	}
	wantList(t, "concurrent packages", concurrentPackages(files), "./a", "./analysis/linear")
	wantList(t, "packages with fuzz targets", packagesDeclaring(files, "Fuzz"), "./a")
	wantList(t, "fuzz targets", files[0].functions("Fuzz"), "FuzzOne", "FuzzTwo")
}

func wantList(t *testing.T, what string, got []string, want ...string) {
	t.Helper()
	if !slices.Equal(got, want) {
		t.Errorf("%s: got %q, want %q", what, got, want)
	}
}

func TestGroupsOfIntegrationTests(t *testing.T) {
	groups := groupIntegrationTests([]TestName{
		{Package: "m/bench/run/registry", Test: "TestRedis"},
		{Package: "m/adapters/host/ssh", Test: "TestCrash"},
		{Package: "m/adapters/host/ssh", Test: "TestRedis"},
		{Package: "m/adapters", Test: "TestShardedMongoDB"},
		{Package: "m/cmd", Test: "TestWatch"},
		{Package: "m/cmd", Test: "TestBrokersScenario"},
		{Package: "m/conventions", Test: "TestModule"},
	})
	for want, group := range map[string][]TestName{
		"^(TestCrash|TestRedis)$ m/adapters/host/ssh m/bench/run/registry": groups.adapters,
		"^(TestShardedMongoDB)$ m/adapters":                                groups.shardedMongoDB,
		"^(TestWatch)$ m/cmd":                                              groups.commands,
		"^(TestBrokersScenario)$ m/cmd":                                    groups.brokers,
		"^(TestModule)$ m/conventions":                                     groups.tools,
	} {
		filter, packages := selectTests(group)
		if got := filter + " " + strings.Join(packages, " "); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func TestPackagesWithGoldenFiles(t *testing.T) {
	const list = "m/golden lib\nm/a.test fmt lib\nm/b.test fmt library\nm/a_test [m/a.test] lib\n"
	wantList(t, "packages", testsLinking(list, "lib"), "m/a")
}

// A fork must keep the prefix of its keys and the names of its labels, which look like import paths.
func TestOnlyImportsGetTheNewModulePath(t *testing.T) {
	const file = "package a\n\nimport (\n\t\"fmt\"\n\n\t\"%/a\"\n\tb \"%/b\"\n\t\"older/c\"\n)\n\nconst module = \"%\"\n\nconst prefix = \"old/\"\n"
	got, err := withModulePath(strings.ReplaceAll(file, "%", "old"), "old", "example.org/new")
	if want := strings.ReplaceAll(file, "%", "example.org/new"); got != want || err != nil {
		t.Errorf("got %q, %v, want %q", got, err, want)
	}
}
