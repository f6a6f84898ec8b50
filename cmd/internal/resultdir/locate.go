package resultdir

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"nines/analysis/stored"
	"nines/cmd/internal/exit"
	"nines/internal/text"
	"nines/results"
)

// LocateTrial returns the trial directory that a path refers to. The path may be a trial, its
// samples.parquet, or a run, in which name selects a trial unless there is only one. It returns "" for
// any other file.
func LocateTrial(path, name string) (dir string, err error) {
	if path == text.Stdin {
		return "", nil
	}
	info, err := os.Stat(path)
	if err != nil {
		return "", exit.BadInput(err)
	}
	if !info.IsDir() {
		dir = filepath.Dir(path)
		if filepath.Base(path) == results.SamplesFile && isTrial(dir) {
			return dir, nil
		}
		return "", nil
	}
	if isTrial(path) {
		return path, nil
	}
	run, err := results.Open(path)
	if err != nil {
		if theirs := filepath.Join(path, "history.edn"); IsFile(theirs) {
			return "", exit.BadInput(fmt.Errorf("%s is a Jepsen results directory: use %s", path, theirs))
		}
		return "", exit.BadInput(fmt.Errorf("%w; it is not a trial directory either, because it has no %s", err, results.FactsFile))
	}
	var names []string
	for _, d := range run.TrialDirs() {
		names = append(names, filepath.Base(d))
		if filepath.Base(d) == name {
			return d, nil
		}
	}
	switch {
	case name != "":
		return "", exit.BadInput(fmt.Errorf("%s has no trial %s: it has %s", path, name, strings.Join(names, ", ")))
	case len(names) == 1 && len(run.Manifest().Trials) == 1: // otherwise it would pass for the whole run
		return run.TrialDirs()[0], nil
	case len(names) == 0:
		stored.FindGaps(run, nil)
		m := run.Manifest()
		return "", exit.BadInput(errors.Join(fmt.Errorf("%s has no complete trial", path), m.Damage()))
	}
	return "", exit.BadInput(fmt.Errorf("%s has %d trials: name one, such as %s", path, len(run.Manifest().Trials), run.TrialDirs()[0]))
}

func isTrial(dir string) bool {
	return IsFile(filepath.Join(dir, results.FactsFile)) || IsFile(filepath.Join(dir, results.FilesFile))
}

// HasTrials reports whether a directory has trials, even if it has lost its manifest.
func HasTrials(dir string) bool {
	trials, _ := fs.Glob(os.DirFS(dir), results.TrialsDir+"/*/"+results.FactsFile) // the pattern is valid
	return trials != nil
}

// IsFile reports whether there is a file at path.
func IsFile(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}
