package runner

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"

	"nines/analysis"
	"nines/analysis/claims"
	"nines/analysis/report"
	"nines/bench/run/assembly"
	"nines/bench/scenario"
	"nines/cmd/internal/console"
	"nines/cmd/internal/exit"
	"nines/cmd/internal/kubetarget"
	"nines/cmd/internal/resultdir"
	"nines/cmd/internal/thresholdreport"
	"nines/internal/humanize"
	"nines/results"
)

// A Series is several runs that execute in sequence, each in its own subdirectory. It ends with one
// combined table, or with the verdicts on the claims that it tests.
type Series struct {
	Dir     string
	target  *kubetarget.Target // nil if no run uses a Kubernetes cluster
	jobs    Jobs
	checks  *thresholdreport.Checks
	members []member
	Parts   []report.Part // the runs that have at least one trial
	Undo    func() bool   // removes the directory if it holds no trial, and reports whether it did

	slice   results.Slice
	status  error    // the worst exit status of the runs
	lacks   []lack   // the runs that are incomplete
	partial []string // those of them that have gaps
}

// A lack is [results.Manifest.Incomplete] of a run.
type lack struct{ run, why string }

// incomplete says what the runs lack, or returns "". It names them, unless all lack the same.
func (s *Series) incomplete() string {
	var clauses []string
	alike := len(s.lacks) == len(s.members)
	for _, l := range s.lacks {
		clauses = append(clauses, "in "+l.run+", "+l.why)
		alike = alike && l.why == s.lacks[0].why
	}
	if alike && clauses != nil {
		return s.lacks[0].why
	}
	return strings.Join(clauses, "; ")
}

// A member is a run of a series that has not been started or resumed yet.
type member struct {
	name   string           // its subdirectory
	trials []assembly.Trial // nil if the series is resumed
	enter  func(context.Context) (*LockedRun, *scenario.Scenario, error)
}

// A Plan is a scenario to run, with the command line that repeats it alone.
type Plan struct {
	Name     string // its subdirectory in a series
	Scenario *scenario.Scenario
	Command  []string
	Warnings []string        // about the flags; those about the scenario follow from its values
	Share    resultdir.Share // set by [Split]

	flags *results.ThresholdFlags // set by [Run]
}

// NewSeries creates the directories of all runs up front, so that each can be resumed from its own
// manifest.
func NewSeries(dir, name string, command []string, plans []Plan, target *kubetarget.Target) (*Series, error) {
	var slice results.Slice
	if len(plans) > 0 {
		slice = plans[0].Share.Slice
	}
	if dir == "" {
		dir = resultdir.DefaultName(name, slice)
	}
	head := results.Series{Name: name, Command: command, Slice: slice}
	for _, p := range plans {
		head.Runs = append(head.Runs, p.Name)
	}
	if err := results.CreateSeries(dir, head); err != nil {
		return nil, exit.BadInput(err)
	}
	var undone []func() bool
	s := &Series{Dir: dir, target: target, slice: slice, Undo: func() bool {
		empty := true
		for _, undo := range undone {
			empty = undo() && empty
		}
		if !empty {
			return false
		}
		for _, file := range []string{results.SeriesFile, results.ClaimsFile} {
			_ = os.Remove(filepath.Join(dir, file))
		}
		return syscall.Rmdir(dir) == nil
	}}
	for _, p := range plans {
		run, undo, err := p.Share.Create(filepath.Join(dir, p.Name), p.Scenario, p.Command, p.flags, target)
		if err != nil {
			s.Undo()
			return nil, err
		}
		undone = append(undone, undo)
		s.members = append(s.members, member{p.Name, p.Share.Of(assembly.Plan(p.Scenario)), func(ctx context.Context) (*LockedRun, *scenario.Scenario, error) {
			h, err := LockRun(ctx, run, undo)
			return h, p.Scenario, err
		}})
	}
	return s, nil
}

// SaveClaims records the claims that a new series tests, so that it ends with their verdicts. If that fails, it
// removes the series.
func (s *Series) SaveClaims(r *claims.Report) error {
	head, err := results.OpenSeries(s.Dir)
	if head.Claims = true; err == nil {
		err = errors.Join(results.WriteJSON(filepath.Join(s.Dir, results.ClaimsFile), r), results.WriteJSON(filepath.Join(s.Dir, results.SeriesFile), &head))
	}
	if err != nil {
		s.Undo()
	}
	return err
}

// OpenSeries opens the series in dir, or returns nil if dir is not a series.
func OpenSeries(dir string, show *console.Display, outside ...scenario.SystemEntry) (*Series, error) {
	head, err := results.OpenSeries(dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	} else if err != nil {
		return nil, exit.BadInput(err)
	}
	s := &Series{Dir: dir, slice: head.Slice, Undo: func() bool { return false }}
	for _, name := range head.Runs {
		s.members = append(s.members, member{name, nil, func(ctx context.Context) (*LockedRun, *scenario.Scenario, error) {
			return reopen(ctx, filepath.Join(dir, name), show, outside...)
		}})
	}
	return s, nil
}

// Run runs the missing trials and writes the report of each run.
func (s *Series) Run(ctx context.Context, show *console.Display) error {
	var runs []Pending
	for _, m := range s.members {
		runs = append(runs, Pending{Trials: m.trials, Jobs: s.jobs})
	}
	if total := Estimate(runs...); total.Usual > 0 {
		show.BeginOverall(total)
	}
	for i, m := range s.members {
		show.Overall.Stage(fmt.Sprintf("run %d of %d", i+1, len(s.members)), Estimate(runs[i]).Usual)
		if ctx.Err() != nil {
			return fmt.Errorf("%w after %d of %s", exit.ErrInterrupted, i, humanize.Count(len(s.members), "run"))
		}
		if err := s.one(ctx, m, fmt.Sprintf("%d of %d: ", i+1, len(s.members)), show); err != nil {
			return err
		}
	}
	return nil
}

func (s *Series) one(ctx context.Context, m member, which string, show *console.Display) error {
	h, of, err := m.enter(ctx)
	if err != nil {
		return err
	}
	defer h.Release()
	h.Target, h.jobs, h.checks = s.target, s.jobs, s.checks
	if resultdir.IsEmptySlice(h.Run) {
		return h.Run.End(time.Now())
	}
	for i, line := range h.outline(of, s.jobs.orAsStarted(h.Run)) {
		if i == 0 {
			line = which + line
		}
		show.Line("%s", line)
	}
	all, err := RunTrials(ctx, h, of, show)
	if len(all) > 0 {
		s.checks.Evaluate(h.Run.Dir(), all)
		s.checks.Record(h.Run.Dir(), err == nil)
		run, _, failed := resultdir.Finish(h.Run, all, err == nil)
		if failed != nil {
			return errors.Join(err, failed)
		}
		s.add(run, all)
	}
	return err
}

// add notes the results of a run.
func (s *Series) add(run *results.Run, all []analysis.Summary) {
	m, name := run.Manifest(), filepath.Base(run.Dir())
	s.status = exit.Worse(s.status, exit.OfRun(run, all, s.checks.Asked(run.Dir())...))
	if why := m.Incomplete(); why != "" {
		s.lacks = append(s.lacks, lack{name, why})
	}
	if m.Gaps != nil {
		s.partial = append(s.partial, name)
	}
	if len(all) > 0 {
		s.Parts = append(s.Parts, report.Part{Run: name, Summaries: all, Gaps: m.Gaps, Warnings: resultdir.UnequalMachines(all)})
	}
}

// AddReport writes the report of one of the runs, if it has trials, and adds it to the combined results.
func (s *Series) AddReport(run *results.Run, all []analysis.Summary) (err error) {
	if len(all) > 0 {
		_, err = resultdir.WriteReport(run, all, report.Other{})
	}
	s.add(run, all)
	return err
}

// Status returns the exit status of the runs' trials.
func (s *Series) Status() error { return s.status }

// Conclude writes and prints the combined results of the series. It returns the given exit status
// (code), unless the series failed or tests claims.
func (s *Series) Conclude(o console.Mode, t console.Terminal, failed, code error) error {
	head, _ := results.OpenSeries(s.Dir) // without it, the hint names the ordinary binary
	switch goOn := resultdir.ResumeCommand(head.Command, s.Dir); {
	case len(s.Parts) == 0 && failed == nil && !s.slice.IsZero():
		return ReportEmptySlice(t.Out, o, s.Dir, s.slice, "runs")
	case len(s.Parts) == 0 && s.slice.IsZero() && s.Undo():
		return fmt.Errorf("%w (nothing was kept)", failed)
	case len(s.Parts) == 0:
		return fmt.Errorf("%w (to resume: %s)", failed, goOn)
	case failed != nil:
		failed = fmt.Errorf("%w (kept and reported: %s; to resume: %s)", failed, humanize.Count(len(s.Parts), "run"), goOn)
	}
	tested, err := s.claims()
	if err != nil {
		return errors.Join(failed, err)
	}
	if tested != nil && !s.slice.IsZero() { // the claims decide the exit code, and may expect a violation
		if tested, code = nil, nil; s.partial != nil {
			code = exit.Status(exit.Invalid)
		}
	}
	if tested != nil {
		err, code = s.presentClaims(o, t.Out, tested), claimsExit(tested)
		if s.lacks != nil {
			code = exit.Worse(code, exit.Status(exit.Invalid))
		}
	} else {
		err = s.present(o, t.Out)
	}
	if err = errors.Join(failed, err); err != nil {
		return err
	}
	return code
}

func (s *Series) present(o console.Mode, w io.Writer) error {
	if err := report.WriteSeries(s.Dir, filepath.Base(s.Dir), s.incomplete(), s.Parts); err != nil {
		return err
	}
	switch {
	case o.JSON:
		return results.EncodeJSON(w, struct {
			Dir        string        `json:"dir"`
			Incomplete string        `json:"incomplete,omitempty"`
			Runs       []report.Part `json:"runs"`
		}{s.Dir, s.incomplete(), s.Parts})
	case o.Quiet:
		return nil
	}
	if o.Histogram {
		for _, p := range s.Parts {
			fmt.Fprintf(w, "Run %s\n\n", p.Run)
			if err := report.Histograms(w, results.Manifest{}, p.Summaries, console.Width(w)); err != nil {
				return err
			}
		}
	}
	v := console.ReportView(w, report.Place{Name: "Tables", Path: filepath.Join(s.Dir, results.TablesFile)})
	v.Incomplete = s.incomplete()
	return report.EndingSeries(console.Styled(w), s.Parts, v)
}

func (s *Series) presentClaims(o console.Mode, w io.Writer, r *claims.Report) error {
	if err := report.WriteClaims(s.Dir, r); err != nil {
		return err
	}
	switch {
	case o.JSON:
		return results.EncodeJSON(w, r)
	case o.Quiet:
		return nil
	}
	v := console.ReportView(w, report.Place{Name: "Tables", Path: filepath.Join(s.Dir, results.ClaimsTables)})
	return report.EndingClaims(console.Styled(w), r, v)
}

// claims returns the tested claims with their verdicts, or nil if the series tests none.
func (s *Series) claims() (*claims.Report, error) {
	var r claims.Report
	err := results.ReadJSON(filepath.Join(s.Dir, results.ClaimsFile), "nines claims", &r)
	if head, _ := results.OpenSeries(s.Dir); errors.Is(err, fs.ErrNotExist) && !head.Claims {
		return nil, nil
	} else if err != nil {
		return nil, exit.BadInput(err)
	}
	runs := map[string][]analysis.Summary{}
	for _, p := range s.Parts {
		if slices.Contains(s.partial, p.Run) { // its claims are inconclusive
			continue
		}
		runs[p.Run] = p.Summaries
		if r.AcceptPartialView {
			runs[p.Run] = thresholdreport.AcceptingPartialViews(p.Summaries)
		}
	}
	r.Incomplete = s.incomplete()
	r.Judge(runs)
	return &r, nil
}

// ReportAgain rebuilds the report of each run from its files.
func (s *Series) ReportAgain(ctx context.Context) error {
	for _, m := range s.members {
		run, err := resultdir.Open(ctx, filepath.Join(s.Dir, m.name))
		if err != nil {
			return err
		}
		if err := s.AddReport(run.Run, run.Summaries); err != nil {
			return err
		}
	}
	if len(s.Parts) == 0 {
		return exit.BadInput(fmt.Errorf("%s has no complete trial, so there is nothing to report: %s", s.Dir, s.incomplete()))
	}
	return nil
}

// claimsExit returns the exit status for tested claims. A refuted claim is a failure only in the user's
// own file.
func claimsExit(r *claims.Report) error {
	code := exit.OK
	for _, c := range r.Claims {
		for _, p := range c.Parts {
			switch {
			case p.Verdict == claims.Refuted && r.File != "":
				return exit.Status(exit.Breached)
			case p.Verdict == claims.Inconclusive:
				code = exit.Invalid
			}
		}
	}
	if code != exit.OK {
		return exit.Status(code)
	}
	return nil
}
