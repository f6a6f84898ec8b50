package explore

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"nines/results"
)

// The files of a finding, below its directory.
const (
	ScenarioFile = "scenario.yaml"
	RunDir       = "run" // the results directory of the last trial that reproduced it
)

// notStartedDir is the results directory of the last trial whose cluster did not start.
const notStartedDir = "not-started"

// seeDir introduces the path of that directory at the end of [State.NotRun].
const seeDir = " (see "

// A Search runs random trials of a space, and shrinks what they find. It counts trials in the order of their numbers, so
// its first finding does not depend on how many run at once.
type Search struct {
	Space  *Space
	Runner Runner
	Dir    string // where the findings go
	// Budget ends the search, and shrinking may take ShrinkBudget more. Trials, if not 0, also ends the search, and
	// so does the first confirmed finding if First is set.
	Budget, ShrinkBudget time.Duration
	Trials               uint64
	First                bool
	// Slice, if not zero, leaves the other trials to other slices. Trials counts those too.
	Slice results.Slice
	// Changed, if set, is called after each trial. found is set if the trial had a new finding, and shrinking
	// while one is being confirmed or shrunk. Calls do not overlap, and must not retain the state.
	Changed func(s *State, found, shrinking *Finding)

	State State

	mu        sync.Mutex               // guards the state and the fields below
	fresh     []*Finding               // the findings that wait for their confirmation and first shrinking
	finished  map[uint64]finishedTrial // the pending trials that wait for earlier ones, by number
	origin    time.Time                // when the search would have begun had it never been interrupted
	repeats   repeats
	failovers []time.Duration // those of the trials that ran before the time scale was known
	jobs      atomic.Uint64
}

type finishedTrial struct {
	plan    Plan
	job     Job
	outcome Outcome
}

// ErrNotRunning is returned if no trial of a search gets as far as its load.
var ErrNotRunning = errors.New("the system does not run")

// errFound cancels the other trials, which could take long.
var errFound = errors.New("a trial has the symptom")

// Run searches until the budget is spent. If ctx ends first, it returns that error, and the state is complete.
func (s *Search) Run(ctx context.Context) error {
	s.State.System, s.origin = s.Space.Label, time.Now().Add(-s.State.Spent)
	defer func() { s.State.Spent = time.Since(s.origin) }()
	if err := errors.Join(os.RemoveAll(s.scratch()), os.MkdirAll(s.scratch(), 0o755)); err != nil {
		return err
	}
	defer os.RemoveAll(s.scratch())
	limit := s.State.Shrinking + s.ShrinkBudget
	s.fresh, s.finished = s.State.unfinished(), make(map[uint64]finishedTrial)
	s.repeats = make(repeats)
	err := s.chooseTimeScale(ctx)
	if err == nil {
		err = s.alternate(ctx, limit)
	}
	if !errors.Is(err, ErrNotRunning) && !(s.First && s.State.hasConfirmed()) {
		err = cmp.Or(err, s.recordRest())
	}
	left := s.State.unfinished()
	for i := 0; i < len(left) && err == nil; i++ {
		err = s.shrink(ctx, left[i], (limit-s.State.Shrinking)/time.Duration(len(left)-i), true)
	}
	return err
}

// alternate searches, and confirms and shrinks each finding at once. Each gets half of the time for shrinking that is left until
// limit, because others may follow.
func (s *Search) alternate(ctx context.Context, limit time.Duration) (err error) {
	for err == nil && s.timeLeft() > 0 && !(s.First && s.State.hasConfirmed()) {
		if len(s.fresh) == 0 {
			if !s.hasTrialsLeft() {
				return nil
			}
			err = forAtMost(ctx, s.timeLeft(), s.find)
			continue
		}
		f := s.fresh[0]
		s.fresh = s.fresh[1:]
		if err = forAtMost(ctx, s.timeLeft(), (&shrinker{Search: s, finding: f}).confirm); err == nil && f.Confirmed && !s.First {
			err = s.shrink(ctx, f, (limit-s.State.Shrinking)/2, false)
		}
	}
	return err
}

func (s *Search) timeLeft() time.Duration { return s.Budget + s.State.Shrinking - time.Since(s.origin) }

func (s *Search) hasTrialsLeft() bool { return len(s.State.Pending) > 0 || s.mayStartAnother() }

func (s *Search) mayStartAnother() bool { return s.Trials == 0 || s.nextTrial() <= s.Trials }

// forAtMost ends an activity when its time is over, which is no error.
func forAtMost(ctx context.Context, limit time.Duration, activity func(context.Context) error) error {
	limited, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	if err := activity(limited); limited.Err() == nil {
		return err
	}
	return context.Cause(ctx)
}

func (s *Search) scratch() string { return filepath.Join(s.Dir, ".trials") }

// find runs random trials until one has a new finding or none is left. Those that it cancels stay pending.
func (s *Search) find(ctx context.Context) error {
	if err := s.recordInOrder(); err != nil || len(s.fresh) > 0 {
		return err
	}
	again := slices.DeleteFunc(slices.Clone(s.State.Pending), func(n uint64) bool { _, ok := s.finished[n]; return ok })
	suspected := false // a trial that waits for earlier ones seems to have a finding
	err := s.inParallel(ctx, func() task {
		var n uint64
		switch {
		case len(again) > 0:
			n, again = again[0], again[1:]
		case suspected || !s.mayStartAnother():
			return nil
		default:
			n = s.startTrial()
		}
		known, p := s.State.knownKinds(), s.plan(n)
		return func(ctx context.Context) error {
			j := s.job(s.Space.Scenario(p))
			j.Known = known
			o, err := s.run(ctx, j)
			if err != nil {
				return errors.Join(err, os.RemoveAll(j.Keep))
			}
			s.mu.Lock()
			defer s.mu.Unlock()
			s.finished[n] = finishedTrial{p, j, o}
			suspected = suspected || o.Violation() != nil && j.Keeps(&o) == o.Violation()
			if err := s.recordInOrder(); err != nil || len(s.fresh) == 0 {
				return err
			}
			return errFound
		}
	})
	if errors.Is(err, errFound) {
		return nil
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

// A task runs a trial and handles its outcome.
type task func(context.Context) error

// inParallel starts tasks in order, as many at once as the runner takes, until next returns nil. It holds s.mu while it
// calls next. The first error cancels the other tasks.
func (s *Search) inParallel(ctx context.Context, next func() task) error {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	var all sync.WaitGroup
	for slots := make(chan struct{}, s.Runner.Parallel()); ; {
		slots <- struct{}{}
		if p, ok := s.Runner.(Pacer); ok && p.AwaitCapacity(ctx) != nil || ctx.Err() != nil {
			break
		}
		s.mu.Lock()
		run := next()
		s.mu.Unlock()
		if run == nil {
			break
		}
		all.Go(func() {
			if err := run(ctx); err != nil {
				cancel(err)
			}
			<-slots
		})
	}
	all.Wait()
	return context.Cause(ctx)
}

func (s *Search) job(scenario string) Job {
	return Job{Scenario: scenario, Keep: filepath.Join(s.scratch(), fmt.Sprint(s.jobs.Add(1)))}
}

// recordInOrder records the finished trials that no pending one precedes. It stops at a new finding.
func (s *Search) recordInOrder() error {
	for len(s.State.Pending) > 0 && len(s.fresh) == 0 {
		n := s.State.Pending[0]
		if _, ok := s.finished[n]; !ok {
			break
		}
		if err := s.record(n); err != nil {
			return err
		}
	}
	return nil
}

// recordRest records the finished trials that follow one that was canceled, so that no finding is lost.
func (s *Search) recordRest() error {
	for _, n := range slices.Sorted(maps.Keys(s.finished)) {
		if err := s.record(n); err != nil {
			return err
		}
	}
	return nil
}

// record adds the outcome of trial n to the state.
func (s *Search) record(n uint64) error {
	st, t := &s.State, s.finished[n]
	p, j, o := t.plan, &t.job, &t.outcome
	defer os.RemoveAll(j.Keep)
	delete(s.finished, n)
	st.Pending = slices.DeleteFunc(st.Pending, func(other uint64) bool { return other == n })
	st.Inconclusive = cmp.Or(o.Inconclusive, st.Inconclusive)
	st.Coverage.add(o.Coverage)
	s.repeats.add(p, o)
	if st.TimeScale == 0 {
		s.failovers = append(s.failovers, o.Failovers...)
	}
	st.Coverage.Snapshots.Visible = s.Space.snapshotVisibility(&st.Coverage)
	if o.NotRun != "" {
		st.Coverage.NotRun, st.NotRun = st.Coverage.NotRun+1, o.NotRun
		if kept := filepath.Join(s.Dir, notStartedDir); os.RemoveAll(kept) == nil && os.Rename(j.Keep, kept) == nil { // a trial in memory has no files
			st.NotRun += seeDir + kept + ")"
		}
		const attempts = 4 // one size or workload may fail where the others run
		if st.Coverage.Trials == 0 && st.Coverage.NotRun >= max(attempts, s.Runner.Parallel()+1) {
			return fmt.Errorf("%w: %s", ErrNotRunning, st.NotRun)
		}
	}
	for _, f := range st.Findings {
		if slices.ContainsFunc(o.Symptoms, func(y Symptom) bool { return y.Kind == f.Kind }) {
			f.Seen++
		}
	}
	var found *Finding
	saved := j.Keeps(o) != nil
	j.Known = st.knownKinds() // an earlier trial may have found it meanwhile
	if kept := j.Keeps(o); saved && kept != nil {
		found = &Finding{Dir: kept.Kind, Trial: n, After: time.Since(s.origin) - st.Shrinking, Seen: 1, OriginalFaults: p.FaultCount(), Deterministic: o.Deterministic}
		if err := s.adopt(found, *kept, p, j.Keep); err != nil {
			return err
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
	s.noteForMerge(o, found)
	s.changed(found, nil)
	return nil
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
	return errors.Join(err, s.writeScenario(f))
}

func (s *Search) writeScenario(f *Finding) error {
	return os.WriteFile(filepath.Join(s.Dir, f.Dir, ScenarioFile), []byte(s.Space.File(f)), 0o644)
}
