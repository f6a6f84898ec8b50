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
	"nines/analysis/threshold"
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
	Metric, FailOn         []string
	JSON, Tables, Markdown bool
	Out                    string
	Checks                 *thresholdreport.Checks
	Figure                 figure.Flags
}

// Run compares the runs, prints the result, and evaluates the thresholds.
func (c *Request) Run(ctx context.Context, t console.Terminal) error {
	conditions, limits, wrong := c.conditions()
	chosen, err := c.metrics()
	if err := errors.Join(wrong, err); err != nil {
		return exit.BadInput(err)
	}
	if c.B == "" {
		if err := c.Checks.RefuseBaseline(); err != nil {
			return err
		}
	}
	for _, condition := range conditions {
		chosen = chosen.With(condition.Metric)
	}
	result, sides, err := c.compare(ctx, chosen)
	if err != nil {
		return exit.BadInput(err)
	}
	var judged []compare.Judgement
	for _, condition := range conditions {
		judged = append(judged, condition.Judge(&result)...)
	}
	later := &sides[1]
	if c.B == "" {
		later = &sides[0]
	}
	for _, limit := range limits {
		judged = append(judged, limit.Judge(later.Summaries())...)
	}
	judged = c.evaluate(judged, later, &sides[0])
	gated := false // a threshold compares the runs, which it can do even if noise made every trial invalid
	for _, text := range slices.Concat(c.FailOn, c.Checks.Thresholds) {
		gated = result.Adopt(text) || gated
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
	if err == nil && result.Rows == 0 && !gated { // there was nothing to compare
		return exit.Status(exit.Invalid)
	}
	return err
}

func statuses() map[compare.Outcome]threshold.Status {
	return map[compare.Outcome]threshold.Status{compare.Kept: threshold.Pass, compare.Broken: threshold.Fail, compare.Unjudged: threshold.Inconclusive}
}

// evaluate applies the thresholds, and returns the final results of --fail-on followed by theirs.
func (c *Request) evaluate(judged []compare.Judgement, run, baseline *compare.Run) []compare.Judgement {
	for _, j := range judged {
		c.Checks.AddShown(j.Condition, threshold.Result{Subject: j.Pair, Status: statuses()[j.Outcome], Detail: j.Why})
	}
	for i, r := range c.Checks.EvaluateCompared(run, baseline) {
		if i == len(judged) {
			judged = append(judged, compare.Judgement{Pair: r.Subject, Condition: r.Threshold})
		}
		j := &judged[i]
		j.Why = r.FullDetail()
		j.Sure = j.Sure && r.Status != threshold.Inconclusive
		for outcome, status := range statuses() {
			if status == r.Status {
				j.Outcome = outcome
			}
		}
	}
	return judged
}

// conditions parses --fail-on into conditions on the change between the runs, and limits on the later
// run alone.
func (c *Request) conditions() (changes []compare.Condition, limits []compare.Limit, err error) {
	var errs []error
	for _, text := range c.FailOn {
		c.Checks.WarnAboutFailOn(text)
		if compare.IsLimit(text) {
			if _, err := threshold.ParseFailOn(text, nil); err != nil {
				errs = append(errs, fmt.Errorf("--fail-on %w", err))
				continue
			}
			l, err := compare.ParseLimit(text)
			limits, errs = append(limits, l), append(errs, err)
			continue
		}
		condition, err := compare.ParseCondition(text)
		changes, errs = append(changes, condition), append(errs, err)
	}
	return changes, limits, errors.Join(errs...)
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
