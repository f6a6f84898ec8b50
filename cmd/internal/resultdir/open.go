package resultdir

import (
	"context"
	"errors"
	"fmt"
	"io/fs"

	"nines/analysis"
	"nines/analysis/episodes"
	"nines/analysis/stored"
	"nines/cmd/internal/exit"
	"nines/results"
)

// Open is [stored.Open], with the errors of a command.
func Open(ctx context.Context, dir string) (*stored.Run, error) {
	run, err := exit.InterruptibleValue(ctx, func() (*stored.Run, error) { return stored.Open(ctx, dir) })
	switch {
	case ctx.Err() != nil:
		return nil, exit.ErrInterrupted
	case err != nil:
		return nil, exit.BadInput(err)
	}
	return run, nil
}

// Summarize analyses a trial that has just been recorded, unless ctx ends meanwhile. If ctx has already ended, the user
// has stopped the measurement to get its results, so the analysis is completed.
func Summarize(ctx context.Context, dir string) (analysis.Summary, error) {
	if ctx.Err() != nil {
		return stored.Summarize(dir)
	}
	return exit.InterruptibleValue(ctx, func() (analysis.Summary, error) { return stored.Summarize(dir) })
}

// Published returns the episodes.json of a run that was published without its trials, as a reference result is. For any
// other run it returns nil.
func Published(run *results.Run) (*episodes.Set, error) {
	if len(run.TrialDirs()) > 0 {
		return nil, nil
	}
	set, err := episodes.Read(run.Path(results.EpisodesFile))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("%s has no complete trial and no %s", run.Dir(), results.EpisodesFile)
	}
	return &set, err
}
