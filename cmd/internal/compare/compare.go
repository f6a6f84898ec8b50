// Package compare implements nines compare.
package compare

import (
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

// A Request holds the arguments of nines compare, whose help describes them.
type Request struct {
	A, B, By, Against      string
	Metric                 []string
	JSON, Tables, Markdown bool
	Out                    string
	Checks                 *thresholdreport.Checks
	Figure                 figure.Flags
}

// Run compares the runs, prints the result, and evaluates the thresholds.
func (c *Request) Run(ctx context.Context, t console.Terminal) error {
	chosen, err := c.metrics()
	if err != nil {
		return exit.BadInput(err)
	}
	if c.B == "" {
		if err := c.Checks.RefuseBaseline(); err != nil {
			return err
		}
	}
	result, sides, err := c.compare(ctx, chosen)
	if err != nil {
		return exit.BadInput(err)
	}
	var judged []compare.Judgement
	later := &sides[1]
	if c.B == "" {
		later = &sides[0]
	}
	for _, r := range c.Checks.EvaluateCompared(later, &sides[0]) {
		judged = append(judged, compare.JudgementOf(r.WithWarnings()))
	}
	gates := c.Checks.AgainstBaseline() // they can compare the runs even if noise made every trial invalid
	for _, gate := range gates {
		result.Adopt(gate)
	}
	charts := func() ([]plot.Chart, error) { return report.ComparisonCharts(&result, sides[0], sides[1]), nil }
	if err := c.Figure.Draw(t.Err, false, charts); err != nil {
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
func (c *Request) metrics() (compare.Chosen, error) {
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

// compare reads and compares the runs, and also returns them. With --by system, sides[1] is the zero
// value.
func (c *Request) compare(ctx context.Context, chosen compare.Chosen) (result compare.Comparison, sides [2]compare.Run, err error) {
	switch {
	case c.B == "" && c.By == "":
		return result, sides, errors.New("compare wants two results directories, or one with --by system (see: nines compare --help)")
	case c.B != "" && c.By != "":
		return result, sides, errors.New("compare wants two results directories or --by system, not both (see: nines compare --help)")
	case c.Against != "" && c.By == "":
		return result, sides, errors.New("--against is for --by system (see: nines compare --help)")
	}
	if sides[0], err = c.read(ctx, c.A); err != nil {
		return result, sides, err
	}
	if c.B == "" {
		result, err = chosen.BySystem(sides[0], c.Against)
		return result, sides, err
	}
	if sides[1], err = c.read(ctx, c.B); err != nil {
		return result, sides, err
	}
	result, err = chosen.Runs(sides[0], sides[1])
	return result, sides, err
}

// read reads one side. An accepted partial view applies to the whole comparison, whose notes say what it covers.
func (c *Request) read(ctx context.Context, dir string) (compare.Run, error) {
	run, err := resultdir.ReadForComparison(ctx, dir)
	for i := range run.Trials {
		run.Trials[i].Summary.Facts.PartialViewAccepted = c.Checks.AcceptPartialView
	}
	return run, err
}

// write writes the file of --out, if that was given.
func (c *Request) write(result *compare.Comparison, judged []compare.Judgement, sides [2]compare.Run) error {
	if c.Out == "" {
		return nil
	}
	if ext := strings.ToLower(filepath.Ext(c.Out)); ext == ".md" || ext == ".markdown" {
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
func (c *Request) present(w io.Writer, result *compare.Comparison, judged []compare.Judgement) error {
	if !c.Tables {
		return report.EndingComparison(console.Styled(w), result, judged, console.ReportView(w, report.Place{Name: "Full tables", Path: "--tables"}))
	}
	if err := report.Comparison(w, result, judged, console.Width(w)); err != nil {
		return err
	}
	fmt.Fprintln(w)
	return report.EndingComparison(console.Styled(w), result, judged, console.ReportView(w))
}
