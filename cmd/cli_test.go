package cmd

import (
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"unicode/utf8"

	"nines/bench/run/assembly"
	"nines/bench/scenario"
	"nines/cmd/internal/exit"
	"nines/testbed/support/clitest"
	"nines/testbed/support/golden"
)

func TestHelp(t *testing.T) {
	t.Setenv("COLUMNS", "80")
	for file, args := range map[string][]string{
		"help.txt":           nil,
		"help-run.txt":       {"run", "--help"},
		"help-explore.txt":   {"explore", "--help"},
		"help-saturate.txt":  {"saturate", "--help"},
		"help-scorecard.txt": {"scorecard", "--help"},
		"help-list.txt":      {"help", "list"},
		"help-report.txt":    {"report", "-h"},
		"help-compare.txt":   {"compare", "-h"},
		"help-claims.txt":    {"claims", "-h"},
		"help-project.txt":   {"project", "-h"},
		"help-init.txt":      {"init", "-h"},
		"help-check.txt":     {"check", "-h"},
		"help-version.txt":   {"version", "-h"},
		"help-calibrate.txt": {"calibrate", "--help"},
		"help-analyze.txt":   {"analyze", "--help"},
		"help-watch.txt":     {"watch", "--help"},
		"help-doctor.txt":    {"doctor", "--help"},
		"help-cleanup.txt":   {"cleanup", "--help"},
		"help-export.txt":    {"export", "--help"},
	} {
		out, errs, code := nines(t, args...)
		if code != exit.OK || errs != "" {
			t.Errorf("nines %v: exit code %d: %s", args, code, errs)
		}
		golden.File(t, filepath.Join("testdata", file), out)
		for line := range strings.Lines(out) {
			if utf8.RuneCountInString(line) > 80+1 && !strings.HasPrefix(strings.TrimSpace(line), "nines ") { // examples are not wrapped
				t.Errorf("nines %v: too wide: %s", args, line)
			}
		}
	}
}

// exitsWith runs a command line in this process, and ends the test unless it exits with that code.
func exitsWith(t *testing.T, want int, args ...string) (out, errs string) {
	t.Helper()
	out, errs, code := nines(t, args...)
	if code != want {
		t.Fatalf("nines %q: exit code %d, want %d:\n%s%s", args, code, want, errs, out)
	}
	return out, errs
}

// wantUsageError checks that a command line exits with code 2 and prints no result. It compares the error
// with the golden file, and returns it.
func wantUsageError(t *testing.T, messages *golden.Messages, args ...string) string {
	t.Helper()
	out, errs, code := nines(t, args...)
	if code != exit.Usage || out != "" || errs == "" {
		t.Errorf("nines %q: exit code %d, output %q:\n%s", args, code, out, errs)
	}
	messages.Check(t, "nines "+strings.Join(args, " "), errs)
	return errs
}

// wantOnlyFiles checks the names in a directory.
func wantOnlyFiles(t *testing.T, dir string, want ...string) {
	t.Helper()
	if got, err := fs.Glob(os.DirFS(dir), "*"); err != nil || !slices.Equal(got, want) {
		t.Errorf("%s has %q, want %q (error: %v)", dir, got, want, err)
	}
}

// TestRefused checks that invalid input is rejected before anything starts, with the problem and the
// remedy.
func TestRefused(t *testing.T) {
	messages := golden.Open(t)
	t.Chdir(t.TempDir())
	if err := os.Mkdir("full", 0o755); err != nil {
		t.Fatal(err)
	}
	write(t, "full/file", "no directory")
	write(t, "bad.yaml", "systems: [etcdraf]\nduraton: 5s\nload: {rate: -1}\nfaults:\n  - {at: 5s, for: 1s, fault: kil(leader)}\n")
	for _, args := range [][]string{
		{"nosuch"},
		{"rnu"},
		{"run", "--nosuch"},
		{"--nosuch"},
		{"run", "quickstart", "more"},
		{"run", "literature", "--live"},
		{"saturate", "literature"},
		{"list"},
		{"list", "fault"},
		{"list", "systems", "etcf"},
		{"list", "rates", "x"},
		{"list", "systems", "--markdown"},
		{"report"},
		{"report", "full"},
		{"report", "full/file"},
		{"report", "full/none"},
		{"trial", "full", "x-1"},

		{"run", "quickstrat"},
		{"run", "full"},
		{"run", "bad.yaml", "--nodes", "x", "--set", "seed"},
		{"run", "--duration", "5x"},
		{"run", "--duration", "0s"},
		{"run", "--duration", "4s", "--set", "faults=[{at: 5s, for: 1s, fault: kill(leader)}]"},
		{"run", "--duration", "5s", "--set", "duration=5y"},
		{"run", "--rate", "-5"},
		{"run", "--rate", "many"},
		{"run", "--repeat", "0"},
		{"run", "steady", "--threshold", "gap_max(paxo) < 5s"},
		{"run", "--seed=-1"},
		{"run", "--systems", "single,nosuch"},
		{"run", "--systems", "a: b"},
		{"run", "--systems", ""},
		{"run", "--set", "load.rte=5"},
		{"run", "--set", "load"},
		{"run", "--systems", "null"}, // the system named null does not support the default scenario's fault
		{"run", "steady", "--namespace", "lab"},
		{"run", "servers", "--systems", "etcd", "--host", "kubernetes", "--kubeconfig", "full/none"},
		{"k8s", "manifests", "--systems", "redis"},
		{"k8s", "manifests", "--set", "systems[0].binary=/bin/etcd"},

		{"run", "steady", "--duration", "200ms", "--out", "full"},
		{"run", "steady", "--duration", "200ms", "--out", "full/file"},
		{"run", "steady", "--duration", "200ms", "--out", "full/file/x"},

		{"run", "controls", "--systems", "paxos"}, // the host sim runs only controls
		{"run", "steady", "--set", "workload={name: bank}", "--set", "systems=[null]"},
		{"run", "steady", "--set", "workload={name: bank, span: 4}", "--set", "systems=[2pc]"},
		{"run", "steady", "--set", "workload={name: bank, accounts: 5000}", "--set", "systems=[paxos]"},
		{"run", "steady", "--set", "systems=[{system: paxos, quorums: 1/2}]"},
		{"run", "steady", "--set", "systems=[{system: paxoscommit, f: 2}]"},
	} {
		wantUsageError(t, messages, args...)
		wantOnlyFiles(t, ".", "bad.yaml", "full")
	}
	if text, err := os.ReadFile("full/file"); err != nil || string(text) != "no directory" {
		t.Errorf("a file that stood in the way is now %q: %v", text, err)
	}
}

func write(t *testing.T, file, text string) {
	t.Helper()
	if err := os.WriteFile(file, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
}

// TestInit checks that nines init prints a valid scenario.
func TestInit(t *testing.T) {
	out, _, code := nines(t, "init")
	if code != exit.OK {
		t.Fatalf("exit code %d", code)
	}
	if s := clitest.Scenario(t, out); len(s.Systems) < 2 || len(s.Faults) < 2 {
		t.Errorf("an example that shows little: %+v", s)
	}
}

func TestSchemaCommand(t *testing.T) {
	want, err := scenario.JSONSchema(assembly.Catalog())
	if err != nil {
		t.Fatal(err)
	}
	if out, _ := exitsWith(t, exit.OK, "schema"); out != string(want) {
		t.Errorf("got another schema:\n%.200s", out)
	}
}

func TestVersion(t *testing.T) {
	for _, args := range [][]string{{"version"}, {"--version"}} {
		out, _, code := nines(t, args...)
		for _, want := range []string{"nines ", "revision ", "go "} {
			if code != exit.OK || !strings.Contains(out, want) {
				t.Errorf("nines %v: exit code %d, nothing of %q:\n%s", args, code, want, out)
			}
		}
	}
}
