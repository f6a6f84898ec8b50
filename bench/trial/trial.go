// Package trial runs one trial: one system under one load and one fault schedule. All times are relative
// to the base instant, at which the measured period starts.
//
// A trial has these phases:
//   - The cluster starts and must elect a leader. In a sharded system, all nodes must be up.
//   - The leader is moved to the chosen node, if there is one.
//   - The preload writes the initial keys.
//   - The load and the probes run through the warm-up and the measured period, while the fault schedule
//     is executed.
//   - After all faults are healed, the cluster gets time to converge.
//   - Every key is read back, and the nodes' states are compared.
//   - If Facts.WorkloadCost is set, the workload runs briefly without probes or faults. Only its cost is recorded.
//
// The samples of the other phases go to one recorder. Everything else is returned in a [Result].
package trial

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"nines/bench"
	"nines/chaos"
	"nines/internal/base/recordvalues"
	"nines/internal/load/earlyend"
	"nines/internal/measurement/shard"
	"nines/results"
)

// Config configures a trial.
type Config struct {
	// Facts describes the trial, and Run adds its findings to it. The fields Duration, Warmup, Abandon,
	// Probe, Seed, Placement and WorkloadCost are also inputs that control the trial.
	Facts results.Facts
	// Start starts the cluster. Nodes may call report from any goroutine.
	Start func(ctx context.Context, report func(time.Time, bench.Event)) (bench.Cluster, error)
	// Began, if set, is called with the base instant before the load starts.
	Began func(c bench.Cluster, base time.Time)
	// Review, if set, is called before the cluster is closed, with the reason why the trial failed, or nil. It may change
	// the result, which has no events yet, and returns the reason to record.
	Review   func(c bench.Cluster, r *Result, failure error) error
	Load     Load
	Sources  Sources
	Faults   []chaos.Step
	Settle   time.Duration // timeout for the first election, and for final convergence
	Recorder bench.Recorder
	// Txns records transactions. It may be nil if the sources generate none.
	Txns bench.TxnRecorder
	// Consumers is set for the workload messages. Their drain replaces the final reads. It is also set for the
	// workload watchers, whose drain follows them.
	Consumers Consumers
	// Contenders is set for the workload leader-election. The faults of the target holder act on them.
	Contenders Contenders
	// Pacer waits for due times. The default is [bench.Precise].
	Pacer func(base time.Time) bench.Pacer
	// CPU returns the CPU time that the process has used. If it is nil, CPU time is not measured.
	CPU func() time.Duration
	// Usage, if set, measures resource usage. It is called at the start of the measured period, and the
	// function that it returns is called at the end.
	Usage func() (end func() *results.Usage)
	// Progress, if set, is called when a phase starts.
	Progress func(phase Phase)
	// Alive, if set, is called as the trial makes progress that the recorder does not see, such as
	// the preload, whose samples are held back until the base instant is known.
	Alive func()
	// Episode, if set, is called when an episode starts. Episodes are numbered from 0.
	Episode func(n int)
	// Continued promises that the episodes which the trial leaves will run on a fresh cluster. The trial then ends after
	// an episode that has moved a placed leader, because moving it back under load would be one more fault.
	Continued bool
	// Fault, if set, is called when a fault has been injected and when it has been healed. It may be
	// called from any goroutine.
	Fault func(v bench.Interval, inForce bool)
	// Enough, if set, can be closed to end the measured period early. The remaining phases run as usual.
	Enough <-chan struct{}
	// EarlyEnd lets a regression test skip the waits that cannot change its verdict.
	EarlyEnd earlyend.Rule
	// ObserveProbes, if set, is called before the load starts, in a trial that probes an existing cluster.
	ObserveProbes func(c bench.Cluster, base time.Time) ProbeObserver
}

// Load is the main load. It is an open loop, or a closed loop if Arrivals is nil.
type Load struct {
	Arrivals    func(from, until time.Duration) bench.Arrivals
	MaxInFlight int // limit on operations in flight; open loop only
	Sessions    int // number of concurrent clients; closed loop only
	// Unqueued turns [bench.Open.Backpressure] off for a cluster that the trial starts. The queue would protect the
	// system from the clients' retries, and delay their timeouts.
	Unqueued bool
	// Balance creates the balancer. If the balancer opens its own sessions, it takes their IDs from
	// newSession.
	Balance func(c bench.Cluster, newSession func() uint64) (Balancer, error)
	// Crew starts load agents. If it is nil, this process generates the load.
	Crew func(ctx context.Context) (Crew, error)
}

// A Balancer spreads the operations of the main load over the nodes.
type Balancer interface {
	Picker(i int) bench.Picker // for session i of a closed loop; i is 0 in an open loop
	Dialer() bench.Dialer      // opens the sessions; if nil, the cluster does
}

// Sources generate the operations of each class.
type Sources struct {
	Main  func(i int) bench.Source // for session i of a closed loop; i is 0 in an open loop
	Probe func(node int) bench.Source
	// Preload, if set, returns n sources that together write every key.
	Preload func(n int) func(i int) bench.Source
	// Final returns n sources that together read every key once. For a broker, it returns probes of delivery.
	Final func(n int) func(i int) bench.Source
}

// Consumers receive the messages of a broker, or the events of watched keys.
type Consumers interface {
	// Start returns the recorder to use instead of the given one.
	Start(ctx context.Context, c bench.Cluster, base time.Time, sessions *atomic.Uint64, to bench.Recorder) bench.Recorder
	// Drain receives the remaining messages. It sends probes, and waits at least as long as wait for a missing message.
	Drain(ctx context.Context, probes bench.Source, wait time.Duration) (results.Messages, error)
	Stop() error
}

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
	if failure != nil {
		t.result.Facts.Failure = failure.Error()
		t.result.Facts.FailureKind = recordvalues.FailureOf(failure)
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
			err = errors.Join(err, recordvalues.LoadFailed.Mark(closing))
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
	if err := t.measure(ctx, preloaded); err != nil {
		return err
	}
	if err := t.readBack(ctx); err != nil {
		return err
	}
	t.measureWorkloadCost(ctx)
	return nil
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

// measure runs the load, the probes and the faults through the warm-up and the measured period.
func (t *trial) measure(ctx context.Context, preloaded []bench.Sample) error {
	t.Progress(Measuring)
	f := &t.result.Facts
	f.Started = t.base
	t.period = newPeriod(f.Duration)
	t.early = t.newEarlyEnd()
	if f.Episodes != nil {
		own := *f.Episodes // copy, because the caller owns Config
		f.Episodes, t.health = &own, newHealthMonitor(t)
	}
	if err := t.recordPreloaded(preloaded); err != nil {
		return err
	}
	if t.Began != nil {
		t.Began(t.cluster, t.base)
	}
	defer t.monitorConnections(ctx)()
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	var (
		wg        sync.WaitGroup
		faultsErr error
	)
	wg.Go(func() { t.measureCost(ctx) })
	schedule, endSchedule := context.WithCancel(ctx)
	defer endSchedule()
	faultsOver := make(chan struct{})
	wg.Go(func() {
		defer close(faultsOver)
		faultsErr = t.runFaults(schedule)
	})
	load, err := t.load()
	if t.health != nil {
		load.Recorder = t.health
	}
	if t.Enough != nil {
		wg.Go(func() { t.watchInterrupt(ctx, endSchedule) })
	}
	if t.health != nil || t.Enough != nil || t.early != nil {
		t.endWithPeriod(&load)
	}
	var stats bench.Stats
	if err == nil && t.early != nil {
		stats, err = t.runLoadUntilDecided(ctx, load, faultsOver)
	} else if err == nil {
		stats, err = t.runLoad(ctx, load)
	}
	if err != nil {
		stop()
	}
	wg.Wait()
	t.addAgentCPU()
	if t.interrupted {
		t.recordInterruption()
	}
	if t.early != nil && t.early.Progressed() {
		t.note(earlyend.NoteProgress, "writes were acknowledged, so the rest of the progress timeout was skipped")
	}
	f.Duration = t.period.length()
	for _, s := range append(stats.Open, stats.Closed...) {
		if s.Class == bench.Main {
			f.Offered += s.Measured.Due
		}
	}
	if err != nil {
		err = recordvalues.LoadFailed.Mark(fmt.Errorf("load: %w", err))
	}
	if faultsErr != nil {
		err = errors.Join(err, fmt.Errorf("faults: %w", faultsErr))
	}
	return err
}

// runFaults executes the schedule. With episodes, it ends the measured period one rest after the last of
// them, so that its recovery is measured.
func (t *trial) runFaults(ctx context.Context) (err error) {
	f := &t.result.Facts
	cfg := chaos.Config{Cluster: t.cluster, Base: t.base, Steps: t.Faults, Duration: f.Duration, Seed: f.Seed, Changed: t.Fault, Load: t.steerer()}
	cfg.Contenders = t.Contenders
	if _, real := t.cluster.(serverCluster); real { // a restarted server recovers and catches up before it responds
		cfg.HealWait = max(time.Minute, t.Settle)
	}
	if t.early != nil {
		t.result.Faults, err = t.runFaultsUntilDecided(ctx, cfg)
		return err
	}
	if t.health == nil {
		if t.Enough == nil {
			t.period.end(f.Duration)
		}
		t.result.Faults, err = chaos.Run(ctx, cfg)
		return err
	}
	cfg.Health, cfg.First, cfg.Episode, cfg.Serves = t.health, f.Episodes.First, t.Episode, t.health.serves
	moved := false
	cfg.Spent = func() bool {
		moved = t.Continued && t.leaderMoved()
		return moved
	}
	t.result.Faults, err = chaos.Run(ctx, cfg)
	f.Episodes.Left = remainingEpisodes(f.Episodes, t.result.Faults, moved)
	over := max(time.Since(t.base), t.Faults[0].At) // an unsupported fault returns at once; still measure the time before it
	t.period.end(over + t.Faults[0].Rest)
	return err
}
