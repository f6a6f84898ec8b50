package resultdir

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	"nines/analysis"
	"nines/analysis/episodes"
	"nines/analysis/project"
	"nines/analysis/report"
	"nines/analysis/saturation"
	"nines/analysis/stored"
	"nines/cmd/internal/console"
	"nines/cmd/internal/exit"
	"nines/internal/humanize"
	"nines/results"
)

// ReadEpisodes reads the episodes of another run, for --against.
func ReadEpisodes(ctx context.Context, warnings io.Writer, dir string) (report.Other, error) {
	run, err := Open(ctx, dir)
	if err != nil {
		return report.Other{}, err
	}
	if err := run.NeedTrials("compare"); err != nil {
		return report.Other{}, exit.BadInput(err)
	}
	WarnIfIncomplete(warnings, run.Run)
	if dir, err = filepath.Abs(dir); err != nil {
		return report.Other{}, fmt.Errorf("name the other run: %w", err)
	}
	return report.Other{Run: filepath.Base(dir), Set: episodes.Of(run.Summaries)}, nil
}

// WriteReport writes all files that derive from the summaries, and returns the yearly projections. If
// other is set, the report compares the measured run with the simulated one.
func WriteReport(run *results.Run, all []analysis.Summary, other report.Other) ([]*project.Projection, error) {
	return writeReport(run, all, report.Beside{Against: other})
}

// RefreshReport is [WriteReport] for a run whose report is outdated. It adds no chart files to a run that has none.
func RefreshReport(run *results.Run, all []analysis.Summary) error {
	if run.Manifest().Gaps == nil && reportIsCurrent(run) {
		return nil
	}
	_, err := os.Stat(run.Path(results.ChartsDir))
	hasNoCharts := errors.Is(err, fs.ErrNotExist)
	_, err = writeReport(run, all, report.Beside{NoChartFiles: hasNoCharts})
	return err
}

// reportIsCurrent reports whether no trial was analyzed after the page, which is the last file of a report.
func reportIsCurrent(run *results.Run) bool {
	page, err := os.Stat(run.Path(results.ReportFile))
	if err != nil {
		return false
	}
	return !slices.ContainsFunc(run.TrialDirs(), func(dir string) bool {
		summary, err := os.Stat(filepath.Join(dir, results.TrialSummaryFile))
		return err != nil || summary.ModTime().After(page.ModTime())
	})
}

func writeReport(run *results.Run, all []analysis.Summary, beside report.Beside) ([]*project.Projection, error) {
	summary := func(w io.Writer) error { return report.SummaryCSV(w, all) }
	if err := results.WriteFile(run.Path(results.SummaryFile), summary); err != nil {
		return nil, err
	}
	m := run.Manifest()
	if err := results.WriteBench(run.Path(results.BenchFile), &m, report.BenchLines(all)); err != nil {
		return nil, err
	}
	if m.Search != nil {
		if err := writeKnees(run, saturation.Of(all, *m.Search)); err != nil {
			return nil, err
		}
	}
	ps, err := projectYears(run.Dir(), all)
	if err != nil {
		return nil, err
	}
	beside.Years = ps
	return ps, report.Write(run.Dir(), m, all, beside)
}

// Print prints the results of a run in the requested mode.
func Print(w io.Writer, o console.Mode, run *results.Run, all []analysis.Summary, years []*project.Projection) error {
	m := run.Manifest()
	search := m.Search
	if o.JSON {
		if search != nil {
			return results.EncodeJSON(w, struct {
				Dir        string `json:"dir"`
				Incomplete string `json:"incomplete,omitempty"`
				saturation.Report
			}{run.Dir(), m.Incomplete(), saturation.Of(all, *search)})
		}
		warnings := slices.Concat([]string{m.Incomplete()}, UnequalMachines(all), m.Warnings())
		return results.EncodeJSON(w, struct {
			Dir        string             `json:"dir"`
			Incomplete string             `json:"incomplete,omitempty"`
			Systems    json.Marshaler     `json:"systems"`
			Trials     []analysis.Summary `json:"trials"`
			Warnings   []string           `json:"warnings,omitempty"`
		}{run.Dir(), m.Incomplete(), report.SystemsJSON(all), all, slices.DeleteFunc(warnings, func(w string) bool { return w == "" })})
	}
	if o.Quiet {
		return nil
	}
	if o.Tables {
		if err := allTables(w, run, all, years); err != nil {
			return err
		}
	}
	if o.Histogram {
		if err := report.Histograms(w, m, all, console.Width(w)); err != nil {
			return err
		}
	}
	v := console.ReportView(w, report.Place{Name: "Report", Path: run.Path(results.ReportFile)}, report.Place{Name: "Tables", Path: run.Path(results.TablesFile)})
	v.Verbose = o.Verbose
	v.Warnings = m.Warnings()
	v.Incomplete = m.Incomplete()
	if search != nil {
		return report.EndingKnees(console.Styled(w), saturation.Of(all, *search), all, v)
	}
	v.Command = m.Command
	return report.Ending(console.Styled(w), all, v)
}

// UnequalMachines returns the warnings about trials that ran on several kinds of machine.
func UnequalMachines(all []analysis.Summary) []string {
	facts := make([]*results.Facts, len(all))
	for i := range all {
		facts[i] = &all[i].Facts
	}
	return results.MachineWarnings(facts)
}

func allTables(w io.Writer, run *results.Run, all []analysis.Summary, years []*project.Projection) error {
	if search := run.Manifest().Search; search != nil {
		return report.TerminalKnees(w, saturation.Of(all, *search), all, console.Width(w))
	}
	return report.Terminal(w, all, report.Beside{Years: years}, console.Width(w))
}

// Conclude writes and prints the report of the trials that finished. If the run ended with an error
// (failed), it returns that error with advice on how to continue. Otherwise it returns the exit status
// of the results, for a run with the thresholds in asked.
func Conclude(ctx context.Context, t console.Terminal, o console.Mode, run *results.Run, all []analysis.Summary, failed error, asked ...results.Threshold) error {
	switch {
	case errors.Is(failed, exit.ErrInterrupted) && len(all) == 0:
		return fmt.Errorf("%w (what was recorded is kept; %s)", failed, ResumeHint(run))
	case exit.IsUnwritable(failed) || len(all) == 0: // skip the report: the disk is unwritable or no trial finished
		return fmt.Errorf("%w (what was recorded is kept; fix that; %s)", failed, ResumeHint(run))
	}
	run, years, err := finish(run, all, failed == nil, report.Beside{NoChartFiles: o.NoChartFiles})
	if err != nil {
		return errors.Join(failed, err)
	}
	if err := Print(t.Out, o, run, all, years); err != nil {
		return errors.Join(failed, err)
	}
	switch {
	case failed != nil:
		return fmt.Errorf("%w (kept and reported: %s; %s)", failed, humanize.Count(len(all), "trial"), ResumeHint(run))
	case Interrupted(run):
		return fmt.Errorf("%w (what was measured until then is reported; %s)", exit.ErrInterrupted, ResumeHint(run))
	case ctx.Err() != nil:
		return fmt.Errorf("%w, when all trials had finished: %s", exit.ErrInterrupted, run.Dir())
	}
	return exit.OfRun(run, all, asked...)
}

// Finish marks the run as ended if over is set, and writes the report of the finished trials.
func Finish(run *results.Run, all []analysis.Summary, over bool) (*results.Run, []*project.Projection, error) {
	return finish(run, all, over, report.Beside{})
}

func finish(run *results.Run, all []analysis.Summary, over bool, beside report.Beside) (*results.Run, []*project.Projection, error) {
	run, err := results.Open(run.Dir()) // reread, because trial processes have updated the manifest
	if err != nil {
		return nil, nil, err
	}
	if over && !Interrupted(run) {
		err = run.End(time.Now())
	}
	stored.FindGaps(run, all)
	if !run.Manifest().Slice.IsZero() { // merging draws them for the whole run
		beside.NoChartFiles = true
	}
	var years []*project.Projection
	if err == nil {
		if years, err = writeReport(run, all, beside); err != nil {
			RemoveReport(run)
		}
	}
	if err != nil {
		err = fmt.Errorf("%w (the trials are kept; fix that, then run: nines report %s)", err, humanize.ShellWord(run.Dir()))
	}
	return run, years, err
}

// Interrupted reports whether the run consists of one trial that was interrupted and kept.
func Interrupted(run *results.Run) bool {
	dirs := run.TrialDirs()
	if len(dirs) != 1 {
		return false
	}
	r, err := results.ReadTrial(dirs[0])
	return err == nil && r.Facts.Interrupted != nil
}

// ResumeHint tells the user how to continue an interrupted run. A saturation search cannot be resumed,
// because its earlier measurements would be from a different time, and neither can a single trial.
func ResumeHint(run *results.Run) string {
	if m := run.Manifest(); m.Search != nil || Interrupted(run) {
		return "to start again: " + m.CommandLine()
	}
	return "to resume: " + ResumeCommand(run.Manifest().Command, run.Dir())
}

// ResumeCommand returns the command that continues a run with the binary of the command that started it.
func ResumeCommand(started []string, dir string) string {
	return humanize.ShellWords(ResumeWords(started, dir)...)
}

// ResumeWords returns the words of [ResumeCommand].
func ResumeWords(started []string, dir string) []string {
	binary := "nines"
	if len(started) > 0 {
		binary = started[0]
	}
	return []string{binary, "run", "--resume", dir}
}
