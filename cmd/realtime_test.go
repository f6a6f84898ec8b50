package cmd

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"nines/adapters/protocol/raft"
	"nines/adapters/replica"
	"nines/adapters/system"
	"nines/analysis/scorecard"
	"nines/cmd/internal/exit"
	"nines/internal/testenv"
	"nines/results"
)

const declaresLocker = "NINES_TEST_LOCKER"

// outsideSystems returns what this process declares when it stands in for nines.
func outsideSystems() []system.System {
	if os.Getenv(declaresListed) != "" {
		return listedSystems()
	}
	if os.Getenv(declaresLocker) == "" {
		return nil
	}
	base, _ := raft.System().With(nil) // its own tests cover the declaration
	return []system.System{{Name: "locker", Deduplicates: true, Open: func(env replica.Env) (replica.Replica, error) {
		var log lockedLog
		time.AfterFunc(time.Second, log.sync)
		time.AfterFunc(time.Second, log.sync)
		return base.Open(env)
	}}}
}

type lockedLog struct{ mu sync.Mutex }

func (l *lockedLog) sync() {
	l.mu.Lock()
	defer l.mu.Unlock()
	time.Sleep(time.Millisecond)
}

// withLocker returns a command of a binary with a system that holds a mutex while it waits.
func withLocker(t *testing.T, args ...string) *exec.Cmd {
	t.Helper()
	testenv.Slow(t)
	t.Parallel()
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	cmd := exec.CommandContext(t.Context(), self, append(args, "--systems", "locker", "--out", "out")...)
	cmd.Dir = t.TempDir()
	cmd.Env = append(os.Environ(), declaresLocker+"=on")
	return cmd
}

// namesLock reports whether text, which may be wrapped, names the mutex and its holder.
func namesLock(text string) bool {
	return strings.Contains(strings.Join(strings.Fields(text), " "), "waits for the mutex l.mu, which cmd.(*lockedLog).sync")
}

func TestStuckVirtualTimeIsToldOnce(t *testing.T) {
	for _, c := range []struct {
		command string
		code    int
	}{
		{"run scorecard-partial", exit.Invalid},
		{"explore --jobs 1", exit.Usage},
		{"scorecard --quick --set time=virtual", exit.Usage},
	} {
		t.Run(c.command, func(t *testing.T) {
			cmd := withLocker(t, strings.Fields(c.command)...)
			out, _ := cmd.CombinedOutput()                                           // the exit code is compared
			trials, _ := filepath.Glob(filepath.Join(cmd.Dir, "out", "trials", "*")) // the run has two cells, and no continuation
			if cmd.ProcessState.ExitCode() != c.code || !namesLock(string(out)) || len(trials) > 2 {
				t.Errorf("%v with the trials %v, want exit code %d and the lock:\n%s", cmd.ProcessState, trials, c.code, out)
			}
		})
	}
}

func TestScorecardGoesOnInRealTime(t *testing.T) {
	cmd := withLocker(t, "scorecard", "--quick", "--set", "faults=[{at: 1s, for: 1s, fault: crash(leader), episodes: 1, recover: 5s, rest: 1s}]")
	var out strings.Builder
	cmd.Stderr = &out
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	dir := filepath.Join(cmd.Dir, "out")
	inRealTime := func() bool {
		run, err := results.Open(filepath.Join(dir, "locker", scorecard.FaultStep))
		if err != nil || len(run.TrialDirs()) == 0 {
			return false
		}
		trial, err := results.ReadTrial(run.TrialDirs()[0])
		return err == nil && !trial.Facts.Virtual && trial.Facts.Failure == ""
	}
	for deadline := time.Now().Add(3 * time.Minute); !inRealTime(); time.Sleep(200 * time.Millisecond) {
		if time.Now().After(deadline) {
			t.Error("no trial was completed in real time")
			break
		}
	}
	_ = cmd.Process.Signal(os.Interrupt) // the other faults would add nothing
	_ = cmd.Wait()
	var card scorecard.Card
	err := results.ReadJSON(filepath.Join(dir, scorecard.File), "nines scorecard", &card)
	if err != nil || !namesLock(card.Rows[0].Stuck) || !namesLock(out.String()) {
		t.Fatalf("want the lock in the output and in %+v (%v):\n%s", card.Rows, err, &out)
	}
	if card.Rows[0].Plans(scorecard.HotKeyStep) {
		t.Errorf("the steps %v need virtual time, and would count as missing", card.Rows[0].Planned)
	}
}
