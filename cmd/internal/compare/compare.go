// Package compare implements nines compare.
package compare

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"

	"nines/analysis/compare"
	"nines/analysis/plot"
	"nines/analysis/report"
	"nines/cmd/internal/console"
	"nines/cmd/internal/exit"
	"nines/cmd/internal/figure"
	"nines/cmd/internal/resultdir"
	"nines/cmd/internal/thresholdreport"
	"nines/results"
)

// run compares the runs, prints the result, and evaluates the thresholds.
func (c *Command) run(ctx context.Context, t console.Terminal, checks *thresholdreport.Checks) error {
	chosen, err := c.metrics()
	if err = cmp.Or(err, c.checkFlags()); err != nil {
		return exit.BadInput(err)
	}
	if len(c.Dirs) == 1 {
		if err := checks.RefuseBaseline(); err != nil {
			return err
		}
	}
	runs, err := c.read(ctx)
	if err != nil {
		return exit.BadInput(err)
	}
	if c.SideBySide || len(runs) > 2 {
		return c.sideBySide(t, runs)
	}
	var sides [2]compare.Run // with --by system, the second is the zero value
	var result compare.Comparison
	if copy(sides[:], runs) == 1 {
		result, err = chosen.BySystem(sides[0], c.Against)
	} else if result, err = chosen.Runs(sides[0], sides[1]); errors.Is(err, compare.ErrNoPair) && !c.needsPairs() {
		return c.sideBySide(t, runs)
	}
	if err != nil {
		return exit.BadInput(err)
	}
	var judged []compare.Judgement
	for _, r := range checks.EvaluateCompared(&runs[len(runs)-1], &sides[0]) {
		judged = append(judged, compare.JudgementOf(r.WithWarnings()))
	}
	gates := checks.AgainstBaseline() // they can compare the runs even if noise made every trial invalid
	for _, gate := range gates {
		result.Adopt(gate)
	}
	charts := func() ([]plot.Chart, error) { return report.ComparisonCharts(&result, sides[0], sides[1]), nil }
	if err := c.Draw(t.Err, false, charts); err != nil {
		return err
	}
	if err := c.write(&result, judged, sides); err != nil {
		return err
	}
	switch {
	case c.JSON:
		err = printJSON(t.Out, &result, judged)
	case c.Markdown:
		err = printMarkdown(t.Out, &result, judged)
	default:
		err = c.present(t.Out, &result, judged)
	}
	if err == nil && result.Rows == 0 && len(gates) == 0 { // there was nothing to compare
		return exit.Status(exit.Invalid)
	}
	return err
}

// metrics returns the metrics that --metric selects.
func (c *Command) metrics() (compare.Chosen, error) {
	if c.Metric == nil {
		return compare.Usual(), nil
	}
	if slices.Equal(c.Metric, []string{"all"}) {
		return compare.Metrics(), nil
	}
	var chosen compare.Chosen
	var errs []error
	for _, name := range c.Metric {
		m, err := compare.FindMetric(name)
		if err != nil {
			errs = append(errs, fmt.Errorf("--metric: %w", err))
			continue
		}
		chosen = chosen.With(m)
	}
	return chosen, errors.Join(errs...)
}

// needsPairs reports whether a flag asks for the changes from a baseline, which runs side by side do not have.
func (c *Command) needsPairs() bool {
	return c.Threshold != nil || c.JUnit != "" || c.Metric != nil || c.JSON || c.Flags != figure.Flags{}
}

func (c *Command) checkFlags() error {
	const help = " (see: nines compare --help)"
	switch {
	case len(c.Dirs) == 1 && (c.By == "" || c.SideBySide):
		return errors.New("compare wants two or more results directories, or one with --by system" + help)
	case len(c.Dirs) > 1 && c.By != "":
		return errors.New("compare wants several results directories or --by system, not both" + help)
	case c.Against != "" && c.By == "":
		return errors.New("--against is for --by system" + help)
	case (c.SideBySide || len(c.Dirs) > 2) && c.needsPairs():
		return errors.New("runs side by side have no baseline, so --threshold, --junit, --metric, --json and --figure do not apply: use them on two runs, without --side-by-side")
	}
	return nil
}

// read reads the runs. An accepted partial view applies to the whole comparison, whose notes say what it covers.
func (c *Command) read(ctx context.Context) (runs []compare.Run, err error) {
	for _, dir := range c.Dirs {
		run, err := resultdir.ReadForComparison(ctx, dir)
		if err != nil {
			return nil, err
		}
		for i := range run.Trials {
			run.Trials[i].Summary.Facts.PartialViewAccepted = c.AcceptPartialView
		}
		runs = append(runs, run)
	}
	return runs, nil
}

func (c *Command) writesMarkdown() bool {
	return slices.Contains([]string{".md", ".markdown"}, strings.ToLower(filepath.Ext(c.Out)))
}

// write writes the file of --out, if that was given.
func (c *Command) write(result *compare.Comparison, judged []compare.Judgement, sides [2]compare.Run) error {
	if c.Out == "" {
		return nil
	}
	if c.writesMarkdown() {
		return results.WriteFile(c.Out, func(w io.Writer) error { return printMarkdown(w, result, judged) })
	}
	html, err := report.ComparisonPage(result, judged, sides[0], sides[1])
	if err != nil {
		return fmt.Errorf("make the page of the comparison: %w", err)
	}
	return results.WriteBytes(c.Out, html)
}

func printMarkdown(w io.Writer, result *compare.Comparison, judged []compare.Judgement) error {
	text, err := report.ComparisonMarkdown(result, judged)
	if err == nil {
		_, err = w.Write(text)
	}
	return err
}

func printJSON(w io.Writer, result *compare.Comparison, judged []compare.Judgement) error {
	if err := results.EncodeJSON(w, struct {
		*compare.Comparison
		Conditions []compare.Judgement `json:"conditions"`
	}{result, append([]compare.Judgement{}, judged...)}); err != nil {
		return fmt.Errorf("write the comparison: %w", err)
	}
	return nil
}

// present prints the summary, preceded by all metrics if --tables was given.
func (c *Command) present(w io.Writer, result *compare.Comparison, judged []compare.Judgement) error {
	if !c.Tables {
		more := []report.Place{{Name: "Full tables", Path: "--tables"}}
		if len(c.Dirs) == 2 {
			more = append(more, report.Place{Name: "Both runs on one page", Path: "--side-by-side"})
		}
		return report.EndingComparison(console.Styled(w), result, judged, console.ReportView(w, more...))
	}
	if err := report.Comparison(w, result, judged, console.Width(w)); err != nil {
		return err
	}
	fmt.Fprintln(w)
	return report.EndingComparison(console.Styled(w), result, judged, console.ReportView(w))
}
