package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"

	"nines/results"
)

// Besides 0, these exit codes of nines can follow a complete run.
const (
	exitViolation = 1
	exitInvalid   = 4
)

// finishedFile marks a complete run, and holds its exit code.
const finishedFile = "finished.json"

// measure returns the directory of a complete run of p whose exit code is 0 or accept. It runs only what
// is still missing.
func (b build) measure(ctx context.Context, p part, accept int) (string, error) {
	dir := filepath.Join(b.dir, p.name+"-"+digest(p.args))
	finished := filepath.Join(dir, finishedFile)
	if !exists(finished) {
		fmt.Printf("== %s: measuring in %s\n", p.name, dir)
		code, err := b.complete(p, dir)
		if ctx.Err() != nil {
			return "", fmt.Errorf("interrupted: to continue, run make reference PARTS=%s REV=%.8s", p.name, b.commit)
		}
		if err != nil {
			return "", err
		}
		if err := results.WriteJSON(finished, code); err != nil {
			return "", err
		}
	}
	var code int
	if err := readJSON(finished, &code); err != nil {
		return "", err
	}
	if code != 0 && code != accept {
		return "", fmt.Errorf("the run had exit code %d: read its report in %s, and then either add REV=%.8s ACCEPT=%d to "+
			"publish it, or remove that directory to measure again", code, dir, b.commit, code)
	}
	return dir, nil
}

// complete starts or resumes the run in dir. It returns an error unless the run is then complete.
func (b build) complete(p part, dir string) (code int, err error) {
	if err := b.checkServers(p.servers); err != nil {
		return 0, err
	}
	if p.program != "" {
		if _, err := b.inClone("go", "build", "-trimpath", "-o", b.dir, p.program); err != nil {
			return 0, err
		}
	}
	begun := exists(filepath.Join(dir, results.ManifestFile)) || exists(filepath.Join(dir, results.SeriesFile))
	resume := begun && p.kind == runKind
	if !resume && exists(dir) {
		kept := dir + ".unfinished"
		fmt.Printf("== %s cannot be resumed, and starts over. The last attempt is in %s\n", p.name, kept)
		if err := errors.Join(os.RemoveAll(kept), os.Rename(dir, kept)); err != nil {
			return 0, err
		}
	}
	out := []string{"--out", dir}
	switch {
	case p.kind == peersKind:
		return 0, b.runPeers(p.args, dir)
	case p.kind == scorecardKind:
		return b.runScorecard(slices.Concat(p.args, out))
	case resume:
		code, err = b.run(b.nines(), "run", []string{"--resume", dir})
	default:
		code, err = b.run(b.nines(), "run", slices.Concat(p.args, out))
	}
	if code == 0 && hasInvalidTrial(dir) { // all values are published, and not only those that decide the exit code
		code = exitInvalid
	}
	return code, errors.Join(err, checkComplete(dir))
}

// hasInvalidTrial reports whether a trial of the run or the series in dir failed a validity check.
func hasInvalidTrial(dir string) bool {
	ofRun, _ := filepath.Glob(filepath.Join(dir, results.TrialsDir, "*", results.TrialSummaryFile))
	ofSeries, _ := filepath.Glob(filepath.Join(dir, "*", results.TrialsDir, "*", results.TrialSummaryFile))
	return slices.ContainsFunc(append(ofRun, ofSeries...), func(path string) bool {
		var s struct{ Valid bool }
		return readJSON(path, &s) != nil || !s.Valid
	})
}

// runScorecard uses the binary that has every library.
func (b build) runScorecard(args []string) (int, error) {
	binary := filepath.Join(b.dir, "nines-dragonboat")
	if err := b.compile("contrib/dragonboat", binary); err != nil {
		return 0, err
	}
	return b.run(binary, "scorecard", args)
}

func (b build) run(binary, command string, args []string) (int, error) {
	cmd := exec.Command(binary, append([]string{command}, args...)...)
	cmd.Env = append(os.Environ(), "PATH="+b.dir+string(os.PathListSeparator)+os.Getenv("PATH"))
	cmd.Stdout = os.Stdout
	cmd.Stderr = os.Stderr
	err := cmd.Run()
	if code := cmd.ProcessState.ExitCode(); code == exitViolation || code == exitInvalid {
		return code, nil
	}
	return 0, err
}

// runPeers records the table of testbed/peers like the report of a run.
func (b build) runPeers(args []string, dir string) error {
	o := origin{
		Command:  append([]string{"go", "run", "-C", "testbed/peers", "."}, args...),
		Versions: results.Versions{Revision: b.commit, Go: runtime.Version()},
		Machine:  results.ThisMachine(os.TempDir()),
	}
	table, err := b.inClone(o.Command...)
	if err != nil {
		return err
	}
	if err := writeFile(filepath.Join(dir, "tables.md"), []byte("## "+peersTitle+"\n\n"+table+"\n")); err != nil {
		return err
	}
	return results.WriteJSON(filepath.Join(dir, results.ManifestFile), o)
}

// checkServers finds a missing server before the others have been measured for an hour.
func (b build) checkServers(names []string) error {
	if len(names) == 0 {
		return nil
	}
	out, err := output(b.dir, b.nines(), "doctor", "--json")
	if err != nil {
		return err
	}
	var doctor struct {
		Checks []struct{ Name, Status, Detail string }
	}
	if err := json.Unmarshal([]byte(out), &doctor); err != nil {
		return fmt.Errorf("nines doctor: %w", err)
	}
	var missing []error
	for _, c := range doctor.Checks {
		if !slices.Contains(names, c.Name) {
			continue
		}
		fmt.Printf("%s: %s\n", c.Name, c.Detail)
		if c.Status == "missing" {
			missing = append(missing, fmt.Errorf("%s: see nines doctor", c.Detail))
		}
	}
	return errors.Join(missing...)
}

// checkComplete returns an error unless every trial of the run or the series in dir is done. The trials
// of a missing server have failed.
func checkComplete(dir string) error {
	var problems []error
	if series, err := results.OpenSeries(dir); err == nil {
		for _, name := range series.Runs {
			problems = append(problems, checkComplete(filepath.Join(dir, name)))
		}
		return errors.Join(problems...)
	}
	var m results.Manifest
	if err := readJSON(filepath.Join(dir, results.ManifestFile), &m); err != nil {
		return err
	}
	if m.Ended == nil {
		return fmt.Errorf("%s is incomplete: repeat the command to continue", dir)
	}
	for _, e := range m.Trials {
		if e.State != results.Done {
			trial := filepath.Join(dir, results.TrialsDir, e.Trial)
			problems = append(problems, fmt.Errorf("a trial did not finish (%s): to repeat it, remove %q", e.Why, trial))
		}
	}
	return errors.Join(problems...)
}
