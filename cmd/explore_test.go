package cmd

import (
	"encoding/json"
	"html"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"nines/bench/explore"
	"nines/cmd/internal/exit"
	explorecmd "nines/cmd/internal/explore"
	"nines/cmd/internal/runner"
	"nines/internal/testenv"
	"nines/results"
	"nines/testbed/support/clitest"
	"nines/testbed/support/golden"
)

func searchIn(t *testing.T, dir string) explore.State {
	t.Helper()
	var record struct{ Searches []explore.State }
	text, err := os.ReadFile(filepath.Join(dir, explorecmd.RecordFile))
	if err == nil {
		err = json.Unmarshal(text, &record)
	}
	if err != nil {
		t.Fatal(err)
	}
	return record.Searches[0]
}

// A search finds a bug, shrinks it, and leaves a scenario that fails until the bug is fixed. Trials are counted and not timed,
// so the results do not depend on the machine.
func TestExploreFindsAndShrinks(t *testing.T) {
	testenv.Search(t)
	clitest.Slow(t)
	searches := []struct {
		system, faults string
		fixed          string // the system without the bug
		class          explore.Class
	}{
		{"broken-quorum", "", "{system: broken-quorum, planted: false}", explore.Safety},
		{"raft", "one-way", "{system: raft, checkquorum: true, prevote: true}", explore.Liveness},
		{"broken-timeout", "", "2pc", explore.Safety},
	}
	for _, c := range searches {
		t.Run(c.system, func(t *testing.T) {
			t.Parallel()
			dir, junit := filepath.Join(t.TempDir(), "search"), filepath.Join(t.TempDir(), "junit.xml")
			args := []string{"explore", "--systems", c.system, "--first", "--trials", "200", "--for", "1h", "--shrink", "1h", "--jobs", "1", "--out", dir, "--junit", junit}
			if c.faults != "" {
				args = append(args, "--faults", c.faults)
			}
			out, _ := exitsWith(t, exit.Violation, args...)
			f := wantFinding(t, dir, c.class)
			if f.Plan.FaultCount() > 2 || !f.Shrunk || !f.Deterministic {
				t.Errorf("want at most 2 faults, which reproduce it in every run: %s", out)
			}
			if got := junitOutcomes(t, junit)[c.system+": "+f.Title]; got != "failure" {
				t.Errorf("the JUnit report has the finding as %q", got)
			}
			saved, failing := filepath.Join(dir, c.system, f.Dir, explore.ScenarioFile), filepath.Join(t.TempDir(), "run")
			exitsWith(t, exit.Violation, "run", saved, "--out", failing)
			if out, _ := exitsWith(t, exit.Violation, "report", failing); strings.Contains(out, "Finding: ") != (c.class == explore.Liveness) {
				t.Errorf("the summary must repeat only a finding that no consistency check shows:\n%s", out)
			}
			exitsWith(t, exit.OK, "run", saved, "--set", "systems=["+c.fixed+"]", "--out", filepath.Join(t.TempDir(), "run"), "--junit", junit)
			for name, outcome := range junitOutcomes(t, junit) {
				if outcome == "failure" || outcome == "error" {
					t.Errorf("after the fix, the JUnit report has %s as %s", name, outcome)
				}
			}
		})
	}
}

// The probes have keys of their own, so only the workload shows that no node takes over a crashed node's commands.
func TestExploreFindsAStuckWorkload(t *testing.T) {
	clitest.Slow(t)
	dir := filepath.Join(t.TempDir(), "search")
	exitsWith(t, exit.Violation, "explore", "--systems", "broken-takeover", "--first", "--trials", "12", "--for", "1h", "--shrink", "1s", "--out", dir)
	f := wantFinding(t, dir, explore.Liveness)
	if !strings.Contains(f.Why, "the probes succeeded") {
		t.Errorf("the finding does not say which requests were stuck: %s", f.Why)
	}
	saved := filepath.Join(dir, "broken-takeover", f.Dir, explore.ScenarioFile)
	exitsWith(t, exit.OK, "run", saved, "--systems", "epaxos", "--out", filepath.Join(t.TempDir(), "run"))
}

// wantFinding checks the class and the report of the first violation that a search found, and returns it.
func wantFinding(t *testing.T, dir string, class explore.Class) *explore.Finding {
	t.Helper()
	state := searchIn(t, dir)
	f := state.Violations()[0]
	if f.Class != class {
		t.Errorf("the class is %s, want %s", f.Class, class)
	}
	want := f.Why
	if class == explore.Safety { // the report has the violated check instead
		want = f.Kind
	}
	page, err := os.ReadFile(filepath.Join(dir, state.System, f.Dir, explore.RunDir, results.ReportFile))
	if !strings.Contains(strings.ToLower(html.UnescapeString(string(page))), strings.ToLower(want)) {
		t.Errorf("the report lacks %q: %v", want, err)
	}
	return f
}

func TestExploreWithoutAFinding(t *testing.T) {
	clitest.Slow(t)
	dir := filepath.Join(t.TempDir(), "search")
	messages := golden.Open(t)
	out, _ := exitsWith(t, exit.OK, "explore", "--systems", "paxos", "--trials", "10", "--for", "1h", "--out", dir)
	if state := searchIn(t, dir); state.Coverage.Trials != 10 || len(state.Findings) > 0 {
		t.Errorf("%d findings in %d trials, want none in 10", len(state.Findings), state.Coverage.Trials)
	}
	messages.Check(t, "summary", golden.Words(out))
	if kept, _ := filepath.Glob(filepath.Join(dir, "paxos", "*")); kept != nil {
		t.Errorf("trials without a finding were kept: %v", kept)
	}
	lock, err := runner.LockDir(t.Context(), dir, 0, nil)
	if err != nil {
		t.Fatal(err)
	}
	wantUsageError(t, messages, "explore", "--resume", dir)
	lock.Close()
	if out, errs, code := nines(t, "explore", "--resume", dir, "--for", "1s", "--jobs", "1"); code != exit.OK || searchIn(t, dir).Started <= 10 {
		t.Errorf("resumed: exit code %d: %s%s", code, out, errs)
	}
}

func TestExploreThreshold(t *testing.T) {
	clitest.Slow(t)
	dir := filepath.Join(t.TempDir(), "search")
	const limit = "write_downtime < 3s"
	out, _ := exitsWith(t, exit.Violation, "explore", "--systems", "paxos", "--faults", "kill", "--threshold", limit, "--first", "--trials", "50",
		"--for", "1h", "--shrink", "1h", "--jobs", "1", "--out", dir)
	if f := wantFinding(t, dir, explore.Threshold); !strings.Contains(f.Title, limit) {
		t.Errorf("the finding is %s", f.Title)
	}
	golden.Open(t).Check(t, "summary", golden.Words(out))
}

func TestExploreRefuses(t *testing.T) {
	messages := golden.Open(t)
	t.Chdir(t.TempDir())
	write(t, "taken", "")
	existing := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { t.Error("the search contacted an existing cluster") }))
	defer existing.Close()
	for _, args := range []string{
		"",
		"--systems rafd",
		"--systems raft --for 10",
		"--systems raft --shrink -1s",
		"--systems raft --time-scale 1ms",
		"--systems raft --exclude kil",
		"--systems raft --set duration=5s",
		"--systems raft --threshold bogus<1",
		"--systems raft --out .",
		"--systems etcd --nodes 1 --set host=endpoints --set systems[0].endpoints=" + existing.URL,
		"--resume .",
		"--resume . --seed 2",
	} {
		wantUsageError(t, messages, strings.Fields("explore "+args)...)
	}
	wantOnlyFiles(t, ".", "taken")
}
