// Package trial runs one trial: one system under one load and one fault schedule. All times are relative
// to the base instant, at which the measured period starts.
//
// A trial has these phases:
//   - The cluster starts and must elect a leader. In a sharded system, all nodes must be up.
//   - The leader is moved to the chosen node, if there is one.
//   - The user's application starts, if there is one.
//   - The preload writes the initial keys.
//   - The load and the probes run through the warm-up and the measured period, while the fault schedule
//     is executed.
//   - After all faults are healed, the cluster gets time to converge.
//   - Every key is read back, and the nodes' states are compared.
//   - If Facts.WorkloadCost is set, the workload runs briefly without probes or faults. Only its cost is recorded.
//
// The samples of the other phases go to one recorder. Everything else is returned in a [Result].
//
// A trial places its first leader by a leadership transfer or, in process, by stopping the other nodes' clocks for an
// election.
package trial

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"nines/bench"
	"nines/bench/internal/earlyend"
	"nines/results"
	"nines/results/measure/shard"
)

// Phase is a part of a trial.
type Phase string

// The phases, in order.
const (
	Starting   Phase = "starting"
	Preloading Phase = "preloading"
	Measuring  Phase = "measuring" // includes the warm-up
	Settling   Phase = "settling"
	Reading    Phase = "reading back"
)

// Result is the output of a trial, apart from its samples.
type Result struct {
	Facts  results.Facts
	Faults []bench.Interval
	Events []bench.Event
	// Positions has the nodes' log positions over time, until the final reads have ended. It is empty if they are unknown.
	Positions []results.Positions
}

// Run runs the trial. A failure of the system ends the trial and is reported in Facts.Failure, because
// it is a result. Run returns an error only if ctx was canceled.
func Run(ctx context.Context, cfg Config) (Result, error) {
	t := newTrial(cfg)
	failure := t.run(ctx)
	if t.base.IsZero() { // the trial failed before the load started
		t.base = time.Now()
	}
	t.result.Events = t.events.since(t.base)
	t.separateApplicationEvents()
	if failure != nil {
		t.result.Facts.Failure = failure.Error()
		t.result.Facts.FailureKind = results.FailureOf(failure)
	}
	if ctx.Err() != nil {
		return t.result, fmt.Errorf("trial %s: %w", cfg.Facts.Trial, context.Cause(ctx))
	}
	return t.result, nil
}

// trial is the state of one Run.
type trial struct {
	Config
	cluster     bench.Cluster
	loadTarget  bench.Cluster // the cluster as load generators see it; see insider
	application Application   // nil without one
	started     time.Time
	base        time.Time
	period      *period
	interrupted bool              // Enough ended the measured period
	health      *healthMonitor    // nil unless the schedule has episodes
	early       *earlyend.Monitor // nil unless EarlyEnd applies
	crew        Crew              // nil if this process generates the main load
	observer    ProbeObserver     // nil unless ObserveProbes was called
	steering    *steering         // nil if the load chooses its nodes alone
	sessions    atomic.Uint64
	events      events
	result      Result
}

func newTrial(cfg Config) *trial {
	t := &trial{Config: cfg, result: Result{Facts: cfg.Facts}, started: time.Now()}
	if t.Progress == nil {
		t.Progress = func(Phase) {}
	}
	if t.Alive == nil {
		t.Alive = func() {}
	}
	if t.CPU == nil {
		t.CPU = func() time.Duration { return 0 }
	}
	if !t.separatesCost() {
		t.result.Facts.WorkloadCost = nil
	}
	return t
}

func (t *trial) run(ctx context.Context) (err error) {
	t.Progress(Starting)
	t.cluster, err = t.Start(ctx, t.events.add)
	if err != nil {
		return fmt.Errorf("start: %w", err)
	}
	defer func() {
		if closing := t.close(); !errors.Is(err, bench.ErrFatal) || !errors.Is(closing, bench.ErrFatal) { // do not report the same fatal error from both the load and Close
			err = errors.Join(err, results.LoadFailed.Mark(closing))
		}
	}()
	if t.Review != nil {
		defer func() { err = t.Review(t.cluster, &t.result, err) }()
	}
	t.loadTarget = t.cluster
	if c, ok := t.cluster.(insider); ok {
		t.loadTarget = c.Inside()
	}
	t.result.Facts.Nodes = t.cluster.Nodes()
	if c, ok := t.cluster.(serverFinder); ok {
		t.result.Facts.Serving = c.Serving()
	}
	if c, ok := t.cluster.(preparer); ok {
		if err := c.Prepare(ctx); err != nil {
			return fmt.Errorf("start: %w", err)
		}
	}

	t.hastenElection(ctx)
	took, ok := t.await(ctx, func(in bench.Inspector) bool {
		shard.Record(&t.result.Facts, shard.MapOf(t.cluster)) // an existing cluster reports its shards with its status
		return t.ready(in)
	})
	if ctx.Err() != nil {
		return fmt.Errorf("wait for the nodes: %w", context.Cause(ctx))
	}
	if !ok {
		return fmt.Errorf("start: %s after %v: %s", t.notReadyReason(), took, t.describe())
	}
	if err := t.placeLeader(ctx); err != nil {
		return err
	}
	firstMap := shard.MapOf(t.cluster)
	shard.Record(&t.result.Facts, firstMap)
	defer func() { shard.RecordLater(&t.result.Facts, shard.MapOf(t.cluster)) }()
	if t.StartApplication != nil {
		t.Alive()
		if t.application, err = t.StartApplication(ctx, t.cluster); err != nil {
			return err
		}
	}
	t.steering = t.newSteering()
	preloaded, err := t.preload(ctx)
	if err != nil {
		return err
	}
	keys := len(preloaded)
	defer func() { shard.RecordKeys(&t.result.Facts, keys, firstMap, shard.MapOf(t.cluster)) }()
	if err := t.startAgents(ctx); err != nil {
		return err
	}
	if t.crew != nil {
		defer t.crew.Dismiss()
	}
	stopContenders, err := t.startContenders(ctx)
	defer func() { err = stopContenders(err) }()
	if err != nil {
		return err
	}
	t.base = time.Now().Add(t.result.Facts.Warmup + t.leadTime())
	if t.Contenders != nil {
		t.Recorder = t.Contenders.Recorder(t.base, t.Recorder)
	}
	if t.Consumers != nil {
		t.Recorder = t.Consumers.Start(ctx, t.loadTarget, t.base, &t.sessions, t.Recorder)
		defer t.Consumers.Stop() // the load and the drain report its error
	}
	ctx, failureAfter := t.stopAtFlood(ctx)
	defer func() { err = failureAfter(err) }()
	if err := t.recordHistory(ctx, preloaded); err != nil {
		return err
	}
	t.measureWorkloadCost(ctx)
	return nil
}

// recordHistory runs the phases from the warm-up to the final reads.
func (t *trial) recordHistory(ctx context.Context, preloaded []bench.Sample) error {
	defer t.recordPositions(ctx)()
	if err := t.measure(ctx, preloaded); err != nil {
		return err
	}
	return t.readBack(ctx)
}

// A preparer is an existing cluster in which something must be created before it has a leader.
type preparer interface {
	Prepare(ctx context.Context) error
}

// An insider is a cluster that runs on a single event loop: see [bench.Timed]. Inside returns the view
// of the cluster for load generators, which run on that loop. All other callers use the cluster itself.
type insider interface {
	Inside() bench.Cluster
}
