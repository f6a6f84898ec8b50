package explore

import (
	"context"
	"errors"
	"os"
	"slices"
	"time"
)

// shortSchedule is a number of faults that a person can follow. A longer schedule is worth more attempts.
const shortSchedule = 5

// A shrinker makes the trial of one finding smaller.
type shrinker struct {
	*Search
	finding *Finding
	outcome Outcome // of the finding's plan
	seeds   uint64  // the number of seeds that it has tried
}

// shrink reduces a finding while the same kind of symptom remains, and then measures how often it
// reproduces. Running out of time is no error. The last call keeps some time for the repetitions.
func (s *Search) shrink(ctx context.Context, f *Finding, limit time.Duration, last bool) (err error) {
	k := &shrinker{Search: s, finding: f}
	whole, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	if last {
		limit -= limit / 4
	}
	reducing, cancel := context.WithTimeout(whole, limit)
	defer cancel()
	if !f.Shrunk {
		err = k.reduce(reducing)
		f.Shrunk = err == nil
	}
	if err == nil || last && reducing.Err() != nil {
		err = k.repeat(whole)
	}
	if whole.Err() != nil || !last && reducing.Err() != nil {
		return context.Cause(ctx)
	}
	return err
}

func (k *shrinker) reduce(ctx context.Context) error {
	// Any change gives another history, so a smaller trial that can show the symptom may not do so with the
	// first seed.
	attempts, few := 2, 1
	if k.Space.Virtual {
		attempts, few = 10, 2
	}
	if k.finding.Deterministic {
		if err := k.fixTargets(ctx); err != nil {
			return err
		}
	}
	for round := 0; ; round++ {
		before := k.Space.Scenario(k.finding.Plan)
		err := k.apply(ctx, attempts, fewerFaults)
		for _, pass := range []func(Plan) []Plan{fewerOptions, k.Space.simplerSetup, shorterTrial, shorterFaults, lessLoad} {
			if err == nil {
				err = k.apply(ctx, few, pass)
			}
		}
		switch long := len(k.finding.Plan.Faults) > shortSchedule; {
		case err != nil:
			return err
		case before != k.Space.Scenario(k.finding.Plan) && (round == 0 || long):
		case long && k.Space.Virtual && attempts < 1000:
			attempts *= 4
		default:
			return nil
		}
	}
}

// fixTargets replaces the target follower with the node that it stood for, because removing a step would
// change that choice.
func (k *shrinker) fixTargets(ctx context.Context) error {
	p := k.finding.Plan
	if ok, err := k.try(ctx, 1, []Plan{p}); !ok || len(k.outcome.Followers) == 0 {
		return err
	}
	_, err := k.try(ctx, 1, []Plan{k.Space.withFollowers(p, k.outcome.Followers)})
	return err
}

// apply takes the first of a pass's candidates that shows the symptom, until none does.
func (k *shrinker) apply(ctx context.Context, attempts int, pass func(Plan) []Plan) error {
	for {
		candidates := slices.DeleteFunc(pass(k.finding.Plan), func(p Plan) bool {
			return slices.ContainsFunc(p.Faults, func(f Fault) bool { return !k.Space.valid(f, &p) })
		})
		if ok, err := k.try(ctx, attempts, candidates); !ok || err != nil {
			return err
		}
	}
}

// try runs each candidate up to a number of times, and adopts the first that shows the symptom. All get one
// attempt before any gets a second. In virtual time the result does not depend on which trial ends first.
func (k *shrinker) try(ctx context.Context, attempts int, candidates []Plan) (ok bool, err error) {
	type success struct {
		plan    Plan
		job     Job
		outcome Outcome
	}
	var best *success
	next, end, seeds := 0, attempts*len(candidates), k.seeds
	k.seeds += uint64(attempts)
	err = k.inParallel(ctx, func(ctx context.Context) (bool, error) {
		k.mu.Lock()
		i := next
		next++
		more := i < end
		k.mu.Unlock()
		if !more {
			return false, nil
		}
		p := candidates[i%len(candidates)]
		if attempt := uint64(i / len(candidates)); attempt > 0 && k.finding.Deterministic {
			p.Seed = seeds + attempt
		}
		j := k.job(p)
		j.Want = k.finding.Kind
		o, err := k.runConfirmed(ctx, j)
		k.mu.Lock()
		defer k.mu.Unlock()
		k.changed(nil, k.finding)
		if err != nil || j.Keeps(&o) == nil || i >= end {
			return true, errors.Join(err, os.RemoveAll(j.Keep))
		}
		if best != nil {
			err = os.RemoveAll(best.job.Keep)
		}
		if best, end = (&success{p, j, o}), i; !k.Space.Virtual && err == nil {
			err = errFound
		}
		return false, err
	})
	if best == nil {
		return false, err
	}
	k.outcome = best.outcome
	return true, k.adopt(k.finding, *best.job.Keeps(&best.outcome), best.plan, best.job.Keep)
}

// runConfirmed runs a candidate. For a Go service, a symptom counts only if it soon shows again. Otherwise shrinking would
// drift to trials that rarely show it, which make poor regression tests.
func (k *shrinker) runConfirmed(ctx context.Context, j Job) (Outcome, error) {
	const chances = 3
	first, err := k.run(ctx, j)
	if err != nil || j.Keeps(&first) == nil || !k.Space.traits.Service || !k.Space.Virtual {
		return first, err
	}
	j.Keep = ""
	for range chances {
		if o, err := k.run(ctx, j); err != nil || j.Keeps(&o) != nil {
			return first, err
		}
	}
	return Outcome{}, nil
}

func (f *Finding) repetitions() int {
	if f.Deterministic {
		return 3
	}
	return 10
}

// repeat counts how often the finding's scenario shows its symptom.
func (k *shrinker) repeat(ctx context.Context) error {
	f := k.finding
	runs := f.repetitions() - f.Runs
	return k.inParallel(ctx, func(ctx context.Context) (bool, error) {
		k.mu.Lock()
		runs--
		more := runs >= 0
		k.mu.Unlock()
		if !more {
			return false, nil
		}
		j := k.job(f.Plan)
		j.Want = f.Kind
		o, err := k.run(ctx, j)
		k.mu.Lock()
		defer k.mu.Unlock()
		if err == nil {
			if f.Runs++; j.Keeps(&o) != nil {
				f.Reproduced++
			}
		}
		k.changed(nil, f)
		return true, errors.Join(err, os.RemoveAll(j.Keep))
	})
}
