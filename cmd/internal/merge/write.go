package merge

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"time"

	"nines/cmd/internal/exit"
	"nines/cmd/internal/resultdir"
	"nines/cmd/internal/sliceset"
	"nines/results"
)

// write copies the complete trials to dir and writes the manifest, in place of those of an earlier merge. It writes no
// report. dir must be that of [sliceset.Set.OpenOut], or below it.
func (r *slicedRun) write(ctx context.Context, dir string, flags *results.ThresholdFlags) (*results.Run, error) {
	if err := r.set.CheckOutside(dir); err != nil { // it may be a symbolic link
		return nil, exit.BadInput(err)
	}
	if err := removeEarlier(dir); err != nil {
		return nil, fmt.Errorf("replace the earlier merge: %w", err)
	}
	if err := os.MkdirAll(filepath.Join(dir, results.TrialsDir), 0o755); err != nil {
		return nil, err
	}
	for i := range r.trials {
		if err := r.trials[i].copyTo(ctx, r.subdir, dir); err != nil {
			return nil, exit.BadInput(err)
		}
	}
	if err := results.WriteJSON(filepath.Join(dir, results.ManifestFile), r.manifest(flags)); err != nil {
		return nil, err
	}
	return results.Open(dir)
}

// removeEarlier removes the manifest first, so that an interrupted merge does not pass for a run.
func removeEarlier(dir string) error {
	for _, name := range []string{
		results.ManifestFile, results.TrialsDir, results.ThresholdsFile, results.EpisodesFile,
		results.SummaryFile, results.BenchFile, results.TablesFile, results.ReportFile, results.ChartsDir,
	} {
		if err := os.RemoveAll(filepath.Join(dir, name)); err != nil {
			return err
		}
	}
	return nil
}

func (t *trial) copyTo(ctx context.Context, subdir, dir string) error {
	if !t.isComplete() {
		return nil
	}
	target := resultdir.TrialPath(dir, t.Trial)
	err := sliceset.Copy(ctx, t.from.Dir, resultdir.TrialPath(subdir, t.Trial), target)
	if errors.Is(err, fs.ErrNotExist) && t.from.manifest.Ended == nil { // a running slice has set the trial aside
		t.State, t.Why = results.Planned, ""
		return os.RemoveAll(target)
	}
	return err
}

// manifest returns that of the whole run. It has an end only if every slice is complete.
func (r *slicedRun) manifest(flags *results.ThresholdFlags) *results.Manifest {
	m := r.inputs[0].manifest
	m.ThresholdFlags = flags
	m.Slice, m.Workdir, m.Command = results.Slice{}, "", results.Slice{}.Command(m.Command)
	m.Trials, m.Resumed, m.Kernels, m.OtherBuilds, m.ResumedOn = nil, nil, nil, nil, nil
	if at := slices.IndexFunc(r.trials, trial.isComplete); at >= 0 {
		m.Machine = r.trials[at].from.manifest.Machine
	}
	for _, t := range r.trials {
		m.Trials = append(m.Trials, t.Entry)
	}
	m.Merged = nil
	for index := 1; index <= r.set.Count; index++ {
		m.Merged = append(m.Merged, r.describe(results.Slice{Index: index, Count: r.set.Count}))
	}
	var ended time.Time
	for i, s := range r.inputs {
		own := &s.manifest
		if i > 0 && reflect.DeepEqual(own, &r.inputs[i-1].manifest) { // a copy
			continue
		}
		m.Resumed = append(m.Resumed, own.Resumed...)
		m.OtherBuilds = append(m.OtherBuilds, own.OtherBuilds...)
		if own.Started.Before(m.Started) {
			m.Started = own.Started
		}
		if own.Ended != nil && own.Ended.After(ended) {
			ended = *own.Ended
		}
	}
	if m.Ended = nil; m.Incomplete() == "" {
		m.Ended = &ended
	}
	return &m
}

// describe returns the machine of a slice's first trial, and whether the slice is complete.
func (r *slicedRun) describe(slice results.Slice) results.MergedSlice {
	merged := results.MergedSlice{Slice: slice}
	if all := r.set.Attempts(slice); len(all) > 0 {
		merged.Machine = &r.inputOf(all[0]).manifest.Machine
	}
	finished := r.set.Finished(slice, func(in sliceset.Input) bool {
		own := &r.inputOf(in).manifest
		return own.Ended != nil || len(own.Trials) == 0
	})
	for _, t := range slices.Backward(r.trials) {
		if t.from != nil && t.from.Slice == slice {
			merged.Machine, finished = &t.from.manifest.Machine, finished && t.isComplete()
		}
	}
	if !finished {
		merged.ToComplete = r.set.ToComplete(slice)
	}
	return merged
}
