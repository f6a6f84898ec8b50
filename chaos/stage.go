package chaos

import (
	"context"
	"errors"
	"fmt"
	"time"
)

// Some faults are interesting only in a certain state, such as with one node already down or a
// particular leader. A step can inject stage faults before each episode to reach that state: see
// [Step.Stage].

// injectStage injects an episode's stage faults at its start time, and reschedules the episode after
// them. The faults are healed after the episode.
func (r *runner) injectStage(ctx context.Context, e *episode) error {
	s := r.Steps[e.Step]
	if len(s.Stage) == 0 || r.unsupported(s.requiredFaults(e.Fault)...) != "" {
		return nil
	}
	if !sleep(ctx, e.At-lookBack-r.now()) {
		return context.Cause(ctx)
	}
	before := r.commitIndex()
	if !sleep(ctx, e.At-r.now()) {
		return context.Cause(ctx)
	}
	e.begun, e.interval.Staged, e.interval.Behind = true, r.now(), r.laggingNodes(before)
	var hit []string
	for i, f := range s.Stage {
		in, err := f.Inject(ctx, Target{
			Cluster: r.Cluster, Rand: stream(mix(r.Seed+2), uint64(i), uint64(e.N)),
			holds: r.holds, load: r.Load, contenders: r.Contenders, parts: &e.stageParts, turn: r.turn(e), periodEnd: r.Base.Add(r.Duration),
		})
		if err != nil {
			return fmt.Errorf("%s: %w", f, err)
		}
		e.stage = append(e.stage, in)
		if failed(in) { // the cluster is not in the state that the episode requires
			return fmt.Errorf("%s: %s", f, in.Evidence())
		}
		hit = append(hit, in.Nodes()...)
		if err := r.awaitServing(ctx, hit, s.Recover); err != nil {
			return fmt.Errorf("%s: %w", f, err)
		}
	}
	e.At = r.now() + s.Rest + s.Phase(r.Seed, e.Step, e.N)
	return nil
}

var errStage = errors.New("the unaffected nodes did not resume serving")

// awaitServing waits until all nodes except those in hit serve requests.
func (r *runner) awaitServing(ctx context.Context, hit []string, atMost time.Duration) error {
	since := r.now()
	for !r.Serves(since, hit) {
		if r.now() >= since+atMost {
			return errStage
		}
		if !sleep(ctx, healthPollInterval) {
			return context.Cause(ctx)
		}
	}
	return nil
}

// healStage heals an episode's stage faults.
func (r *runner) healStage(ctx context.Context, e *episode) error {
	if len(e.stage) == 0 {
		return nil
	}
	from := r.now()
	err := r.healOnce(ctx, e.stage)
	e.stageParts.healed(from, r.now())
	if err != nil {
		return fmt.Errorf("healing the stage faults: %w", err)
	}
	e.stage = nil
	return nil
}

// recordStageFailure records that an episode did not run because its preparatory faults (Step.Stage)
// failed.
func (r *runner) recordStageFailure(ctx context.Context, e *episode, why error) {
	at := r.now()
	e.interval.Step, e.interval.Fault, e.interval.For = e.Step, e.Fault.String(), e.For
	e.interval.Start, e.interval.Injected, e.interval.HealFrom, e.interval.End = at, at, at, at
	e.interval.Error = errors.Join(fmt.Errorf("injecting the stage faults: %w", why), r.healStage(ctx, e)).Error()
}

// requiredFaults returns all faults that the cluster must support for an episode.
func (s Step) requiredFaults(f Fault) []Fault { return append(append([]Fault(nil), s.Stage...), f) }
