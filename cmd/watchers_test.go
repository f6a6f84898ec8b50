package cmd

import (
	"encoding/json"
	"errors"
	"fmt"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"nines/analysis"
	"nines/cmd/internal/exit"
	"nines/cmd/internal/resultdir"
	"nines/internal/testenv"
	"nines/testbed/support/clitest"
)

// runWatchers runs one trial, whose timing the machine's noise may make invalid.
func runWatchers(t *testing.T, trial string, args ...string) (dir string, s analysis.Summary, code int) {
	t.Helper()
	run := filepath.Join(t.TempDir(), "run")
	_, errs, code := nines(t, slices.Concat([]string{"run"}, args, []string{"--out", run})...)
	dir = resultdir.TrialPath(run, trial)
	s, err := analysis.Trial(dir, analysis.Options{})
	if err != nil || s.Facts.Failure != "" || s.Watchers == nil || len(s.Watchers.ByNode) != 3 {
		t.Fatalf("%v, failure %q, watchers %+v:\n%s", err, s.Facts.Failure, s.Watchers, errs)
	}
	return dir, s, code
}

// wantSameAfterExport compares the checks of events and the watchers' metrics with those of the exported history.
func wantSameAfterExport(t *testing.T, dir string) {
	t.Helper()
	_, errs := exitsWith(t, exit.OK, "export", dir, "--out", filepath.Join(t.TempDir(), "history.csv"))
	var results []string
	for _, args := range [][]string{{dir}, suggestedArgs(t, errs)} {
		out, errs, _ := nines(t, append([]string{"analyze"}, args...)...)
		var got struct {
			Verdict    string
			Behind     *float64 `json:"silently_behind_ms"`
			Delay      *float64 `json:"end_to_end_p50_ms"`
			Duplicated int      `json:"duplicated_messages"`
			Checks     []struct{ Name, Verdict string }
		}
		if err := json.Unmarshal([]byte(out), &got); err != nil || got.Behind == nil || got.Delay == nil {
			t.Fatalf("%v: %v\n%s%s", args, err, out, errs)
		}
		got.Checks = slices.DeleteFunc(got.Checks, func(c struct{ Name, Verdict string }) bool { return !strings.HasPrefix(c.Name, "events-") })
		results = append(results, fmt.Sprint(got.Verdict, *got.Behind, *got.Delay, got.Duplicated, got.Checks))
	}
	if results[0] != results[1] {
		t.Errorf("the trial has %s, but its export has %s", results[0], results[1])
	}
}

// A paused node tells its watcher nothing. A crashed one breaks the stream, and the watcher resumes.
func TestWatchersOnServers(t *testing.T) {
	for _, system := range []string{"etcd", "zookeeper"} {
		t.Run(system, func(t *testing.T) {
			clitest.Slow(t)
			needsSystem(t, system)
			dir, s, _ := runWatchers(t, system+"-1", "--systems", system, "--duration", "7s", "--rate", "50", "--set", "warmup=2s",
				"--set", "workload={name: watchers}", "--set", "probes.rate=5",
				"--set", "faults=[{at: 1s, for: 3s, fault: pause(follower)}, {at: 5s, for: 1s, fault: crash(follower)}]")
			for _, check := range []string{"events-ordered", "events-complete", "events-written", "durable"} {
				if !checkPassed(&s, check) {
					t.Errorf("%s did not pass: %+v", check, s.Checks)
				}
			}
			if behind := s.Episodes[0].SilentlyBehind; s.Verdict != analysis.VerdictOK || behind == nil || behind.Total < 1000 {
				t.Errorf("verdict %s, and silently behind for %+v during a pause of 3 s", s.Verdict, behind)
			}
			for _, w := range s.Watchers.ByNode {
				if crashed := slices.Contains(s.Episodes[1].Nodes, w.Node); w.Events == 0 || crashed && w.Errors == 0 {
					t.Errorf("the watcher on %s has %d events and %d errors; %v crashed", w.Node, w.Events, w.Errors, s.Episodes[1].Nodes)
				}
			}
			wantSameAfterExport(t, dir)
		})
	}
}

// TestEtcdRepeatsEvents runs the documented scenario. It takes the affected release from Debian 12, and builds the
// fixed one, which takes minutes.
func TestEtcdRepeatsEvents(t *testing.T) {
	const scenario = "../docs/known-defects/etcd-watch-replay.yaml"
	t.Run("affected", func(t *testing.T) {
		clitest.Slow(t)
		needsSystem(t, "etcd")
		version, err := exec.Command(testenv.Program(t, "etcd"), "--version").Output()
		if err == nil && !strings.Contains(string(version), "Version: 3.4.23\n") {
			err = errors.New("the etcd on PATH is not 3.4.23, which Debian 12 has")
		}
		testenv.Require(t, err)
		dir, s, code := runWatchers(t, "affected-1", scenario, "--systems", "affected")
		i := slices.IndexFunc(s.Checks, func(c analysis.Check) bool { return c.Name == "events-unique" })
		c, paused := s.Checks[i], s.Episodes[0].Nodes[0]
		if code != exit.Violation || c.Verdict != analysis.VerdictIllegal || !strings.Contains(c.Why, "watcher on "+paused) || !strings.Contains(c.Fault, "pause") {
			t.Errorf("exit code %d, and %+v; want repeated events at %s", code, c, paused)
		}
		if m := s.Messages; m.Duplicated == 0 || m.Missed+m.Reordered+m.Unexpected > 0 {
			t.Errorf("got %+v, want only repeated events", m)
		}
		wantSameAfterExport(t, dir)
	})
	t.Run("fixed", func(t *testing.T) {
		testenv.Search(t)
		needsSystem(t, "etcd")
		_, s, _ := runWatchers(t, "fixed-1", scenario, "--systems", "fixed")
		if s.Verdict != analysis.VerdictOK || !checkPassed(&s, "events-unique") {
			t.Errorf("verdict %s: %+v", s.Verdict, s.Checks)
		}
	})
}
