package chaos

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"nines/bench"
	"nines/results"
	"nines/results/measure/shard"
)

// Config configures [Run].
type Config struct {
	Cluster  bench.Cluster
	Base     time.Time     // base instant of the trial; must have a monotonic reading
	Steps    []Step        // must be valid for Duration; see [Step.Problems]
	Duration time.Duration // length of the measured period
	Seed     uint64

	// Health is polled between episodes. It may be nil if no step has episodes.
	Health Health
	First  int // the first episode to run, if earlier ones ran in another trial
	// Spent, if set, is called when the cluster has recovered from an episode. If it returns true, no other follows.
	Spent func() bool
	// Serves reports whether all nodes except those in hit have served their clients for a short period
	// that lies entirely after since. Steps with [Step.Hold] or [Step.Stage] require it.
	Serves func(since time.Duration, hit []string) bool
	// Load carries out the faults that change the load, which are not supported if it is nil.
	Load Steerer
	// Contenders carries out the faults of the target holder, which are not supported if it is nil.
	Contenders Contenders
	// Episode, if set, is called when an episode starts. Episodes are numbered from 0.
	Episode func(n int)
	// Changed, if set, is called when a fault has been injected, with the interval so far, and again
	// when it has been healed. It may be called from any goroutine.
	Changed func(v bench.Interval, inForce bool)

	HealWait time.Duration // how long healing one fault may take (default 30 s)
}

const defaultHealWait = 30 * time.Second

// Validate returns an error if the configuration is invalid.
func (c Config) Validate() error {
	if c.Cluster == nil {
		return errors.New("chaos: Config.Cluster is nil: want a running cluster")
	}
	if c.Base.IsZero() {
		return errors.New("chaos: Config.Base is zero: want the base instant of the trial")
	}
	if text := AloneProblem(c.Steps); text != "" {
		return errors.New("chaos: " + text)
	}
	if EpisodesOf(c.Steps) != nil && c.Health == nil {
		return errors.New("chaos: Config.Health is nil: a step with episodes needs it to detect recovery")
	}
	for i, s := range c.Steps {
		if (s.Hold > 0 || len(s.Stage) > 0) && c.Serves == nil {
			return fmt.Errorf("chaos: Config.Serves is nil: step %d needs it to detect when the unaffected nodes serve again", i)
		}
		if s.Fault == nil {
			return fmt.Errorf("chaos: step %d has no fault", i)
		}
		for _, p := range s.Problems(c.Duration) {
			return fmt.Errorf("chaos: step %d: %s: %s", i, p.Field, p.Text)
		}
	}
	return nil
}

// Run executes the schedule and returns when all faults are healed, with one interval per injection in
// schedule order. If ctx is canceled, it heals all faults immediately and returns the intervals so far.
//
// A fault is healed For after its injection has completed, or earlier if its step has Hold. Each part of
// a sequence is healed after its own duration. Steps that do not overlap in the schedule never overlap
// in practice: an injection waits until the faults that should have ended are healed. A fault at a
// failpoint waits up to For, and starts when a node reaches the failpoint. A step with episodes ends
// early, with fewer intervals, if the cluster does not recover.
//
// An unsupported step produces an interval with NA set, and a failed injection one with Error set. Run
// itself returns an error only if the configuration is invalid or a fault could not be healed. In that
// case the cluster must not be used further.
func Run(ctx context.Context, c Config) ([]bench.Interval, error) {
	if err := c.Validate(); err != nil {
		return nil, err
	}
	r := &runner{Config: c, holds: newNodeHolds()}
	if r.HealWait <= 0 {
		r.HealWait = defaultHealWait
	}
	if r.Episode == nil {
		r.Episode = func(int) {}
	}
	if r.Changed == nil {
		r.Changed = func(bench.Interval, bool) {}
	}
	if EpisodesOf(c.Steps) != nil {
		r.playEpisodes(ctx, 0)
		return r.finish(ctx)
	}
	for _, o := range Expand(c.Steps, c.Seed, c.Duration) {
		r.episodes = append(r.episodes, r.newEpisode(o))
	}
	var wg sync.WaitGroup
	for i := range r.episodes {
		wg.Go(func() { r.play(ctx, i) })
	}
	wg.Wait()
	return r.finish(ctx)
}

type runner struct {
	Config
	holds    *nodeHolds
	episodes []*episode // sorted by start time
}

// An episode is one injection. Only its own goroutine writes to it.
type episode struct {
	Occurrence
	interval bench.Interval
	in       Injected      // nil if no fault is active
	begun    bool          // there is an interval to report
	injected chan struct{} // closed when the fault is active, or never will be
	healed   chan struct{} // closed when the episode is over
	stage    injectedParts // the active faults of Step.Stage, which set up this episode

	parts, stageParts partLog // of the fault, and of Step.Stage

	unfinished []func(context.Context) error // see Target.later
}

func (r *runner) newEpisode(o Occurrence) *episode {
	return &episode{
		Occurrence: o, injected: make(chan struct{}), healed: make(chan struct{}),
		parts: partLog{base: r.Base}, stageParts: partLog{base: r.Base, origin: bench.OriginPreparatory},
	}
}

// play runs one episode from injection to healing.
func (r *runner) play(ctx context.Context, i int) {
	ctx = withRank(ctx, r.Cluster, i)
	e := r.episodes[i]
	defer close(e.healed)
	inject := sync.OnceFunc(func() { close(e.injected) })
	defer inject()

	s := r.Steps[e.Step]
	e.interval = bench.Interval{Step: e.Step, Fault: e.Fault.String(), For: e.For, Held: s.Hold, Staged: e.interval.Staged, Behind: e.interval.Behind}
	if na := r.unsupported(s.requiredFaults(e.Fault)...); na != "" {
		e.interval.NA, e.begun = na, true
		e.interval.Start, e.interval.Injected, e.interval.HealFrom, e.interval.End = e.At, e.At, e.At, e.At
		return
	}
	if !sleep(ctx, e.At-lookBack-r.now()) {
		return
	}
	before := r.commitIndex()
	if !sleep(ctx, e.At-r.now()) || !r.awaitEarlier(ctx, i) {
		return
	}
	if len(e.stage) == 0 { // stage faults may make nodes lag on purpose, so injectStage has checked before them
		e.interval.Behind = r.laggingNodes(before)
	}
	r.inject(ctx, e, inject)
	inject()
	if e.in == nil {
		return
	}
	r.keepActive(ctx, e)
	r.heal(ctx, e)
}

// keepActive keeps the fault active for its duration. For a sequence, it advances through the stages.
func (r *runner) keepActive(ctx context.Context, e *episode) {
	if linger := r.Steps[e.Step].Hold; linger > 0 {
		r.hold(ctx, e, linger)
		return
	}
	q, ok := e.in.(*activeSequence)
	if !ok {
		sleep(ctx, e.For)
		return
	}
	left := e.For
	targets := 0 // of the earlier stages
	for i, st := range q.stages {
		if i > 0 {
			healFrom := r.now()
			if err := r.healOnce(ctx, q); err != nil {
				e.interval.Error = "healing: " + err.Error()
				return
			}
			e.parts.healed(healFrom, r.now())
			if err := q.next(ctx); err != nil {
				e.interval.Error = "injection: " + err.Error()
				return
			}
		}
		r.recordStage(&e.interval, q, e.interval.Targets[targets:])
		targets = len(e.interval.Targets)
		d := q.stages[i:].durations(left)[0]
		if st.until != "" {
			waited := r.awaitEvent(ctx, q, st.until, d-st.lasts)
			d, left = st.lasts, left-waited
		}
		if left -= d; !sleep(ctx, d) {
			return
		}
	}
}

// unsupported returns the reason why the cluster cannot support one of the faults, or "".
func (r *runner) unsupported(faults ...Fault) string {
	for _, f := range faults {
		if _, counts := r.Load.(ackCounter); !counts && waitsForAck(f) {
			return errNoAckCounter.Error()
		}
		if err := Suffers(f, Target{Cluster: r.Cluster, load: r.Load, contenders: r.Contenders}.checkSupport); err != nil {
			return err.Error()
		}
	}
	return ""
}

// checkSupport is like the function, but also considers the load.
func (t Target) checkSupport(f Fault) error {
	if slices.Contains(KindsOf(f), readsOnlyName) {
		if m := shard.MapOf(t.Cluster); t.load == nil || m != nil && m.Routed {
			return errNoSteerer
		}
	}
	if _, ok := t.load.(requester); !ok && slices.ContainsFunc(KindsOf(f), bench.AddsRequests) {
		return errNoRequester
	}
	if t.contenders == nil && TargetsHolder(f) {
		return errNoContenders
	}
	return checkSupport(t.Cluster, f)
}

// awaitEarlier preserves the order of the schedule. It waits until earlier faults that should have ended
// are healed, and until earlier steps with the same start time are injected.
func (r *runner) awaitEarlier(ctx context.Context, i int) bool {
	e := r.episodes[i]
	for _, o := range r.episodes[:i] {
		var done chan struct{}
		switch {
		case o.At+o.For <= e.At:
			done = o.healed
		case o.At == e.At:
			done = o.injected
		default:
			continue
		}
		select {
		case <-done:
		case <-ctx.Done():
			return false
		}
	}
	return ctx.Err() == nil
}

// inject injects the episode's fault. It calls armed if the fault starts to wait for a failpoint, so
// that other faults with the same start time, which may lead to that failpoint, do not wait for it.
func (r *runner) inject(ctx context.Context, e *episode, armed func()) {
	v := &e.interval
	e.begun = true
	v.Start, v.Leaders = r.now(), leaderNames(r.Cluster)
	in, err := e.Fault.Inject(ctx, Target{
		Cluster:    r.Cluster,
		Rand:       e.rand(r.Seed),
		holds:      r.holds,
		load:       r.Load,
		contenders: r.Contenders,
		turn:       r.turn(e),
		begin:      func() { v.Start = r.now() },
		resolved:   func(targets []bench.Target) { v.Targets = slices.Concat(v.Targets, targets) },
		parts:      &e.parts,
		armed:      armed,
		later:      func(finish func(context.Context) error) { e.unfinished = append(e.unfinished, finish) },
		wait:       e.For,
		periodEnd:  r.Base.Add(r.Duration),
	})
	v.Injected = r.now()
	if err != nil {
		v.Error = "injection: " + err.Error()
		v.HealFrom, v.End = v.Injected, v.Injected
		return
	}
	e.in, v.Nodes, v.Start = in, in.Nodes(), r.onset(e.Fault, v.Start)
	v.Down, v.Sides = topologyOf(in)
	e.parts.startAt(v.Start)
	r.Changed(*v, true)
}

func (r *runner) heal(ctx context.Context, e *episode) {
	v := &e.interval
	v.HealFrom = r.now()
	err := r.healOnce(ctx, e.in)
	v.End = r.now()
	e.parts.healed(v.HealFrom, v.End)
	v.Nodes, v.Picked, v.Evidence = e.in.Nodes(), chosenFaults(e.in), e.in.Evidence()
	v.Failed, v.Operations = failed(e.in), recordOperations(e.in, r.Base)
	recordStageEvidence(v, e.in)
	v.Unnoticed = onlyUnreadClocks(e.in)
	if err != nil {
		v.Error = "healing: " + err.Error()
		return
	}
	r.markHealed(e)
}

// markHealed records that a fault has been healed.
func (r *runner) markHealed(e *episode) {
	e.interval.Cuts = cutsOf(e.in, r.Base)
	e.in = nil
	r.Changed(e.interval, false)
}

// healOnce heals a fault with a timeout, even if ctx is canceled.
func (r *runner) healOnce(ctx context.Context, in Injected) error {
	return r.withHealTimeout(ctx, in.Heal)
}

func (r *runner) withHealTimeout(ctx context.Context, heal func(context.Context) error) error {
	ctx, cancel := context.WithTimeoutCause(context.WithoutCancel(ctx), r.HealWait, fmt.Errorf("the healing timeout of %v expired", r.HealWait))
	defer cancel()
	return heal(ctx)
}

// finish retries, in reverse order, the faults that could not be healed, and returns the intervals.
func (r *runner) finish(ctx context.Context) ([]bench.Interval, error) {
	var errs []error
	for _, e := range slices.Backward(r.episodes) {
		if e.in != nil {
			if err := r.healOnce(ctx, e.in); err != nil {
				errs = append(errs, fmt.Errorf("%s could not be healed: %w", e.Fault, err))
			} else {
				r.markHealed(e)
			}
		}
		errs = append(errs, r.healStage(ctx, e))
	}
	var list []bench.Interval
	var broken error
	for _, e := range r.episodes {
		for _, finish := range e.unfinished {
			if err := r.withHealTimeout(ctx, finish); err != nil {
				errs = append(errs, fmt.Errorf("%s could not be healed: %w", e.Fault, err))
			}
		}
		if e.begun {
			e.interval.Parts = slices.Concat(e.stageParts.ended, e.parts.ended)
			list = append(list, e.interval)
			broken = cmp.Or(broken, e.stageParts.checkEnded(), e.parts.checkEnded())
		}
	}
	return list, cmp.Or(results.NotHealed.Mark(errors.Join(errs...)), broken)
}

// now returns the time since the base instant.
func (r *runner) now() time.Duration { return time.Since(r.Base) }
