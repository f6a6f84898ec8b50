package cmd

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"nines/adapters/host/sandbox"
	"nines/analysis"
	"nines/cmd/internal/run"
	"nines/internal/testenv"
	"nines/results"
	"nines/testbed/support/clitest"
)

// runNode runs a Python node of testdata/maelstrom, and returns the summary with its lines joined.
func runNode(t *testing.T, command string, flags ...string) (out string, s analysis.Summary, trial string) {
	t.Helper()
	clitest.Slow(t)
	_, err := sandbox.Find(t.Context())
	testenv.Require(t, err)
	dir := filepath.Join(t.TempDir(), "run")
	command = testenv.Program(t, "python3") + " testdata/maelstrom/" + command
	out, errs, _ := nines(t, append([]string{"run", "--maelstrom", command, "--out", dir, "--set", "warmup=0s"}, flags...)...)
	found, _ := filepath.Glob(filepath.Join(dir, "trials", "*", "summary.json"))
	if len(found) != 1 {
		t.Fatalf("want one trial:\n%s%s", out, errs)
	}
	text, err := os.ReadFile(found[0])
	if err == nil {
		err = json.Unmarshal(text, &s)
	}
	if err != nil || s.Facts.Failure != "" {
		t.Fatalf("the trial failed: %v %s", err, s.Facts.Failure)
	}
	return strings.Join(strings.Fields(out), " "), s, filepath.Dir(found[0])
}

func TestNodesThatMaelstromAccepts(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		command    string
		flags      []string
		leaderOnly bool
	}{
		{"leader-only.py", nil, true},
		{"leader-only.py silent", []string{"--set", "workload.preload=false"}, true},
		{"lenient.py", nil, true},
		{"late-writes.py", []string{"--nodes", "1"}, false},
		{"forward-to-service.py", nil, false},
	} {
		t.Run(c.command, func(t *testing.T) {
			out, s, _ := runNode(t, c.command, append(c.flags, "--duration", "3s", "--set", "faults=[]")...)
			if !checkPassed(&s, "linearizable") || !checkPassed(&s, "durable") || s.Counts.OK == 0 || s.Counts.OK != s.Counts.Due {
				t.Errorf("want a pass, and all requests served; got %+v:\n%s", s.Counts, out)
			}
			if slices.Equal(s.Facts.Serving, []string{"n1"}) != c.leaderOnly {
				t.Errorf("the serving nodes are %v:\n%s", s.Facts.Serving, out)
			}
			if malformed := s.Facts.Notes[results.NoteUnusableResponses]; (malformed != "") != (c.command == "lenient.py") {
				t.Errorf("malformed responses: %q", malformed)
			}
		})
	}
}

// The first fault of the default scenario finds a stale read that a write would hide.
func TestMaskedStaleRead(t *testing.T) {
	defaults, err := (&run.Command{Maelstrom: []string{"node"}}).Effective()
	if err != nil {
		t.Fatal(err)
	}
	first := defaults.Faults[0]
	out, s, trial := runNode(t, "masked-stale-read.py", "--duration", "10s", "--set", fmt.Sprintf("faults=[{at: 1s, for: %v, fault: %q}]", first.For, first.Fault))
	stale := func(c analysis.Check) bool { return c.Reads != nil && c.Reads.Stale > 0 }
	if s.Verdict != analysis.VerdictIllegal || !slices.ContainsFunc(s.Checks, stale) {
		t.Fatalf("want a stale read:\n%s", out)
	}
	// The node saw values that count from 1, and keys that fit in 32 bits.
	sent := len(clitest.TrialFacts(t, filepath.Dir(filepath.Dir(trial)), filepath.Base(trial)).Wire.Values)
	var key, value int
	if _, err := fmt.Sscanf(regexp.MustCompile(`key \d+ was \d+`).FindString(out), "key %d was %d", &key, &value); err != nil || key >= 1<<31 || value > sent {
		t.Errorf("want the stale read with a small key and a value of at most %d (%v):\n%s", sent, err, out)
	}
}
