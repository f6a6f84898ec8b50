package report

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"

	"nines/analysis/plot"
	"nines/analysis/report"
	"nines/cmd/internal/console"
	"nines/cmd/internal/exit"
	"nines/cmd/internal/resultdir"
	"nines/cmd/internal/scorecard"
	"nines/results"
)

// writeFigure writes one chart, and leaves the report as it is.
func (c *Command) writeFigure(ctx context.Context, t console.Terminal) error {
	if c.Against != "" || c.JSON || c.Tables || c.Histogram {
		return exit.BadInput(errors.New("--figure writes only a chart: remove --against, --json, --tables and --histogram"))
	}
	return c.Draw(t.Out, c.Quiet, func() ([]plot.Chart, error) { return chartsOf(ctx, t.Err, c.Dir) })
}

func chartsOf(ctx context.Context, warnings io.Writer, dir string) ([]plot.Chart, error) {
	if scorecard.IsDir(dir) {
		return scorecard.Charts(ctx, warnings, dir)
	}
	if series, err := results.OpenSeries(dir); err == nil {
		return nil, exit.BadInput(fmt.Errorf("%s has several runs: name one of its subdirectories: %s", dir, strings.Join(series.Runs, ", ")))
	}
	run, err := resultdir.Open(ctx, dir)
	if err != nil {
		return nil, err
	}
	if len(run.TrialDirs()) == 0 {
		return nil, exit.BadInput(fmt.Errorf("%s has no complete trial: to recover a watch, run nines report without --figure first", dir))
	}
	if err := run.NeedTrials("draw"); err != nil {
		return nil, exit.BadInput(err)
	}
	resultdir.WarnIfIncomplete(warnings, run.Run)
	return report.Charts(run.Manifest(), run.Summaries), nil
}
