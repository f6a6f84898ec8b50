package explore

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

// The files of a finding, below its directory.
const (
	ScenarioFile = "scenario.yaml"
	RunDir       = "run" // the results directory of the last trial that reproduced it
)

// notStartedDir is the results directory of the last trial whose cluster did not start.
const notStartedDir = "not-started"

// A Finding is a kind of symptom, with the smallest trial that is known to show it.
type Finding struct {
	Symptom
	Dir   string        `json:"dir"`      // relative to the directory of the search
	Trial uint64        `json:"trial"`    // the number of the trial that found it, from 1
	After time.Duration `json:"after_ns"` // the time that the search had taken until then
	Seen  int           `json:"seen"`     // trials of the search that had it

	Plan           Plan `json:"plan"`
	OriginalFaults int  `json:"original_faults"`
	Shrunk         bool `json:"shrunk"` // shrinking ran to its end
	// Reproduced of Runs repetitions of the scenario showed it.
	Runs          int  `json:"runs"`
	Reproduced    int  `json:"reproduced"`
	Deterministic bool `json:"deterministic"`
}

// State is the progress of a search, from which it can resume.
type State struct {
	System       string        `json:"system"`
	Seed         uint64        `json:"seed"`
	Started      uint64        `json:"started"`  // the number of trials that were started, without those for shrinking
	Spent        time.Duration `json:"spent_ns"` // searching and shrinking
	Coverage     Coverage      `json:"coverage"`
	Findings     []*Finding    `json:"findings"`               // including those of the class Allowed
	NotRun       string        `json:"not_run,omitempty"`      // why the last such trial did not run
	Inconclusive string        `json:"inconclusive,omitempty"` // why the last such trial reached no verdict
}

// Violations returns the findings, without those that the system allows.
func (s *State) Violations() []*Finding {
	return slices.DeleteFunc(slices.Clone(s.Findings), func(f *Finding) bool { return f.Class == Allowed })
}

// A Search runs random trials of a space, and shrinks what they find.
type Search struct {
	Space  *Space
	Runner Runner
	Dir    string // where the findings go
	// Budget ends the search, and shrinking may take Overtime more. Trials, if not 0, also ends the search, and
	// so does the first finding if First is set.
	Budget, Overtime time.Duration
	Trials           uint64
	First            bool
	// Changed, if set, is called after each trial. found is set if the trial had a new finding, and shrinking
	// while one is being shrunk. Calls do not overlap, and must not retain the state.
	Changed func(s *State, found, shrinking *Finding)

	State State

	mu     sync.Mutex // guards State and fresh
	fresh  []*Finding // the findings that wait for their first shrinking
	origin time.Time  // when the search would have begun had it never been interrupted
	jobs   atomic.Uint64
}

// ErrNotRunning is returned if no trial of a search gets as far as its load.
var ErrNotRunning = errors.New("the system does not run")

// errFound cancels the other trials in real time, which would take long.
var errFound = errors.New("a trial has the symptom")

// Run searches until the budget is spent. If ctx ends first, it returns that error, and the state is complete.
func (s *Search) Run(ctx context.Context) error {
	s.State.System, s.origin = s.Space.Label, time.Now().Add(-s.State.Spent)
	defer func() { s.State.Spent = time.Since(s.origin) }()
	if err := errors.Join(os.RemoveAll(s.scratch()), os.MkdirAll(s.scratch(), 0o755)); err != nil {
		return err
	}
	defer os.RemoveAll(s.scratch())
	allowance := s.Budget / 4 // findings that are slow to shrink must not use up the time in which others could be found
	for s.fresh = s.State.unfinished(); !s.done(); {
		if len(s.fresh) == 0 {
			if err := s.find(ctx); err != nil {
				return err
			}
			continue
		}
		began := time.Now()
		if err := s.shrink(ctx, s.fresh[0], allowance, false); err != nil {
			return err
		}
		s.fresh, allowance = s.fresh[1:], allowance-time.Since(began)
	}
	left := s.State.unfinished()
	for i, f := range left {
		if err := s.shrink(ctx, f, time.Until(s.origin.Add(s.Budget+s.Overtime))/time.Duration(len(left)-i), true); err != nil {
			return err
		}
	}
	return nil
}

// unfinished returns the findings that have yet to be shrunk or repeated.
func (s *State) unfinished() []*Finding {
	return slices.DeleteFunc(s.Violations(), func(f *Finding) bool { return f.Shrunk && f.Runs >= f.repetitions() })
}

func (s *Search) done() bool { return s.over() || s.First && len(s.State.Violations()) > 0 }

func (s *Search) over() bool {
	return time.Since(s.origin) >= s.Budget || s.Trials > 0 && s.State.Started >= s.Trials
}

func (s *Search) scratch() string { return filepath.Join(s.Dir, ".trials") }

// find runs random trials until one has a new finding or the search is over.
func (s *Search) find(ctx context.Context) error {
	trials, cancel := context.WithDeadline(ctx, s.origin.Add(s.Budget))
	defer cancel()
	grace := time.AfterFunc(math.MaxInt64, cancel)
	defer grace.Stop()
	err := s.inParallel(trials, func(ctx context.Context) (more bool, err error) {
		s.mu.Lock()
		if s.over() || len(s.fresh) > 0 {
			s.mu.Unlock()
			return false, nil
		}
		s.State.Started++
		n, known := s.State.Started, s.knownKinds()
		s.mu.Unlock()
		p := s.Space.Plan(s.State.Seed, n)
		j := s.job(p)
		j.Known = known
		defer os.RemoveAll(j.Keep)
		o, err := s.run(ctx, j)
		if err != nil {
			return false, err
		}
		found, err := s.record(n, p, &j, &o)
		switch {
		case err != nil || found == nil || found.Class == Allowed:
		case s.Space.Virtual: // the others normally end at once, which keeps the search repeatable
			grace.Reset(slowTrial / 10)
		default:
			err = errFound
		}
		return true, err
	})
	if trials.Err() != nil || errors.Is(err, errFound) {
		return context.Cause(ctx)
	}
	return err
}

// slowTrial is the real time after which a trial in virtual time is given up. Most take milliseconds, but nodes
// that flood each other with messages can take hours. It is longer than [HangTimeout].
const slowTrial = 20 * time.Second

func (s *Search) run(ctx context.Context, j Job) (Outcome, error) {
	if !s.Space.Virtual {
		return s.Runner.Run(ctx, j)
	}
	limited, cancel := context.WithTimeout(ctx, slowTrial)
	defer cancel()
	o, err := s.Runner.Run(limited, j)
	if err != nil && limited.Err() != nil && ctx.Err() == nil {
		return Outcome{Coverage: Coverage{Trials: 1, Inconclusive: 1}, Inconclusive: fmt.Sprintf("a trial took more than %v of real time", slowTrial)}, nil
	}
	return o, err
}

// inParallel calls step in as many goroutines as the runner takes, until it returns false in each. The first
// error cancels the others.
func (s *Search) inParallel(ctx context.Context, step func(context.Context) (more bool, err error)) error {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	var all sync.WaitGroup
	for range s.Runner.Parallel() {
		all.Go(func() {
			for more, err := true, error(nil); more && ctx.Err() == nil; {
				if more, err = step(ctx); err != nil {
					cancel(err)
				}
			}
		})
	}
	all.Wait()
	return context.Cause(ctx)
}

func (s *Search) job(p Plan) Job {
	return Job{Scenario: s.Space.Scenario(p), ProgressTimeout: s.Space.ProgressTimeout, Keep: filepath.Join(s.scratch(), fmt.Sprint(s.jobs.Add(1)))}
}

// knownKinds leaves out a finding that was repeated without success, because another trial may show it more
// reliably.
func (s *Search) knownKinds() (kinds []string) {
	for _, f := range s.State.Findings {
		if f.Runs == 0 || f.Reproduced > 0 {
			kinds = append(kinds, f.Kind)
		}
	}
	return kinds
}

// record adds the outcome of trial n to the state.
func (s *Search) record(n uint64, p Plan, j *Job, o *Outcome) (found *Finding, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	st := &s.State
	st.Inconclusive = cmp.Or(o.Inconclusive, st.Inconclusive)
	if st.Coverage.add(o.Coverage); o.NotRun != "" {
		st.Coverage.NotRun, st.NotRun = st.Coverage.NotRun+1, o.NotRun
		if kept := filepath.Join(s.Dir, notStartedDir); os.RemoveAll(kept) == nil && os.Rename(j.Keep, kept) == nil { // a trial in memory has no files
			st.NotRun += " (see " + kept + ")"
		}
		const attempts = 4 // one size or workload may fail where the others run
		if st.Coverage.Trials == 0 && st.Coverage.NotRun >= max(attempts, s.Runner.Parallel()+1) {
			return nil, fmt.Errorf("%w: %s", ErrNotRunning, st.NotRun)
		}
	}
	for _, f := range st.Findings {
		if slices.ContainsFunc(o.Symptoms, func(y Symptom) bool { return y.Kind == f.Kind }) {
			f.Seen++
		}
	}
	kept := j.Keeps(o)
	if j.Known = s.knownKinds(); kept != nil && kept == j.Keeps(o) { // another trial may have found it meanwhile
		found = &Finding{Dir: kept.Kind, Trial: n, After: time.Since(s.origin), Seen: 1, OriginalFaults: len(p.Faults), Deterministic: o.Deterministic}
		if err := s.adopt(found, *kept, p, j.Keep); err != nil {
			return nil, err
		}
		if i := slices.IndexFunc(st.Findings, func(f *Finding) bool { return f.Kind == kept.Kind }); i >= 0 {
			found.Seen, st.Findings[i] = st.Findings[i].Seen, found
		} else {
			st.Findings = append(st.Findings, found)
		}
		if found.Class != Allowed {
			s.fresh = append(s.fresh, found)
		}
	}
	s.changed(found, nil)
	return found, nil
}

// changed reports progress. The caller holds s.mu.
func (s *Search) changed(found, shrinking *Finding) {
	if s.State.Spent = time.Since(s.origin); s.Changed != nil {
		s.Changed(&s.State, found, shrinking)
	}
}

// adopt makes a trial the evidence of a finding.
func (s *Search) adopt(f *Finding, symptom Symptom, p Plan, results string) error {
	f.Symptom, f.Plan, f.Runs, f.Reproduced = symptom, p, 0, 0
	dir := filepath.Join(s.Dir, f.Dir)
	run := filepath.Join(dir, RunDir)
	err := errors.Join(os.MkdirAll(dir, 0o755), os.RemoveAll(run), os.Rename(results, run))
	return errors.Join(err, os.WriteFile(filepath.Join(dir, ScenarioFile), []byte(s.Space.File(f)), 0o644))
}
