package chaos

import (
	"context"
	"fmt"
	"strconv"
	"time"

	"nines/bench"
)

const triggerUsage = "restart(rolling) + at(catch-up, G for 3s)"

// A trigger is a fault that is injected when a step of planned maintenance begins.
type trigger struct {
	action string
	skip   int           // how many steps with that action pass first
	fault  Fault         // a *fault or together
	lasts  time.Duration // 0 means until the maintenance is healed
}

func (t *trigger) String() string {
	step := t.action
	if t.skip > 0 {
		step += " " + strconv.Itoa(t.skip+1)
	}
	return fmt.Sprintf("%s(%s, %s)", failpointKind.Name, step, stage{fault: t.fault, lasts: t.lasts})
}

// triggeredBy returns the faults that the steps of f trigger.
func triggeredBy(f Fault) (faults []Fault) {
	for _, p := range partsOf(f) {
		if p.trigger != nil {
			faults = append(faults, p.trigger.fault)
		}
	}
	return faults
}

// An armedTrigger waits for its step. Its worker injects the fault, and heals it if it has a duration.
type armedTrigger struct {
	*trigger
	worker   *worker
	reached  chan int      // receives the index of the step
	injected chan struct{} // closed when the injection has ended
	seen     int           // steps with the trigger's action so far; owned by the operation's worker

	// These fields are owned by the worker until it has stopped.
	step       int
	in         Injected // nil unless the fault was injected
	err        error    // why it could not be injected
	start, end time.Time
	parts      partLog
}

func (t *trigger) arm(ctx context.Context, target Target) *armedTrigger {
	a := &armedTrigger{trigger: t, reached: make(chan int), injected: make(chan struct{})}
	target.Rand = forkRand(target.Rand)
	target.begin, target.armed, target.resolved = nil, nil, nil // they describe the maintenance
	a.parts = partLog{base: target.parts.base, origin: bench.OriginTriggered}
	target.parts = &a.parts
	a.worker = startWorker(ctx, func(ctx, stopping context.Context) {
		select {
		case a.step = <-a.reached:
		case <-stopping.Done():
			return
		}
		target.begin = func() { a.start = time.Now() }
		a.in, a.err = a.fault.Inject(ctx, target)
		close(a.injected)
		a.parts.startAt(a.start.Sub(a.parts.base))
		if a.err == nil && a.lasts > 0 && sleep(stopping, a.lasts) {
			_ = a.healFault(ctx) // heal retries after an error
		}
	})
	return a
}

// beforeStep injects the fault if this is its step.
func (a *armedTrigger) beforeStep(index int, action string) {
	if action != a.action {
		return
	}
	if a.seen++; a.seen != a.skip+1 {
		return
	}
	select {
	case a.reached <- index:
		<-a.injected
	case <-a.worker.done:
	}
}

// heal disarms the trigger and heals its fault.
func (a *armedTrigger) heal(ctx context.Context) error {
	if err := a.worker.end(ctx); err != nil {
		return err
	}
	if a.in == nil || !a.end.IsZero() {
		return nil
	}
	return a.healFault(ctx)
}

func (a *armedTrigger) healFault(ctx context.Context) error {
	from := time.Since(a.parts.base)
	err := a.in.Heal(ctx)
	now := time.Now()
	a.parts.healed(from, now.Sub(a.parts.base))
	if err == nil {
		a.end = now
	}
	return err
}

// recordedParts returns what the fault did, as far as it has ended. a may be nil.
func (a *armedTrigger) recordedParts() []bench.FaultPart {
	if a == nil || !a.worker.stopped() {
		return nil
	}
	return a.parts.ended
}

// healed returns the fault if it has been injected and healed, or else nil. a may be nil.
func (a *armedTrigger) healed() Injected {
	if a == nil || !a.worker.stopped() || a.end.IsZero() {
		return nil
	}
	return a.in
}

// problem says why the fault was not injected, or returns nil.
func (a *armedTrigger) problem() error {
	switch {
	case a.err != nil:
		return fmt.Errorf("%s: %w", a.trigger, a.err)
	case a.in == nil:
		return fmt.Errorf("%s: that step did not begin while the fault lasted", a.trigger)
	}
	return nil
}

func (a *armedTrigger) record(base time.Time) *bench.TriggeredFault {
	in := a.healed()
	if in == nil {
		return nil
	}
	return &bench.TriggeredFault{Fault: a.fault.String(), Step: a.step, Nodes: in.Nodes(), Start: a.start.Sub(base), End: a.end.Sub(base)}
}
