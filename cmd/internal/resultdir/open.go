package resultdir

import (
	"context"

	"nines/analysis"
	"nines/analysis/stored"
	"nines/cmd/internal/exit"
)

// Open is [stored.Open], with the errors of a command.
func Open(ctx context.Context, dir string) (*stored.Run, error) {
	return openWith(ctx, dir, stored.Open)
}

func openWith(ctx context.Context, dir string, open func(context.Context, string) (*stored.Run, error)) (*stored.Run, error) {
	run, err := exit.InterruptibleValue(ctx, func() (*stored.Run, error) { return open(ctx, dir) })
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
