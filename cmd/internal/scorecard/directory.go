package scorecard

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"time"

	"nines/analysis"
	"nines/analysis/plot"
	"nines/analysis/project"
	"nines/analysis/project/rates"
	"nines/analysis/report"
	"nines/analysis/saturation"
	"nines/analysis/scorecard"
	"nines/cmd/internal/console"
	"nines/cmd/internal/exit"
	"nines/cmd/internal/explore"
	"nines/cmd/internal/resultdir"
	"nines/internal/text"
	"nines/results"
)

// errNoStep means that a scorecard has nothing to report.
var errNoStep = errors.New("no complete trial: there is nothing to report")

// createDir creates the directory of a scorecard with its list of systems and its fault rates. An
// empty dir selects a new directory below results.
func createDir(dir string, c *scorecard.Card) (string, error) {
	if dir == "" {
		dir = resultdir.DefaultName("scorecard", c.Slice)
	}
	if names, _ := os.ReadDir(dir); len(names) > 0 {
		return "", exit.BadInput(fmt.Errorf("create results directory: %s is not empty (it contains %s): choose a new directory", dir, names[0].Name()))
	}
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return "", exit.BadInput(fmt.Errorf("create results directory: %w", err))
	}
	c.Schema = results.Schema
	c.Started = time.Now()
	c.Versions = results.BuildVersions()
	c.Machine = results.ThisMachine(dir)
	return dir, writeCardAndRates(dir, c)
}

// writeCardAndRates writes the files from which a report starts. It keeps existing rates, which the user may have edited.
func writeCardAndRates(dir string, c *scorecard.Card) error {
	if path := filepath.Join(dir, scorecard.RatesFile); c.Slice.IsZero() && !resultdir.IsFile(path) {
		if err := os.WriteFile(path, nodeFailureRates(), 0o644); err != nil {
			return fmt.Errorf("write the fault rates: %w", err)
		}
	}
	return results.WriteJSON(filepath.Join(dir, scorecard.File), c)
}

// nodeFailureRates returns the comments of the built-in rates, and the two causes that a scorecard injects.
// The worst case of the others would be the same for all systems, and would hide their differences.
func nodeFailureRates() []byte {
	const separator = "\n\n"
	paragraphs := bytes.SplitAfter(rates.BuiltinText(), []byte(separator))
	return bytes.Join(slices.DeleteFunc(paragraphs, func(p []byte) bool {
		return !bytes.HasPrefix(p, []byte("#")) && !bytes.Contains(p, []byte("node_down: true"))
	}), nil)
}

// IsDir reports whether dir is the directory of a scorecard.
func IsDir(dir string) bool { return resultdir.IsFile(filepath.Join(dir, scorecard.File)) }

// ReportAgain is [Report], and also updates the report of each step, which another build may have analyzed differently.
func ReportAgain(ctx context.Context, t console.Terminal, o console.Mode, dir string) error {
	return reportFrom(ctx, t, o, dir, refreshStep)
}

// Report builds the scorecard in dir from the files of its steps, prints it, and returns its exit status.
func Report(ctx context.Context, t console.Terminal, o console.Mode, dir string) error {
	return reportFrom(ctx, t, o, dir, openStep)
}

func reportFrom(ctx context.Context, t console.Terminal, o console.Mode, dir string, open stepOpener) error {
	c, err := readScorecard(ctx, dir, open)
	if err != nil {
		return err
	}
	if !c.Slice.IsZero() {
		return reportSlice(t, o, dir, c)
	}
	var years []*project.Projection
	for _, r := range c.Rows {
		if r.Steps.Year != nil {
			years = append(years, r.Steps.Year)
		}
	}
	if years != nil {
		if _, err := report.WriteProjection(dir, years); err != nil {
			return err
		}
	}
	w := t.Out
	if o.Quiet || o.JSON {
		w = io.Discard
	}
	v := console.ReportView(w, report.Place{Name: "Report", Path: filepath.Join(dir, scorecard.PageFile)})
	v.Verbose = o.Verbose || o.Tables
	if err := report.Scorecard(console.Styled(w), dir, c, v); err != nil {
		return err
	}
	if o.JSON {
		if err := writeJSON(t.Out, dir, c); err != nil {
			return err
		}
	}
	return exitStatus(c)
}

func writeJSON(w io.Writer, dir string, c *scorecard.Card) error {
	return results.EncodeJSON(w, struct {
		Dir string `json:"dir"`
		*scorecard.Card
	}{dir, c})
}

// Charts returns the charts of the scorecard in dir.
func Charts(ctx context.Context, warnings io.Writer, dir string) ([]plot.Chart, error) {
	c, err := readScorecard(ctx, dir, openStep)
	if err != nil {
		return nil, err
	}
	if !c.Slice.IsZero() {
		return nil, exit.BadInput(fmt.Errorf("%s is only slice %s of a scorecard: combine the slices with nines merge first", dir, c.Slice))
	}
	if why := c.Lacks(); why != "" {
		fmt.Fprintf(warnings, "warning: %s is incomplete. %s\n", dir, why)
	}
	return report.ScorecardCharts(c), nil
}

func readScorecard(ctx context.Context, dir string, open stepOpener) (*scorecard.Card, error) {
	c, err := scorecard.Read(dir)
	if err != nil {
		return nil, exit.BadInput(err)
	}
	trials := 0
	for i := range c.Rows {
		r := &c.Rows[i]
		if err := readSteps(ctx, filepath.Join(dir, r.System), &r.Steps, open); err != nil {
			return nil, err
		}
		if r.Exploration, err = explore.Result(filepath.Join(dir, r.System, scorecard.ExploreStep)); err != nil {
			return nil, exit.BadInput(err)
		} else if r.Exploration != nil {
			trials += r.Exploration.Trials
		}
		for _, step := range r.Steps.ByName() {
			trials += len(step.Trials) + len(step.Violations)
		}
	}
	if !c.Slice.IsZero() {
		return c, nil
	}
	if trials == 0 {
		return nil, exit.BadInput(fmt.Errorf("%s has %w. %s", dir, errNoStep, c.Lacks()))
	}
	return c, projectScorecard(dir, c)
}

func readSteps(ctx context.Context, dir string, s *scorecard.Steps, open stepOpener) error {
	for name, step := range s.ByName() {
		run, trials, err := open(ctx, filepath.Join(dir, name))
		if err != nil {
			return err
		}
		if run == nil {
			continue
		}
		m := run.Manifest()
		if step.Gaps = m.DescribeGaps(); m.Ended == nil || m.Gaps != nil || len(trials) == 0 {
			step.Violations = slices.DeleteFunc(trials, func(t analysis.Summary) bool { return t.Verdict != analysis.VerdictIllegal })
			continue
		}
		step.Trials = trials
		step.Settings = map[string]string{}
		for _, field := range resultdir.EffectiveSettings(&m)[step.Trials[0].Facts.System] {
			step.Settings[field.Name] = field.Value
		}
		if m.Search != nil {
			for _, found := range saturation.Of(step.Trials, *m.Search).Systems {
				s.Found = found
			}
		}
	}
	return nil
}

// A stepOpener returns the run in a step's directory, and the summaries of its trials.
type stepOpener func(ctx context.Context, dir string) (*results.Run, []analysis.Summary, error)

// refreshStep is [openStep], and also updates the step's report.
func refreshStep(ctx context.Context, dir string) (*results.Run, []analysis.Summary, error) {
	run, trials, err := openStep(ctx, dir)
	if err != nil || len(trials) == 0 {
		return run, trials, err
	}
	return run, trials, resultdir.RefreshReport(run, trials)
}

// openStep summarizes the complete trials of a step. A step that has not started has none.
func openStep(ctx context.Context, dir string) (*results.Run, []analysis.Summary, error) {
	if !resultdir.IsFile(filepath.Join(dir, results.ManifestFile)) && !resultdir.HasTrials(dir) {
		return nil, nil, nil
	}
	run, err := resultdir.Open(ctx, dir)
	if err != nil {
		return nil, nil, err
	}
	return run.Run, run.Summaries, nil
}

// projectScorecard projects each system as nines project does with the scorecard's rates.
func projectScorecard(dir string, c *scorecard.Card) error {
	path := filepath.Join(dir, scorecard.RatesFile)
	data, err := text.ReadFile(path, text.MostYAML)
	if err != nil {
		return exit.BadInput(fmt.Errorf("read rates: %w", err))
	}
	table, err := rates.Parse(scorecard.RatesFile, data)
	if err == nil {
		table, err = rates.WithRepairs(table)
	}
	if err != nil {
		return exit.BadInput(err)
	}
	for i := range c.Rows {
		r := &c.Rows[i]
		r.Steps.Year = projectStep(filepath.Join(r.System, scorecard.FaultStep), r.Steps.Faults.Trials, table)
	}
	return nil
}

// projectStep returns nil if the trials have no usable injection.
func projectStep(dir string, trials []analysis.Summary, table project.Table) *project.Projection {
	for _, s := range project.Collect([]project.Run{{Dir: dir, Summaries: trials}}, project.SLOOutage) {
		if p, err := project.Project(s, table, project.Options{SLO: 0.9999, Years: 10_000, Seed: 1}); err == nil {
			return p
		}
	}
	return nil
}
