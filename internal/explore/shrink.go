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

// shrink reduces a finding while the same anomaly remains, and then measures how often it
// reproduces. Running out of time is no error. The last call keeps some time for the repetitions.
func (s *Search) shrink(ctx context.Context, f *Finding, limit time.Duration, last bool) error {
	defer func(began time.Time) { s.State.Shrinking += time.Since(began) }(time.Now())
	k := &shrinker{Search: s, finding: f}
	end := time.Now().Add(limit)
	if last {
		limit -= limit / 4
	}
	if err := forAtMost(ctx, limit, k.confirmAndReduce); err != nil || !last && !f.Shrunk {
		return err
	}
	return forAtMost(ctx, time.Until(end), func(ctx context.Context) error { return k.repeat(ctx, f.repetitions()) })
}

func (k *shrinker) confirmAndReduce(ctx context.Context) error {
	err := k.confirm(ctx)
	if f := k.finding; err == nil && f.Confirmed && !f.Shrunk {
		err = k.reduce(ctx)
		f.Shrunk = err == nil
	}
	return err
}

// confirm repeats the trial of a finding until it has shown the symptom a few times, which also estimates how often it does.
func (k *shrinker) confirm(ctx context.Context) error {
	const enough = 3
	if k.finding.Confirmed {
		return nil
	}
	err := k.repeat(ctx, enough)
	k.finding.Confirmed = k.finding.Reproduced > 0
	return err
}

// attempts returns how often to try a candidate that has fewer faults, and any other. Any change gives another history, so a smaller trial
// that can show the symptom may not do so at once.
func (k *shrinker) attempts() (fewerFaults, others int) {
	if k.Space.Virtual {
		return 10, 2
	}
	runsPerSymptom := min(3, (k.finding.Runs+1)/(k.finding.Reproduced+1))
	return 2 * runsPerSymptom, runsPerSymptom
}

func (k *shrinker) reduce(ctx context.Context) error {
	attempts, few := k.attempts()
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
		switch p := k.finding.Plan; {
		case err != nil:
			return err
		case before != k.Space.Scenario(p) && (round == 0 || p.FaultCount() > shortSchedule):
		case len(p.Faults) > shortSchedule && k.Space.Virtual && attempts < 1000:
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
	var best *finishedTrial
	next, end, seeds := 0, attempts*len(candidates), k.seeds
	if k.seeds += uint64(attempts); end == 0 {
		return false, nil
	}
	err = k.inParallel(ctx, func() task {
		i := next
		if next++; i >= end {
			return nil
		}
		p := candidates[i%len(candidates)]
		if attempt := uint64(i / len(candidates)); attempt > 0 && k.finding.Deterministic {
			p.Seed = seeds + attempt
		}
		j := k.job(k.Space.Scenario(p))
		j.Want, j.Title = k.finding.Kind, k.finding.Title
		return func(ctx context.Context) error {
			o, err := k.runConfirmed(ctx, j)
			k.mu.Lock()
			defer k.mu.Unlock()
			k.changed(nil, k.finding)
			if err != nil || j.Keeps(&o) == nil || i >= end {
				return errors.Join(err, os.RemoveAll(j.Keep))
			}
			if best != nil {
				err = os.RemoveAll(best.job.Keep)
			}
			if best, end = (&finishedTrial{p, j, o}), i; !k.Space.Virtual && err == nil {
				err = errFound
			}
			return err
		}
	})
	if best == nil {
		return false, err
	}
	k.outcome = best.outcome
	return true, k.adopt(k.finding, *best.job.Keeps(&best.outcome), best.plan, best.job.Keep)
}

// runConfirmed runs a candidate. Unless the seed fixes the history, a symptom counts only if it soon shows again. Otherwise shrinking would
// drift to trials that rarely show it, which make poor regression tests.
func (k *shrinker) runConfirmed(ctx context.Context, j Job) (Outcome, error) {
	const chances = 2
	first, err := k.run(ctx, j)
	if err != nil || j.Keeps(&first) == nil || k.finding.Deterministic {
		return first, err
	}
	for range chances {
		again := k.job(j.Scenario)
		again.Want = j.Want
		o, err := k.run(ctx, again)
		if err = errors.Join(err, os.RemoveAll(again.Keep)); err != nil || again.Keeps(&o) != nil {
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

// repeat counts how often the finding's scenario shows its symptom. It starts no more runs once enough have.
func (k *shrinker) repeat(ctx context.Context, enough int) error {
	f := k.finding
	runs := f.repetitions() - f.Runs
	err := k.inParallel(ctx, func() task {
		if runs--; runs < 0 || f.Reproduced >= enough {
			return nil
		}
		j := k.job(k.Space.Scenario(f.Plan))
		j.Want = f.Kind
		return func(ctx context.Context) error {
			o, err := k.run(ctx, j)
			k.mu.Lock()
			defer k.mu.Unlock()
			if err == nil {
				if f.Runs++; j.Keeps(&o) != nil {
					f.Reproduced++
				}
			}
			k.changed(nil, f)
			return errors.Join(err, os.RemoveAll(j.Keep))
		}
	})
	return errors.Join(err, k.writeScenario(f)) // it repeats its trial according to these counts
}
