package watch

import (
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"

	"nines/bench"
	"nines/bench/run/setup"
	"nines/bench/trial"
	"nines/cmd/internal/runner"
	"nines/results"
)

// Recover completes the results of a watch that could not do so itself, for example because it was
// killed. It does nothing for any other directory. Notes for the user go to notes.
func Recover(ctx context.Context, dir string, notes io.Writer) error {
	path := filepath.Join(dir, checkpointFile)
	if _, err := os.Stat(path); err != nil {
		return nil
	}
	lock, err := runner.LockDir(ctx, dir, 0, nil)
	if err != nil {
		return err
	}
	defer lock.Close()
	var c checkpoint
	if err := results.ReadJSON(path, "checkpoint of a watch", &c); err != nil {
		return err
	}
	run, err := results.Open(dir)
	if err != nil {
		return err
	}
	if len(run.TrialDirs()) == 0 {
		if err := c.rebuild(run); err != nil {
			return fmt.Errorf("recover the unfinished watch in %s: %w", dir, err)
		}
		if c.Keys != "" {
			fmt.Fprintf(notes, "The watch may have left its keys below %s in the cluster. nines cleanup removes them.\n", c.Keys)
		}
	}
	_, _, err = c.session(run).complete(ctx, c.Outages, c.Facts.Started.Add(c.Facts.Duration))
	return err
}

// samples passes the samples in a log to do, and then those that the log did not have at the checkpoint.
func (c *checkpoint) samples(log io.Reader, do func([]bench.Sample) error) error {
	err := readSampleLog(log, func(batch []bench.Sample) error { return do(slices.DeleteFunc(batch, c.Unrecorded.Has)) })
	if err != nil {
		return err
	}
	return do(slices.Clone(c.Unrecorded))
}

// rebuild writes the trial from the checkpoint and the sample log.
func (c *checkpoint) rebuild(run *results.Run) error {
	log, err := os.Open(run.Path(sampleLogFile))
	if err != nil {
		return err
	}
	defer log.Close()
	f := c.Facts
	f.Kind = results.WatchKind // the checkpoint of an earlier release has none
	f.Interrupted = &results.Interrupted{Planned: c.For, Why: "the process was killed or could not write its results"}
	f.Cut = c.Keys != "" // the history is incomplete: a read may have seen an unrecorded write
	entry := results.Entry{Trial: f.Trial, System: f.System, Repeat: 1}
	_, err = setup.WriteTrial(run, entry, nil, func(files *results.Trial) (trial.Result, error) {
		err := c.samples(log, func(batch []bench.Sample) error {
			batch = slices.DeleteFunc(batch, func(s bench.Sample) bool { return s.Due >= f.Duration })
			for i := range batch {
				if batch[i].Class == bench.Main {
					f.Offered++
				}
			}
			return files.Samples.Record(batch)
		})
		return trial.Result{Facts: f, Faults: c.Faults, Events: c.Events}, err
	})
	return err
}
