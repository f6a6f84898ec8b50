// Package explore implements nines explore. It runs the searches of bench/explore in child processes,
// keeps their state in a directory, and reports their findings.
package explore

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"time"

	"nines/bench/explore"
	"nines/bench/run/assembly"
	"nines/bench/scenario"
	"nines/cmd/internal/console"
	"nines/cmd/internal/credentials"
	"nines/cmd/internal/exit"
	"nines/cmd/internal/resultdir"
	"nines/cmd/internal/runner"
	"nines/cmd/internal/thresholdreport"
	"nines/internal/humanize"
	"nines/internal/redact"
	"nines/results"
)

// A Request is a search to start or to resume.
type Request struct {
	Scenario *scenario.Scenario
	Outside  assembly.Outside
	Settings
	// Resume is the directory of a search to continue, instead of Scenario and Settings. More, if not 0,
	// replaces what is left of its time.
	Resume string
	More   time.Duration

	Slice   results.Slice
	Command []string // the command line of the whole search

	Out                 string
	Jobs                runner.Jobs
	Quiet, JSON, DryRun bool
	Checks              *thresholdreport.Checks
}

// A session is one invocation of the command.
type session struct {
	Request
	dir    string
	lock   *os.File // on dir, once it exists
	record *record
	spaces []*explore.Space // one for each of record.Searches
	show   *console.Display
}

// Run searches each system in turn, and prints the findings.
func Run(ctx context.Context, t console.Terminal, r Request) error {
	s := &session{Request: r, dir: r.Resume, show: console.NewDisplay(t.Err, r.Quiet)}
	defer s.show.Close()
	defer s.unlock()
	if err := s.prepare(ctx); err != nil {
		return err
	}
	if !reflect.DeepEqual(s.record.Versions, results.BuildVersions()) { // each finding stands alone, so the search can go on
		fmt.Fprintf(t.Err, "warning: %s was started by another build of nines, which may have generated and judged its trials differently\n", s.dir)
	}
	if s.DryRun {
		for _, space := range s.spaces {
			printWrapped(t.Out, "", s.describe(space))
		}
		return nil
	}
	if err := s.beginSlices(); err != nil {
		return err
	}
	failed := s.searchAll(ctx)
	if s.show.Close(); s.record.started() == 0 && !s.record.isEmptySlice() {
		s.removeIfNew()
		return cmp.Or(failed, exit.BadInput(errors.New("no trial was started: give the search more time")))
	}
	if errors.Is(failed, explore.ErrNotRunning) && len(s.spaces) == 1 {
		return failed
	}
	if failed == nil && ctx.Err() == nil {
		failed = s.endSlices()
	}
	return s.report(ctx, t, failed)
}

// report writes and prints the results, and returns the error that decides the exit code.
func (s *session) report(ctx context.Context, t console.Terminal, failed error) error {
	if err := s.writeReports(); err != nil {
		return errors.Join(failed, err)
	}
	s.addToJUnit()
	var err error
	if out := redact.FromContext(ctx).Writer(t.Out); s.JSON {
		err = results.EncodeJSON(out, s.record)
	} else if !s.Quiet {
		s.summarize(out)
	}
	return cmp.Or(err, s.conclusion(ctx, failed))
}

// prepare reads or creates the record, and finds out what each system supports.
func (s *session) prepare(ctx context.Context) (err error) {
	if s.Resume == "" {
		s.record, err = newRecord(s.Request)
	} else {
		err = s.reopen(ctx)
	}
	if err != nil {
		return err
	}
	if err := s.makeSpaces(); err != nil {
		return err
	}
	switch {
	case s.Resume != "" || s.DryRun:
		return nil
	case !s.Slice.IsZero():
		return s.openSlice(ctx)
	}
	return s.createAndLock(ctx)
}

func (s *session) makeSpaces() error {
	for _, y := range s.Scenario.Systems {
		o := s.record.Settings
		space, err := explore.NewSpace(explore.Options{
			Scenario: s.Scenario, System: y, Given: o.Given, Only: o.Only, Include: o.Include, Exclude: o.Exclude,
			Volatile: slices.Contains(o.Volatile, y.Label), Plain: o.Plain, TimeScale: o.TimeScale,
			Registry: explore.Registry{Catalog: thresholdreport.Catalog(s.Outside...), TraitsOf: assembly.TraitsOf},
		})
		if err != nil {
			return exit.BadInput(err)
		}
		s.spaces = append(s.spaces, space)
	}
	return nil
}

func (s *session) createAndLock(ctx context.Context) (err error) {
	if s.dir, err = create(s.Out, s.Slice); err == nil {
		s.lock, err = runner.LockDir(ctx, s.dir, 0, nil)
	}
	return err
}

func (s *session) unlock() {
	if s.lock != nil {
		_ = s.lock.Close() // nothing was written to it
	}
}

func (s *session) reopen(ctx context.Context) (err error) {
	if _, missing := os.Stat(s.dir); missing == nil { // readRecord explains a missing directory
		if s.lock, err = runner.LockDir(ctx, s.dir, 0, nil); err != nil {
			return err
		}
	}
	if s.record, err = readRecord(s.dir); err != nil {
		return exit.BadInput(fmt.Errorf("--resume: %w", err))
	}
	if err := s.recall(); err != nil {
		return err
	}
	if err := s.record.checkSystems(s.Scenario); err != nil {
		return exit.BadInput(fmt.Errorf("--resume: %w", err))
	}
	if changes := s.Shrink != nil || s.More > 0; changes && !s.record.Slice.IsZero() { // it still belongs to the other slices
		s.record.Original = new(s.record.firstSettings())
	}
	s.record.Shrink = cmp.Or(s.Shrink, s.record.Shrink)
	if s.More > 0 {
		s.record.Budget, s.record.Trials, s.record.First = 0, 0, false
		for _, state := range s.record.Searches {
			s.record.Budget = max(s.record.Budget, state.Searched()+s.More/time.Duration(len(s.record.Searches)))
		}
	}
	s.Scenario, err = credentials.HideInScenario(redact.FromContext(ctx), s.Scenario, assembly.Catalog(s.Outside...))
	return err
}

// recall reads the scenario of the record.
func (s *session) recall() (err error) {
	if s.Scenario, err = scenario.Recall(filepath.Join(s.dir, RecordFile), []byte(s.record.Scenario), thresholdreport.Catalog(s.Outside...)); err != nil {
		return err
	}
	if err := assembly.CheckDeclared(s.Scenario); err != nil {
		return exit.BadInput(err)
	}
	return nil
}

func (r *record) started() (trials uint64) {
	for _, s := range r.Searches {
		trials += s.Started
	}
	return trials
}

func (s *session) removeIfNew() {
	if s.Resume == "" {
		_ = os.Remove(filepath.Join(s.dir, RecordFile)) // the command's error matters more
		for _, space := range s.spaces {
			_ = os.Remove(s.dirOf(space))
		}
		if s.Out == "" {
			_ = os.Remove(s.dir)
		}
	}
}

func (s *session) dirOf(space *explore.Space) string { return filepath.Join(s.dir, space.Label) }

// searchAll goes on to the next system if one does not run.
func (s *session) searchAll(ctx context.Context) (failed error) {
	s.show.Line("results: %s", s.dir)
	if s.record.isEmptySlice() {
		return nil
	}
	var total time.Duration
	for i := range s.spaces {
		total += s.timeLeft(&s.record.Searches[i])
	}
	s.show.BeginOverall(console.About(total))
	for i := range s.spaces {
		s.show.Overall.Stage(s.spaces[i].Label, s.timeLeft(&s.record.Searches[i]))
		err := s.search(ctx, s.spaces[i], &s.record.Searches[i])
		err = cmp.Or(err, s.record.write(s.dir))
		if errors.Is(err, explore.ErrNotRunning) || errors.Is(err, results.Stuck) {
			failed = cmp.Or(failed, exit.BadInput(fmt.Errorf("%s: %w", s.spaces[i].Label, err)))
		} else if err != nil {
			return errors.Join(err, s.record.write(s.dir))
		}
	}
	return failed
}

// saveInterval bounds the work that is repeated after nines was killed.
const saveInterval = 5 * time.Second

func (s *session) search(ctx context.Context, space *explore.Space, state *explore.State) error {
	trials, err := newRunner(ctx, s.Outside, space, s.Jobs, s.dir, s.show)
	if err != nil {
		return err
	}
	defer trials.Close()
	s.show.Line("%s", s.describe(space))
	var saved time.Time
	measuring := state.TimeScale == 0 && space.MeasuresTimeScale()
	if measuring {
		s.show.Status(space.Label+": measuring the failover time", s.timeLeft(state))
	}
	search := explore.Search{
		Space: space, Runner: trials, Dir: s.dirOf(space), State: *state,
		Budget: s.record.Budget, ShrinkBudget: s.shrinkBudget(space), Trials: s.record.Trials, First: s.record.First, Slice: s.record.Slice,
		Changed: func(now *explore.State, found, shrinking *explore.Finding) {
			if measuring && now.TimeScale > 0 {
				s.show.Line("%s: %s", now.System, now.DescribeTimeScale())
				measuring = false
			}
			if found != nil || time.Since(saved) >= saveInterval {
				*state, saved = *now, time.Now()
				_ = s.record.write(s.dir) // the last write reports the error
			}
			s.progress(now, found, shrinking)
		},
	}
	err = search.Run(ctx)
	*state = search.State
	return err
}

// shrinkBudget is how long the findings of a system may be shrunk in total, in addition to the time of the search.
// A user who sets --for has a time limit, such as that of a CI job, so the default is then in proportion to it.
func (s *session) shrinkBudget(space *explore.Space) time.Duration {
	usual, limited := 15*time.Minute, s.record.Budget/2
	if space.Virtual {
		usual, limited = 2*time.Minute, min(time.Minute, s.record.Budget)
	}
	switch {
	case s.record.Shrink != nil:
		return *s.record.Shrink
	case s.More > 0:
		return min(usual, limited)
	}
	return usual
}

// timeLeft estimates how long a search will go on, without the time of shrinking.
func (s *session) timeLeft(now *explore.State) time.Duration {
	left := s.record.Budget - now.Searched()
	if trials := s.record.ownTrials(); trials > 0 && now.Started > 0 {
		byTrials := time.Duration(float64(now.Searched()) * (float64(trials)/float64(now.Started) - 1))
		if s.record.Budget == 0 || byTrials < left {
			left = byTrials
		}
	}
	return max(0, left)
}

func (s *session) progress(now *explore.State, found, shrinking *explore.Finding) {
	left := s.timeLeft(now)
	switch {
	case found != nil && found.Class == explore.Allowed:
		s.show.Line("%s: trial %d has an anomaly that is not a violation: %s", now.System, found.Trial, found.Title)
	case found != nil:
		s.show.Line("%s: trial %d has a finding: %s, with %s.", now.System, found.Trial, found.Title, humanize.Count(found.OriginalFaults, "fault"))
	case shrinking != nil && !shrinking.Confirmed:
		s.show.Status(now.System+": confirming the finding", left)
	case shrinking != nil:
		faults := humanize.Count(shrinking.Plan.FaultCount(), "fault")
		s.show.Status(fmt.Sprintf("%s: shrinking, now %s; the search waits", now.System, faults), left)
	default:
		s.show.Status(fmt.Sprintf("%s: %s started, %s", now.System, humanize.Count(int(now.Started), "trial"), humanize.Count(len(now.Violations()), "finding")), left)
	}
}

// writeReports writes the report of each finding's trial.
func (s *session) writeReports() error {
	for i, state := range s.record.Searches {
		for _, f := range state.Findings {
			run, err := results.Open(filepath.Join(s.dirOf(s.spaces[i]), f.Dir, explore.RunDir))
			if err != nil {
				return err
			}
			if err := writeReport(run, f); err != nil {
				return err
			}
		}
	}
	return nil
}

func writeReport(run *results.Run, f *explore.Finding) error {
	for _, dir := range run.TrialDirs() {
		trial, err := results.ReadTrial(dir)
		if err != nil {
			return err
		}
		if facts := &trial.Facts; f.Class != explore.Safety { // the checks of the report do not show it
			if facts.Notes == nil {
				facts.Notes = make(map[string]string)
			}
			facts.Notes[results.NoteFinding] = f.Title + ": " + f.Explanation()
			if err := results.ReplaceFacts(dir, facts); err != nil {
				return err
			}
		}
	}
	opened, err := resultdir.Open(context.Background(), run.Dir()) // also after an interruption
	if err == nil {
		err = opened.NeedTrials("report")
	}
	if err == nil {
		_, _, err = resultdir.Finish(run, opened.Summaries, true)
	}
	return err
}

// conclusion returns the error that decides the exit code.
func (s *session) conclusion(ctx context.Context, failed error) error {
	switch {
	case ctx.Err() != nil:
		return fmt.Errorf("%w; to continue, run: %s explore --resume %s", exit.ErrInterrupted, s.Outside.Binary(), humanize.ShellWord(s.dir))
	case failed != nil:
		return failed
	case s.record.hasViolations():
		return exit.Status(exit.Violation)
	case s.record.isEmptySlice():
		return nil
	case s.record.gaps() != nil || slices.ContainsFunc(s.record.Searches, func(s explore.State) bool { return !s.Conclusive() }):
		return exit.Status(exit.Invalid)
	}
	return nil
}
