package trial

import (
	"context"
	"fmt"
	"sync"
	"time"

	"nines/bench"
	"nines/results"
)

// A Crew is a set of load agents: other processes that generate the main load. Faults, probes, the
// preload and the final reads stay in the trial's own process, so that a single clock measures outages.
type Crew interface {
	// Work runs the load. The measured period starts at base, after the warm-up. Work returns when all
	// operations are recorded, with times on the trial's clock, or with an error if an agent was lost.
	// The recorders are safe for concurrent use.
	Work(ctx context.Context, base time.Time, to bench.Recorder, txns bench.TxnRecorder) ([]results.Agent, error)
	// End tells the agents the final length of the measured period.
	End(length time.Duration)
	// Dismiss stops the agents.
	Dismiss()
}

// agentLeadTime is how much advance notice load agents get of the start of the warm-up.
const agentLeadTime = 200 * time.Millisecond

func (t *trial) leadTime() time.Duration {
	if t.crew == nil {
		return 0
	}
	return agentLeadTime
}

// startAgents starts the load agents, if there are any.
func (t *trial) startAgents(ctx context.Context) (err error) {
	if t.Load.Crew == nil {
		return nil
	}
	if t.crew, err = t.Load.Crew(ctx); err != nil {
		return results.LoadFailed.Mark(fmt.Errorf("load: %w", err))
	}
	return nil
}

// runLoad runs this process's load and, concurrently, that of the load agents.
func (t *trial) runLoad(ctx context.Context, load bench.Config) (bench.Stats, error) {
	recordErrors := t.countErrors(ctx, &load)
	defer recordErrors()
	if t.crew == nil {
		return bench.Run(ctx, load)
	}
	ctx, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	both := &sharedRecorder{to: load.Recorder, period: t.period}
	load.Recorder = both
	f := &t.result.Facts
	var (
		working sync.WaitGroup
		lost    error
	)
	working.Go(func() {
		select {
		case <-t.period.known:
			t.crew.End(t.period.length())
		case <-ctx.Done():
		}
	})
	working.Go(func() {
		if f.Agents, lost = t.crew.Work(ctx, t.base, both, t.Txns); lost != nil {
			stop(lost)
		}
	})
	stats, err := bench.Run(ctx, load)
	if err != nil {
		stop(err)
	}
	working.Wait()
	f.Offered = both.due
	if lost != nil {
		f.Cut = true // the results are incomplete, because the lost agent did not deliver all its samples
		return stats, lost
	}
	return stats, err
}

// addAgentCPU adds the agents' CPU time to the trial's.
func (t *trial) addAgentCPU() {
	f := &t.result.Facts
	for _, a := range f.Agents {
		f.CPU += a.CPU
		if a.Here && f.Usage != nil && f.Usage.Machine != nil { // a local agent's CPU time was counted as that of other processes on the machine
			f.Usage.Machine.Others = max(0, f.Usage.Machine.Others-a.CPU)
		}
	}
}

// A sharedRecorder serializes samples from several load generators. It counts the main operations that
// were due in the measured period by the trial's clock, as the analysis does.
type sharedRecorder struct {
	period *period

	mu  sync.Mutex
	to  bench.Recorder
	due uint64
}

// Record implements [bench.Recorder].
func (j *sharedRecorder) Record(batch []bench.Sample) error {
	j.mu.Lock()
	defer j.mu.Unlock()
	until := j.period.length()
	for i := range batch {
		if s := &batch[i]; s.Class == bench.Main && s.Due >= 0 && s.Due < until {
			j.due++
		}
	}
	return j.to.Record(batch)
}

// A Share is one load agent's part of a trial. It runs only the main load, against a cluster that is
// already running.
type Share struct {
	Cluster  bench.Cluster
	Base     time.Time
	Ends     <-chan time.Duration // delivers the final length of the measured period, once
	Sessions uint64               // the highest session ID that belongs to other processes
}

// Run runs the agent's load, using only the load settings of cfg. It returns the load generator's
// counts, and facts with this process's resource usage in the measured period and its errors, which are not redacted.
func (s Share) Run(ctx context.Context, cfg Config) (bench.Stats, results.Facts, error) {
	cfg.Facts.Probe = 0
	t := newTrial(cfg)
	t.cluster, t.loadTarget, t.base, t.period = s.Cluster, s.Cluster, s.Base, newPeriod(cfg.Facts.Duration)
	t.sessions.Store(s.Sessions)
	load, err := t.load()
	if err != nil {
		return bench.Stats{}, results.Facts{}, err
	}
	t.endWithPeriod(&load)
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	var failures errorTally
	load.OnError = func(s bench.Sample, err error) { failures.observe(ctx, s, err) }
	var wg sync.WaitGroup
	wg.Go(func() { t.measureCost(ctx) })
	wg.Go(func() {
		select {
		case length := <-s.Ends:
			t.period.end(length)
		case <-ctx.Done():
		}
	})
	stats, err := bench.Run(ctx, load)
	if err != nil {
		stop()
	}
	wg.Wait()
	t.result.Facts.RequestErrors = failures.verbatim()
	return stats, t.result.Facts, err
}
