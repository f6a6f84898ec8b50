package cmd

import (
	"encoding/xml"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"nines/cmd/internal/exit"
	"nines/cmd/internal/resultdir"
	"nines/testbed/support/clitest"
	"nines/testbed/support/golden"
)

// withThresholds writes tinyScenario with the given thresholds on its second line.
func withThresholds(t *testing.T, list string) string {
	t.Helper()
	file := filepath.Join(t.TempDir(), "s.yaml")
	write(t, file, strings.TrimSuffix(tinyScenario, "}")+",\nthresholds: ["+list+"]}")
	return file
}

// junitOutcomes returns passed, failure, error or skipped for each test case of a JUnit report.
func junitOutcomes(t *testing.T, file string) map[string]string {
	t.Helper()
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	var suites struct {
		Cases []struct {
			Name     string                       `xml:"name,attr"`
			Children []struct{ XMLName xml.Name } `xml:",any"`
		} `xml:"testsuite>testcase"`
	}
	if err := xml.Unmarshal(text, &suites); err != nil {
		t.Fatal(err)
	}
	outcomes := map[string]string{}
	for _, c := range suites.Cases {
		outcomes[c.Name] = "passed"
		for _, child := range c.Children {
			if name := child.XMLName.Local; name != "system-out" {
				outcomes[c.Name] = name
			}
		}
	}
	return outcomes
}

// wantOutcomes checks some test cases of a JUnit report. An empty outcome means that the case must be absent.
func wantOutcomes(t *testing.T, file string, want map[string]string) {
	t.Helper()
	got := junitOutcomes(t, file)
	for name, outcome := range want {
		if got[name] != outcome {
			t.Errorf("%s: want %q in %q", name, outcome, got)
		}
	}
}

func TestThresholdsAreRefusedBeforeTheRun(t *testing.T) {
	messages := golden.Open(t)
	plain, out := withThresholds(t, ""), filepath.Join(t.TempDir(), "out")
	for _, args := range [][]string{
		{plain, "--threshold", "success_ratio > 99.9"},
		{plain, plain, "--threshold", "write_downtime(etcd) < 5s"},
		{plain, "--repeat", "4", "--threshold", "latency_p50 < baseline + 5%"},
		{plain, "--baseline", out},
		{plain, "--repeat", "4", "--threshold", "latency_p50 < baseline + 5%", "--baseline", toyRun(t, []string{"toy"}, 1)},
		{withThresholds(t, "gaps < 2, gaps(raft) < 2")},
		{"--junit", plain},
	} {
		wantUsageError(t, messages, append([]string{"run", "--out", out}, args...)...)
		if clitest.Exists(out) {
			t.Fatalf("%q started a run", args)
		}
	}
}

func TestThresholdsOfRuns(t *testing.T) {
	clitest.Slow(t)
	messages := golden.Open(t)
	file, out := withThresholds(t, "write_downtime < 2s"), filepath.Join(t.TempDir(), "out")
	junit := filepath.Join(out, "junit.xml")
	outcomes := map[string]string{"write_downtime < 2s [paxos]": "passed", "write_downtime < 2s [single]": "failure"}

	// A threshold whose comparison looks inverted causes a warning, but is applied as written.
	_, errs := exitsWith(t, exit.Breached, "run", file, "-q", "--out", out, "--junit", junit, "--threshold", "gap_max > 50ms")
	wantOutcomes(t, junit, outcomes)
	wantOutcomes(t, junit, map[string]string{"gap_max > 50ms [single]": "passed"})
	if !strings.Contains(errs, "gap_max <= 50ms") {
		t.Errorf("the opposite comparison is not suggested:\n%s", errs)
	}
	messages.Check(t, "run", golden.Words(errs))

	junit = filepath.Join(t.TempDir(), "junit.xml")
	exitsWith(t, exit.Breached, "run", "--resume", out, "--junit", junit)
	wantOutcomes(t, junit, outcomes)

	single := resultdir.TrialPath(out, "single-1")
	for limit, code := range map[string]int{"write_downtime < 2s": exit.Breached, "gaps(paxos) < 9": exit.Invalid} {
		_, errs := exitsWith(t, code, "analyze", single, "--threshold", limit)
		messages.Check(t, "analyze with "+limit, golden.Words(errs))
	}
}

func TestRunAgainstBaseline(t *testing.T) {
	clitest.Slow(t)
	const relative, absolute = "write_downtime < baseline + 10%", "write_downtime < baseline + 2s"
	base, junit := filepath.Join(t.TempDir(), "base"), filepath.Join(t.TempDir(), "junit.xml")
	run := []string{"run", withThresholds(t, ""), "--systems", "single", "--repeat", "4", "-q", "--out"}
	exitsWith(t, exit.OK, append(run, base)...)
	_, errs := exitsWith(t, exit.Breached, append(run, base+"2", "--set", "faults[0].for=5s",
		"--baseline", base, "--threshold", relative, "--threshold", absolute, "--junit", junit)...)
	wantOutcomes(t, junit, map[string]string{relative + " [single, kill(leader)]": "failure", absolute + " [single, kill(leader)]": "passed"})
	if !strings.Contains(errs, base) {
		t.Errorf("no note says how the run differs from its baseline:\n%s", errs)
	}
	golden.Open(t).Check(t, "stderr", golden.Words(errs))
	exitsWith(t, exit.Breached, "run", "--resume", base+"2") // it keeps the baseline too
}

func TestThresholdsOfCompare(t *testing.T) {
	messages := golden.Open(t)
	toy := []string{"toy"}
	old, slow := toyRun(t, toy, 1, 1.01, 1.02, 1.03), toyRun(t, toy, 1.5, 1.51, 1.52, 1.53)
	const regression = "latency_p50 < baseline + 10%"
	for name, c := range map[string]struct {
		args []string
		code int
	}{
		"slower":         {[]string{old, slow, "--threshold", regression}, exit.Breached},
		"faster":         {[]string{slow, old, "--threshold", regression}, exit.OK},
		"unknown system": {[]string{old, slow, "--threshold", "latency_p50(etcd) < 1s"}, exit.Invalid},
		"one run":        {[]string{old, "--by", "system", "--threshold", regression}, exit.Usage},
		"inverted":       {[]string{old, slow, "--threshold", "response_p50 > 1ms"}, exit.OK},
	} {
		_, errs := exitsWith(t, c.code, append([]string{"compare"}, c.args...)...)
		messages.Check(t, name, golden.Words(errs))
	}
	if got := compared(t, exit.Breached, old, slow, "--threshold", regression).Conditions; len(got) != 1 || got[0].Outcome != "broken" {
		t.Errorf("the JSON has the thresholds %+v", got)
	}
}
