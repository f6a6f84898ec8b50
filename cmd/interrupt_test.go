package cmd

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"nines/analysis"
	"nines/cmd/internal/exit"
	"nines/results"
	"nines/testbed/support/clitest"
	"nines/testbed/support/golden"
)

// Two signals in quick succession count as one.
func TestHandleSignals(t *testing.T) {
	for after, want := range map[time.Duration]string{duplicateSignalWindow / 10: "ends", 2 * duplicateSignalWindow: "ends exits"} {
		synctest.Test(t, func(t *testing.T) {
			signals := make(chan os.Signal, 2)
			var did string
			go handleSignals(signals, func() { did = "ends" }, func() { did += " exits" })
			signals <- syscall.SIGTERM
			synctest.Wait()
			time.Sleep(after)
			signals <- syscall.SIGTERM
			synctest.Wait()
			if did != want {
				t.Errorf("a second signal after %v: it %s, want it %s", after, did, want)
			}
			close(signals)
		})
	}
}

// TestInterruptedAlone interrupts the only trial of a run during a fault. The partial trial must be kept
// and reported, and cannot be resumed.
func TestInterruptedAlone(t *testing.T) {
	clitest.Slow(t)
	dir := filepath.Join(t.TempDir(), "run")
	p := startProcess(t, shortRunArgs(dir, "--systems", "paxos", "--set", "duration=1m", "--metrics", "127.0.0.1:0",
		"--set", "faults=[{at: 200ms, for: 40s, fault: kill(leader)}, {at: 50s, for: 1s, fault: isolate(leader)}]")...)
	messages := golden.Open(t)
	awaitMetrics(t, p, "more than a second has been measured", func(values map[string]float64) bool {
		return values[series(`nines_operations_due_total{trial="paxos-1",system="paxos",period="measured"}`)] > 1200
	})
	code, took := p.signal(t, syscall.SIGINT)
	if code != exit.Interrupted || strings.Contains(finalError(t, p.err.String()), "--resume") {
		t.Errorf("exit code %d after %v: %s", code, took, &p.err)
	}
	messages.Check(t, "interrupted", finalError(t, p.err.String()))
	f := clitest.TrialFacts(t, dir, "paxos-1")
	if f.Failure != "" || f.Duration < time.Second || f.Duration > 50*time.Second || f.Offered == 0 || len(f.Statuses) != 3 {
		t.Errorf("%+v", f)
	}
	if cut := f.Interrupted; cut == nil || cut.Planned != time.Minute || !slices.Equal(cut.Missed, []string{"isolate(leader)"}) {
		t.Errorf("the interruption is recorded as %+v", cut)
	}
	tables, err := os.ReadFile(filepath.Join(dir, results.TablesFile))
	if says := analysis.Interrupted(&f, 1); err != nil || !strings.Contains(string(tables), says) {
		t.Errorf("%v; the tables do not say %q:\n%.600s", err, says, tables)
	}
	run, err := results.Open(dir)
	if err != nil || run.Manifest().Ended != nil {
		t.Errorf("%v; the manifest says that the run came to its end", err)
	}
	clitest.WantNoLeftovers(t, dir)
	_, errs, code := nines(t, "run", "--resume", dir)
	if code != exit.Usage || !strings.Contains(errs, "nines run steady ") {
		t.Errorf("exit code %d: %s", code, errs)
	}
	messages.Check(t, "resumed", errs)
}
