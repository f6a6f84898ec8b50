package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"unicode/utf8"

	"nines/analysis"
	"nines/bench/scenario"
	"nines/cmd/nines/internal/clitest"
	"nines/cmd/nines/internal/exit"
	"nines/cmd/nines/internal/runner"
	"nines/internal/assembly"
	"nines/internal/testenv/golden"
	"nines/results"
)

func TestHelp(t *testing.T) {
	t.Setenv("COLUMNS", "80")
	for file, args := range map[string][]string{
		"help.txt":           nil,
		"help-run.txt":       {"run", "--help"},
		"help-explore.txt":   {"explore", "--help"},
		"help-saturate.txt":  {"saturate", "--help"},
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

// TestRefused checks that invalid input is rejected before anything starts, with the problem and the
// remedy.
func TestRefused(t *testing.T) {
	full := t.TempDir()
	file := filepath.Join(full, "file")
	write(t, file, "no directory")
	bad := filepath.Join(t.TempDir(), "bad.yaml")
	write(t, bad, "systems: [etcdraf]\nduraton: 5s\nload: {rate: -1}\nfaults:\n  - {at: 5s, for: 1s, fault: kil(leader)}\n")
	for _, c := range []struct {
		args []string
		says []string
	}{
		{[]string{"nosuch"}, []string{`unknown command "nosuch": there are run, watch, explore, saturate, claims, report, `}},
		{[]string{"rnu"}, []string{`did you mean "run"?`}},
		{[]string{"run", "--nosuch"}, []string{"unknown flag --nosuch (see: nines run --help)"}},
		{[]string{"--nosuch"}, []string{"unknown flag --nosuch (see: nines --help)"}},
		{[]string{"run", "quickstart", "more"}, []string{`unknown scenario "more"`}},
		{[]string{"run", "literature", "--live"}, []string{"--live shows one run"}},
		{[]string{"saturate", "literature"}, []string{"literature is a family of scenarios: choose one of atomic-commit, "}},
		{[]string{"list"}, []string{"list what?", "scenarios"}},
		{[]string{"list", "fault"}, []string{`did you mean "faults"?`}},
		{[]string{"list", "systems", "etcf"}, []string{`did you mean "etcd"?`}},
		{[]string{"list", "rates", "x"}, []string{"takes no name"}},
		{[]string{"list", "systems", "--markdown"}, []string{"only for nines list faults"}},
		{[]string{"report"}, []string{"<dir>"}},
		{[]string{"report", full}, []string{full + ": not a results directory: it has no manifest.json"}},
		{[]string{"report", file}, []string{file, "not a directory"}},
		{[]string{"report", full + "/none"}, []string{"not a results directory"}},
		{[]string{"trial", full, "x-1"}, []string{"not a results directory"}},

		{[]string{"run", "quickstrat"}, []string{`did you mean "quickstart"?`}},
		{[]string{"run", full}, []string{full, "is a directory"}},
		{[]string{"run", bad, "--nodes", "x", "--set", "seed"}, []string{
			`bad.yaml:1:11: systems[0]: unknown system "etcdraf": did you mean "etcdraft"?`,
			`bad.yaml:2:1: unknown field "duraton": did you mean "duration"?`,
			"bad.yaml:3:14: load.rate: -1",
			`bad.yaml:5:30: fault "kil(leader)": unknown fault "kil": did you mean "kill"?`,
			`--nodes: "x" is not a whole number`,
			"--set seed: want path=value",
		}},
		{[]string{"run", "--duration", "5x"}, []string{`--duration: "5x" is not a duration`}},
		{[]string{"run", "--duration", "0s"}, []string{"--duration: 0s: want 1ms or more"}},
		{[]string{"run", "--duration", "4s", "--set", "faults=[{at: 5s, for: 1s, fault: kill(leader)}]"}, []string{"faults[0].at: 5s is not before the end"}},
		{[]string{"run", "--duration", "5s", "--set", "duration=5y"}, []string{`--set duration: "5y" is not a duration`}},
		{[]string{"run", "--rate", "-5"}, []string{"--rate: -5: want 0 or more"}},
		{[]string{"run", "--rate", "many"}, []string{`--rate: "many" is not a number`}},
		{[]string{"run", "--repeat", "0"}, []string{"--repeat: 0"}},
		{[]string{"run", "steady", "--fail-on", "gap_max(paxo) < 5s"}, []string{`--fail-on "gap_max(paxo) < 5s": unknown system "paxo"`}},
		{[]string{"run", "--seed=-1"}, []string{"--seed: -1"}},
		{[]string{"run", "--systems", "single,nosuch"}, []string{`--systems: unknown system "nosuch": there are null, single`}},
		{[]string{"run", "--systems", "a: b"}, []string{`--systems: unknown system "a: b"`}},
		{[]string{"run", "--systems", ""}, []string{"--systems: no system to run"}},
		{[]string{"run", "--set", "load.rte=5"}, []string{`--set load.rte: unknown field of load "rte": did you mean "rate"?`}},
		{[]string{"run", "--set", "load"}, []string{"--set load: want path=value"}},
		{[]string{"run", "--systems", "null"}, []string{"kill(leader)"}}, // the system named null does not support the default scenario's fault
		{[]string{"run", "steady", "--namespace", "lab"}, []string{"--namespace are for pods", "add --host kubernetes"}},
		{[]string{"run", "servers", "--systems", "etcd", "--host", "kubernetes", "--kubeconfig", full + "/none"}, []string{"kubeconfig: ", "no such file"}},
		{[]string{"k8s", "manifests", "--systems", "redis"}, []string{"host kubernetes does not run redis: want one of etcd"}},
		{[]string{"k8s", "manifests", "--set", "systems[0].binary=/bin/etcd"}, []string{"binary: pods run the binary in their image"}},

		{[]string{"run", "steady", "--duration", "200ms", "--out", full}, []string{full + " is not empty (it contains file): choose a new directory"}},
		{[]string{"run", "steady", "--duration", "200ms", "--out", file}, []string{file, "not a directory"}},
		{[]string{"run", "steady", "--duration", "200ms", "--out", file + "/x"}, []string{file, "not a directory"}},
	} {
		dir := filepath.Join(t.TempDir(), "run")
		args := c.args
		if args[0] == "run" && !strings.Contains(strings.Join(args, " "), "--out") {
			args = append(args[:len(args):len(args)], "--out", dir)
		}
		out, errs, code := nines(t, args...)
		if code != exit.Usage || out != "" {
			t.Errorf("nines %q: exit code %d, output %q:\n%s", args, code, out, errs)
		}
		for _, s := range c.says {
			if !strings.Contains(errs, s) {
				t.Errorf("nines %q: the error says nothing of %q:\n%s", args, s, errs)
			}
		}
		if _, err := os.Stat(dir); !errors.Is(err, os.ErrNotExist) {
			t.Errorf("nines %q: was refused and left %s", args, dir)
		}
	}
	if text, err := os.ReadFile(file); err != nil || string(text) != "no directory" {
		t.Errorf("a file that stood in the way is now %q: %v", text, err)
	}
}

func write(t *testing.T, file, text string) {
	t.Helper()
	if err := os.WriteFile(file, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
}

func TestExitCode(t *testing.T) {
	for _, c := range []struct {
		err   error
		want  int
		print string
	}{
		{nil, exit.OK, ""},
		{exit.Status(exit.Invalid), exit.Invalid, ""},
		{exit.Messages{"a.yaml:1:1: no", "--rate: no"}, exit.Usage, "a.yaml:1:1: no\n--rate: no\n"},
		{exit.BadInput(errors.New("no")), exit.Usage, "nines: no\n"},
		{fmt.Errorf("the manifest: %w", scenario.Errors{{File: "m", Text: "no"}}), exit.Usage, "nines: the manifest: m: no\n"},
		{fmt.Errorf("read: %w", &results.FormatError{Path: "x", Why: "foreign"}), exit.Usage, "nines: read: x: foreign\n"},
		{fmt.Errorf("write: %w", syscall.ENOSPC), exit.Usage, "nines: write: no space left on device\n"},
		{&os.PathError{Op: "open", Path: "x", Err: syscall.EACCES}, exit.Usage, "nines: open x: permission denied\n"},
		{fmt.Errorf("read: %w", io.ErrUnexpectedEOF), exit.Internal, "nines: read: unexpected EOF\n"},
		{context.Canceled, exit.Interrupted, "nines: context canceled\n"},
		{errors.Join(exit.ErrInterrupted, syscall.EACCES), exit.Interrupted, "nines: interrupted\npermission denied\n"},
	} {
		var w strings.Builder
		if got := exit.Report(c.err, &w); got != c.want || w.String() != c.print {
			t.Errorf("%v: exit code %d, want %d; printed %q, want %q", c.err, got, c.want, w.String(), c.print)
		}
	}
}

func TestVerdict(t *testing.T) {
	sum := func(v analysis.Verdict, valid bool) analysis.Summary {
		return analysis.Summary{Verdict: v, Valid: valid}
	}
	ok, na := sum(analysis.VerdictOK, true), sum(analysis.VerdictNA, true)
	for want, all := range map[error][]analysis.Summary{
		nil:                         {ok, na},
		exit.Status(exit.Invalid):   {ok, sum(analysis.VerdictUnknown, true), na},
		exit.Status(exit.Violation): {sum(analysis.VerdictOK, false), sum(analysis.VerdictIllegal, false), ok},
	} {
		if got := exit.OfTrials(all); got != want {
			t.Errorf("%v, want %v", got, want)
		}
	}
	if got := exit.OfTrials([]analysis.Summary{sum(analysis.VerdictOK, false)}); got != exit.Status(exit.Invalid) {
		t.Errorf("not valid: %v", got)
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

// TestBuiltins checks that every built-in scenario is valid and has a description.
func TestBuiltins(t *testing.T) {
	list, err := scenario.List()
	if err != nil {
		t.Fatal(err)
	}
	for _, info := range list {
		c := runCmd{Scenario: info.Name}
		if info.Name == "pod-failover" { // this scenario starts no cluster, so it needs the address of an existing one
			c.Endpoints, c.Selector = "db:5432", "app=db"
		}
		s, err := c.effective()
		if err != nil {
			t.Error(err)
			continue
		}
		if s.Name != info.Name || s.Description == "" {
			t.Errorf("%s: calls itself %q: %q", info.Name, s.Name, s.Description)
		}
		if warned := runner.TimeoutWarnings(s); warned != nil {
			t.Errorf("%s: %s", info.Name, warned)
		}
		for _, p := range assembly.Plan(s) {
			if _, err := assembly.Specify(p); err != nil {
				t.Errorf("%s: %v", info.Name, err)
			}
		}
	}
}

// The built-in scenarios that take seconds in virtual time start with their answer, and their own load and
// schedule cause no warning.
func TestBuiltinsDoNotWarnAboutThemselves(t *testing.T) {
	if testing.Short() {
		t.Skip("too slow for -short: renders HTML reports")
	}
	for name, answer := range map[string]string{
		"quickstart": "Faults", "quickstart-txn": "Faults", "3-region": "Faults", "replication-cost": "Cost per successful request",
		"raft-liveness": "Published and measured outcomes",
	} {
		out, log, code := nines(t, "run", name, "--time", "virtual", "--out", filepath.Join(t.TempDir(), name))
		if code != exit.OK || !strings.HasPrefix(out, answer+"\n") {
			t.Errorf("%s: exit code %d:\n%s%s", name, code, log, out)
		}
		for _, warning := range []string{"Warning:", "Invalid:", "began before"} {
			if strings.Contains(out, warning) {
				t.Errorf("%s has %q:\n%s", name, warning, out)
			}
		}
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
