package chaos

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"time"

	"nines/internal/humanize"
)

// A phaseIterator returns a fault's next phase and its delay after the previous one. ok is false if
// there are no more. The first phase starts at injection.
type phaseIterator func() (after time.Duration, t phase, ok bool)

// minPhase is the shortest time between two phases.
const minPhase = time.Millisecond

// injectPhases returns an injector for a network fault that changes over time. The fault gets its own
// random source, because the parts of a composed fault run concurrently.
func injectPhases(of func(r *rand.Rand, f *fault, on [][]int, n int) phaseIterator) func(context.Context, Target, *fault, [][]int) (Injected, error) {
	return func(ctx context.Context, t Target, f *fault, on [][]int) (Injected, error) {
		h := newNetworkFault(t, f, on)
		next := of(rand.New(rand.NewPCG(t.Rand.Uint64(), t.Rand.Uint64())), f, on, len(h.names))
		_, first, _ := next()
		in, err := h.begin(ctx, first)
		if err != nil {
			return nil, err
		}
		h.table = newTimetable(ctx, next, h.apply)
		return in, nil
	}
}

// A timetable applies the phases after the first one, until it is ended.
type timetable struct {
	worker *worker

	// Owned by the worker until it has stopped:
	applied int   // phases applied
	err     error // error from applying a phase
}

func newTimetable(ctx context.Context, next phaseIterator, apply func(phase) error) *timetable {
	t := &timetable{applied: 1}
	t.worker = startWorker(ctx, func(_, stopping context.Context) {
		for at := time.Now(); ; {
			after, turn, ok := next()
			at = at.Add(after) // absolute times, so that scheduling delays do not accumulate
			if !ok || !sleep(stopping, time.Until(at)) {
				return
			}
			if t.err = apply(turn); t.err != nil {
				return
			}
			t.applied++
		}
	})
	return t
}

var errPhaseStuck = errors.New("a change of links did not complete")

// end stops the timetable and waits for it. Only the first call returns the error of a failed phase.
func (t *timetable) end(ctx context.Context) error {
	if err := t.worker.end(ctx); err != nil {
		return fmt.Errorf("%w: %w", errPhaseStuck, err)
	}
	err := t.err
	t.err = nil
	return err
}

// summary returns a suffix for the fault's evidence, such as ", in 14 phases", or "" if there was only
// one phase.
func (t *timetable) summary() string {
	if t.applied == 1 {
		return ""
	}
	return ", in " + humanize.Count(t.applied, "phase")
}

// firstPhase returns the time that the fault must exceed to reach its second phase, or 0 if it has none.
func (f *fault) firstPhase() time.Duration {
	if f.kind.minDuration == nil {
		return 0
	}
	return f.kind.minDuration(f.amount)
}

// tooShort returns a part of the fault that would be healed before it has had the time that it needs, and the duration
// that it must exceed. It returns nil if there is no such part.
func tooShort(f Fault, within time.Duration, needs func(*fault) time.Duration) (part Fault, least time.Duration) {
	switch f := f.(type) {
	case sequence:
		if f.problem(within) != "" {
			return nil, 0
		}
		for i, share := range f.durations(within) {
			if part, least := tooShort(f[i].fault, share, needs); part != nil {
				return part, least
			}
		}
	case eachOf:
		return tooShort(oneOf(f), within, needs)
	case oneOf:
		for _, alternative := range f {
			if part, least := tooShort(alternative, within, needs); part != nil {
				return part, least
			}
		}
	default:
		for _, p := range partsOf(f) {
			if least := needs(p); least > 0 && within <= least {
				return f, least
			}
			if p.trigger == nil || p.trigger.lasts > 0 { // the parser has checked a trigger's own duration
				continue
			}
			if part, least := tooShort(p.trigger.fault, within, needs); part != nil {
				return part, least
			}
		}
	}
	return nil, 0
}
