package runner

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"path/filepath"
	"slices"
	"strconv"
	"time"

	"nines/bench/run/assembly"
	"nines/bench/scenario"
	"nines/cmd/internal/console"
	"nines/cmd/internal/exit"
	"nines/cmd/internal/resultdir"
	"nines/cmd/internal/trialproc"
	"nines/internal/buildid"
	"nines/results"
)

// reopen locks and opens a results directory in order to resume its run.
func reopen(ctx context.Context, dir string, show *console.Display, outside ...scenario.SystemEntry) (*LockedRun, *scenario.Scenario, error) {
	lock, err := LockDir(ctx, dir, 3*trialproc.GracePeriod, func() { show.Line("waiting for the last trial of the run to end") })
	if errors.Is(err, fs.ErrNotExist) {
		err = exit.BadInput(err)
	}
	if err != nil {
		return nil, nil, err
	}
	h := &LockedRun{lock: lock, Undo: func() bool { return false }}
	s, err := h.open(dir, outside...)
	if err != nil {
		h.Release()
		return nil, nil, err
	}
	m := h.Run.Manifest()
	m.ScenarioWarnings = nil // the outline of the run shows them
	m.OtherBuilds = nil      // the preflight has warned, and the report lists them
	for _, line := range m.Warnings() {
		show.Line("warning: %s", line)
	}
	return h, s, nil
}

// open reads the manifest. The directory must be locked first, because another process may have been
// writing to it.
func (h *LockedRun) open(dir string, outside ...scenario.SystemEntry) (s *scenario.Scenario, err error) {
	if h.Run, err = results.Open(dir); err != nil {
		return nil, exit.BadInput(err)
	}
	now := results.ThisMachine(dir)
	if s, err = resumableScenario(h.Run, now, outside...); err != nil {
		return nil, err
	}
	if err := h.Run.ResumeOn(now); err != nil {
		return nil, err
	}
	return s, h.Run.Resume(time.Now(), now.Kernel)
}

// CanResume reports whether dir has a run that this build can resume on this machine.
func CanResume(dir string, outside ...scenario.SystemEntry) bool {
	run, err := results.Open(dir)
	if err != nil || resultdir.Interrupted(run) {
		return false
	}
	_, err = resumableScenario(run, results.ThisMachine(dir), outside...)
	return err == nil
}

// resumableScenario returns the scenario of a run, or an error if this version on this machine cannot
// resume it.
func resumableScenario(run *results.Run, here results.Machine, outside ...scenario.SystemEntry) (*scenario.Scenario, error) {
	m := run.Manifest()
	if m.Search != nil {
		return nil, exit.BadInput(fmt.Errorf("%s is a saturation search, which cannot be resumed; start again with: %s", run.Dir(), m.CommandLine()))
	}
	if m.Merged != nil {
		return nil, exit.BadInput(fmt.Errorf("%s was merged from slices, and cannot be resumed: complete the slices, and merge them again", run.Dir()))
	}
	path := run.Path(results.ManifestFile)
	s, err := scenario.Recall(path, []byte(m.Scenario), assembly.Catalog(outside...))
	if err == nil {
		if missing := assembly.CheckDeclared(s); missing != nil {
			return nil, exit.BadInput(fmt.Errorf("%s: %w", run.Dir(), missing))
		}
	}
	if how := otherVersion(m.Versions, results.BuildVersions()); how != "" {
		return nil, exit.BadInput(fmt.Errorf("%s was started by another version (%s), so the trials would not be comparable; resume with that version, or start again with: %s",
			run.Dir(), how, m.CommandLine()))
	}
	// The trials of a run are spread over machines anyway if it has slices.
	mayMove := err == nil && !m.Slice.IsZero() && !hasBegunGroup(run, s)
	if how := otherMachine(*cmp.Or(m.ResumedOn, &m.Machine), here); how != "" && !mayMove {
		return nil, exit.BadInput(fmt.Errorf("%s was started on another machine (%s), so the trials would not be comparable; resume on that machine, or start again with: %s",
			run.Dir(), how, m.CommandLine()))
	}
	if err != nil { // another version is the better explanation
		return nil, fmt.Errorf("the scenario in %s: %w", path, err)
	}
	return s, nil
}

// otherVersion describes the first difference between two builds of nines, or returns "". Different build IDs
// are no such difference, because the same sources get another ID with other compiler flags.
func otherVersion(was, is results.Versions) string {
	if text := differs([]pair{
		{"nines", was.Nines, is.Nines},
		{"revision", was.Revision, is.Revision},
		{"uncommitted changes", fmt.Sprint(was.Modified), fmt.Sprint(is.Modified)},
		{"Go", was.Go, is.Go},
	}); text != "" {
		return text
	}
	for _, module := range slices.Sorted(maps.Keys(was.Modules)) {
		if module != buildid.Module && is.Modules[module] != was.Modules[module] {
			return fmt.Sprintf("%s %s, and this is %s", module, was.Modules[module], cmp.Or(is.Modules[module], "without"))
		}
	}
	if was.Modules[buildid.Module] == "" && is.Modules[buildid.Module] != "" {
		return "an earlier release, which did not identify its binary"
	}
	return ""
}

// otherMachine describes the first relevant difference between two machines, or returns "". A kernel
// update does not stop a run that lasts for days. It is recorded and shown in the report instead.
func otherMachine(was, is results.Machine) string {
	return differs([]pair{
		{"CPU", was.CPU, is.CPU},
		{"cores", strconv.Itoa(was.Cores), strconv.Itoa(is.Cores)},
	})
}

// pair is a property with its recorded and its current value.
type pair struct{ what, was, is string }

// differs describes the first property that has changed, or returns "".
func differs(pairs []pair) string {
	for _, p := range pairs {
		if p.was != p.is {
			return fmt.Sprintf("%s %s, and this is %s", p.what, cmp.Or(p.was, "unknown"), cmp.Or(p.is, "unknown"))
		}
	}
	return ""
}

// pendingIn reads what remains of the run, or the series of runs, in dir. It changes nothing there.
func pendingIn(dir string, outside ...scenario.SystemEntry) (all []Pending, err error) {
	dirs := []string{dir}
	if head, err := results.OpenSeries(dir); err == nil {
		dirs = nil
		for _, name := range head.Runs {
			dirs = append(dirs, filepath.Join(dir, name))
		}
	} else if !errors.Is(err, fs.ErrNotExist) {
		return nil, exit.BadInput(err)
	}
	for _, dir := range dirs {
		r := Pending{}
		if r.resumed, err = results.Open(dir); err != nil {
			return nil, exit.BadInput(err)
		}
		if r.Scenario, err = resumableScenario(r.resumed, results.ThisMachine(dir), outside...); err != nil {
			return nil, err
		}
		for _, trial := range r.resumed.TrialDirs() {
			if _, err := results.Verify(trial); err != nil {
				return nil, exit.BadInput(fmt.Errorf("%w: restore the files, or move that directory elsewhere to run the trial again", err))
			}
		}
		share := resultdir.ShareOf(r.resumed)
		r.slice = share.Slice
		if _, r.Trials, err = splitComplete(dir, share.Of(assembly.Plan(r.Scenario))); err != nil {
			return nil, err
		}
		all = append(all, r)
	}
	return all, nil
}
