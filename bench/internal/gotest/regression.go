package gotest

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"time"

	"nines/bench/explore"
	"nines/bench/run/virtualtime"
	"nines/internal/humanize"
)

// repeatLine says how often a saved scenario runs.
var repeatLine = regexp.MustCompile(`(?m)^repeat: *([1-9][0-9]{0,3})\s*$`)

var unsafeInNames = regexp.MustCompile(`[^\pL\pN_=-]+`)

func fileName(text string) string { return unsafeInNames.ReplaceAllString(text, "_") }

// save adds a scenario to the regression tests, and returns a line that says so.
func (s *searcher) save(kind, scenario string) string {
	path := filepath.Join(s.saved, fmt.Sprintf("%s-%.4x.yaml", fileName(kind), sha256.Sum256([]byte(scenario))))
	err := os.MkdirAll(s.saved, 0o755)
	if err == nil {
		err = os.WriteFile(path, []byte(scenario), 0o644)
	}
	if err != nil {
		return fmt.Sprintf("The scenario could not be saved: %v", err)
	}
	return "Saved as " + path + ", which now runs as a regression test."
}

// replayAll runs the saved scenarios until one fails.
func (s *searcher) replayAll(ctx context.Context) (lines []string, failed bool, err error) {
	paths, err := filepath.Glob(filepath.Join(s.saved, "*.yaml"))
	if len(paths) == 0 {
		return nil, false, err
	}
	crashes, err := watchForCrash("")
	if err != nil {
		return nil, false, err
	}
	defer crashes.close()
	for _, path := range paths {
		result, failed, err := s.replay(ctx, path, crashes)
		if err != nil {
			return lines, false, fmt.Errorf("%s: %w", path, err)
		}
		if lines = append(lines, path+": "+result); failed {
			return lines, true, nil
		}
	}
	return lines, false, nil
}

var virtualLine = regexp.MustCompile(`(?m)^time: virtual`)

// replay runs a saved scenario until it shows any finding. As in the search, the validity checks of a benchmark do not apply.
func (s *searcher) replay(ctx context.Context, path string, crashes *crashWatch) (result string, failed bool, err error) {
	file, err := os.ReadFile(path)
	if err != nil {
		return "", false, err
	}
	text, runs := string(file), explore.VirtualRuns
	if m := repeatLine.FindStringSubmatch(text); m != nil {
		runs, _ = strconv.Atoi(m[1]) // the pattern matches only small numbers
	}
	if !s.space.Virtual && virtualLine.MatchString(text) { // real time is a remedy for a hang, and is too slow for many runs
		text, runs = virtualLine.ReplaceAllString(text, "time: real"), 1
	}
	dir, err := os.MkdirTemp(s.artifacts, "nines-regression-")
	if err != nil {
		return "", false, err
	}
	defer os.Remove(dir) // unless a trial was kept in it
	if err := crashes.note("# " + path + "\n" + text); err != nil {
		return "", false, err
	}
	job := explore.Job{Scenario: text, Keep: filepath.Join(dir, explore.RunDir)}
	var state explore.State
	for run := 1; run <= runs; run++ {
		o, err := s.memory.Rerun(ctx, job, explore.Changes{Current: s.space})
		if stuck, ok := errors.AsType[*virtualtime.StuckError](err); ok {
			s.suspect = &suspect{scenario: text, stuckAt: stuck.At, path: path}
		}
		switch {
		case err != nil:
			return "", false, err
		case o.NotRun != "":
			return "", false, errors.New(o.NotRun)
		case o.Violation() != nil:
			const format = "failed in run %d of %d.\n%s\n%s\nDelete the file if the system need not tolerate these faults.\n%s"
			return fmt.Sprintf(format, run, runs, describe(*o.Violation()), text, reportLine(job.Keep, nil)), true, nil
		}
		state.Coverage.Trials++
		state.Coverage.Inconclusive += o.Coverage.Inconclusive
		state.Inconclusive = cmp.Or(o.Inconclusive, state.Inconclusive)
		if err := os.RemoveAll(job.Keep); err != nil {
			return "", false, err
		}
	}
	if !state.Conclusive() {
		return "too few runs reached a verdict. In the last: " + state.Inconclusive, true, nil
	}
	return "passed " + humanize.Count(runs, "run") + ".", false, nil
}

// A suspect is a trial whose virtual time stuck. Only real time tells a deadlock from a mutex whose holder sleeps.
type suspect struct {
	scenario string
	stuckAt  time.Duration
	path     string // its file, if it is a saved finding
}

// checkSuspect repeats the suspect in real time, and saves and describes its finding, if it has one. The trial ends soon after
// the point at which it stuck, because a later crash would end a deadlock.
func (s *searcher) checkSuspect(ctx context.Context) (lines []string, err error) {
	const margin = 2 * time.Second
	if s.suspect == nil {
		return nil, nil
	}
	crashes, err := watchForCrash(s.saved)
	if err != nil {
		return nil, err
	}
	defer crashes.close()
	text := s.suspect.scenario
	if err := crashes.note(text); err != nil {
		return nil, err
	}
	dir, err := os.MkdirTemp(s.artifacts, "nines-explore-")
	if err != nil {
		return nil, err
	}
	job := explore.Job{Scenario: virtualLine.ReplaceAllString(text, "time: real"), Keep: filepath.Join(dir, explore.RunDir)}
	o, err := s.memory.Rerun(ctx, job, explore.Changes{Current: s.space, Until: s.suspect.stuckAt + margin})
	if found := o.Violation(); found != nil {
		saved := "This is the regression test " + s.suspect.path + "."
		if s.suspect.path == "" {
			saved = s.save(found.Kind, text)
		}
		return []string{describe(*found), text, saved, reportLine(job.Keep, nil)}, err
	}
	if o.NotRun != "" {
		err = fmt.Errorf("%w: %s", explore.ErrNotRunning, o.NotRun)
	}
	return nil, errors.Join(err, os.RemoveAll(dir))
}
