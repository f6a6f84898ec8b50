package cmd

import (
	"context"

	"nines/cmd/internal/console"
	"nines/cmd/internal/exit"
	"nines/cmd/internal/runner"
	"nines/cmd/internal/watcher"
)

type reportCmd struct {
	Dir     string `arg:"" predictor:"directory" help:"Results directory of a run, of several runs that were started together, or of a scorecard."`
	Against string `xor:"print" placeholder:"DIR2" help:"Results directory of another run. Compares the run in real time with the run in virtual time, on the terminal and in the report."`
	output
}

// Help returns the details for nines report --help.
func (*reportCmd) Help() string {
	return "Recomputes all metrics and verdicts from the recorded files, and rewrites the report. No trial is run. It also recovers a watch that was killed or ran out of disk space. The exit code reflects the recorded results." +
		examples(
			"nines report results/quickstart-20260101-120000",
			"nines report results/quickstart-20260101-120000 --tables",
		) +
		exitCodes(codes{
			exit.Violation:   "A consistency violation, or a negative control with the wrong verdict.",
			exit.Usage:       "Invalid input, or the directory has no complete trial.",
			exit.Invalid:     "An invalid trial, an inconclusive verdict, or a search without a knee.",
			exit.Interrupted: interrupted,
		})
}

func (c *reportCmd) Run(ctx context.Context, t console.Terminal) error {
	return exit.Interruptible(ctx, func() error {
		if err := watcher.Recover(ctx, c.Dir, t.Err); err != nil {
			return err
		}
		return runner.Report(ctx, t, runner.ReportRequest{Dir: c.Dir, Against: c.Against, Output: c.output.mode()})
	})
}
