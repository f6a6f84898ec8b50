package explore

import (
	"context"
	"errors"
	"math"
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
	effort  effort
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
	return forAtMost(ctx, time.Until(end), func(ctx context.Context) error { return k.repeat(ctx, math.MaxInt) })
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
//
// In virtual time, the runs of one seed differ only in how goroutines were scheduled. The trial may then have been a rare
// run of its seed, although its faults often show the bug with other seeds.
func (k *shrinker) confirm(ctx context.Context) error {
	const enough = 3
	f := k.finding
	if f.Confirmed {
		return nil
	}
	err := k.repeat(ctx, enough)
	seedMayHideIt := k.Space.Virtual && !f.Deterministic && !f.VariesSeed && f.Reproduced < enough
	if err == nil && seedMayHideIt {
		own := *f
		f.VariesSeed, f.Runs, f.Reproduced = true, 0, 0
		err = k.repeat(ctx, enough)
		if own.Reproduced > f.Reproduced {
			*f = own
			err = errors.Join(err, k.writeScenario(f))
		}
	}
	f.Confirmed = f.Reproduced > 0
	return err
}

func (k *shrinker) reduce(ctx context.Context) error {
	k.effort = k.Space.effortFor(k.finding)
	attempts, few := k.effort.fewerFaults, k.effort.others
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
		if attempt := uint64(i / len(candidates)); attempt > 0 && (k.finding.Deterministic || k.Space.Virtual) {
			p.Seed = seeds + attempt
		}
		j := k.job(k.Space.Scenario(p))
		j.Want, j.Title = k.finding.Kind, k.finding.Title
		return func(ctx context.Context) error {
			o, err := k.runConfirmed(ctx, p, j)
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
func (k *shrinker) runConfirmed(ctx context.Context, p Plan, j Job) (Outcome, error) {
	first, err := k.run(ctx, j)
	if err != nil || j.Keeps(&first) == nil || k.finding.Deterministic {
		return first, err
	}
	for i := range k.effort.again {
		again := k.repetition(p, i+1)
		o, err := k.run(ctx, again)
		if err = errors.Join(err, os.RemoveAll(again.Keep)); err != nil || again.Keeps(&o) != nil {
			return first, err
		}
	}
	return Outcome{}, nil
}

// repetition returns run i of a plan. If the seed varies, it does so as in the repeats of nines run.
func (k *shrinker) repetition(p Plan, i int) Job {
	if k.finding.VariesSeed {
		p.Seed += uint64(i)
	}
	j := k.job(k.Space.Scenario(p))
	j.Want = k.finding.Kind
	return j
}

// repeat counts how often the finding's scenario shows its symptom. It starts no more runs once enough have.
func (k *shrinker) repeat(ctx context.Context, enough int) error {
	f := k.finding
	started := f.Runs
	err := k.inParallel(ctx, func() task {
		if started >= f.repetitions() || f.Reproduced >= enough {
			return nil
		}
		j := k.repetition(f.Plan, started)
		started++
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
