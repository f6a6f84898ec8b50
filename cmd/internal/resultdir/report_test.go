package resultdir

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"nines/analysis"
	"nines/cmd/internal/console"
	"nines/results"
	"nines/testbed/support/clitest"
	"nines/testbed/support/golden"
)

func newRun(t *testing.T) *results.Run {
	t.Helper()
	run, _, err := CreatePlanned(filepath.Join(t.TempDir(), "run"), clitest.Scenario(t, "{systems: [single]}"), nil, nil)
	if err != nil {
		t.Fatal(err)
	}
	return run
}

// A report that cannot be written is an error that names the command to try again.
func TestFinishWithoutReport(t *testing.T) {
	run := newRun(t)
	if err := os.Mkdir(run.Path(results.SummaryFile), 0o755); err != nil {
		t.Fatal(err)
	}
	_, _, err := Finish(run, nil, true)
	if err == nil || !strings.Contains(err.Error(), "nines report "+run.Dir()) {
		t.Fatalf("error %v", err)
	}
	golden.Open(t).Check(t, "error", strings.Replace(err.Error(), errors.Unwrap(err).Error(), "CAUSE", 1))
}

// TestPrintNotes checks that the results mention what was unusual about a trial. The golden messages are the
// lines that an ordinary trial does not have.
func TestPrintNotes(t *testing.T) {
	messages := golden.Open(t)
	run := newRun(t)
	printed := func(f results.Facts) string {
		f.Trial, f.System, f.Repeat, f.Duration = "single-1", "single", 1, time.Second
		var out strings.Builder
		all := []analysis.Summary{{Facts: f, Valid: true, Verdict: analysis.VerdictOK}}
		if err := Print(&out, console.Mode{Tables: true, Verbose: true}, run, all, nil); err != nil {
			t.Fatal(err)
		}
		return out.String()
	}
	ordinary := printed(results.Facts{})
	for name, f := range map[string]results.Facts{
		"restarted":   {Restarted: []string{"healthy baseline"}},
		"load agents": {Agents: []results.Agent{{Error: time.Millisecond}, {Error: time.Millisecond}}},
	} {
		var notes strings.Builder
		for line := range strings.Lines(printed(f)) {
			if !strings.Contains(ordinary, line) {
				notes.WriteString(line)
			}
		}
		if notes.Len() == 0 {
			t.Errorf("%s: the results are those of an ordinary trial", name)
		}
		messages.Check(t, name, notes.String())
	}
}
