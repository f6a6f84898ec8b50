package bench

import (
	"context"
	"errors"
	"fmt"
	"runtime/debug"
	"sync"
	"sync/atomic"
	"time"

	"nines/internal/hrtimer"
)

// Run drives the cluster with the configured load and returns when every operation is done. That is at
// most Abandon after the last due time, provided that clients return promptly when their context is
// canceled. Run closes all sessions, but not the cluster.
//
// Run stops early if ctx is canceled, if a recorder fails, or if a client, source or picker panics.
// Operations in flight are recorded with the outcome that their client reports, which is unknown unless
// the client proves otherwise. Run then returns the error together with the counts so far.
func Run(ctx context.Context, cfg Config) (Stats, error) {
	if err := cfg.validate(); err != nil {
		return Stats{}, fmt.Errorf("load: %w", err)
	}
	r := newRun(ctx, &cfg)
	defer r.cancel(nil)
	if c, ok := cfg.Cluster.(Timed); ok {
		c.Play(r.play)
	} else {
		r.run(cfg.Pacer)
	}
	if r.ctx.Err() != nil {
		return r.stats(), fmt.Errorf("load stopped early: %w", context.Cause(r.ctx))
	}
	return r.stats(), nil
}

// run generates the load in goroutines and returns when they have exited.
func (r *run) run(pacer Pacer) {
	if pacer == nil {
		pacer = Precise(r.base)
	}
	var background sync.WaitGroup
	background.Go(func() { r.collect() })
	stopSweep := make(chan struct{})
	background.Go(func() { r.sweeper.run(r, stopSweep) })

	for _, s := range r.closed {
		s.start()
	}
	if len(r.open) > 0 {
		r.generate(pacer)
	}
	r.workers.Wait()
	r.timers.Close()
	r.endAttempts()

	for _, s := range r.open {
		s.flush()
	}
	close(stopSweep)
	close(r.full)
	background.Wait()
}

// run is the state of one Run.
type run struct {
	ctx            context.Context // canceled to stop the load early
	cancel         context.CancelCauseFunc
	cluster        Cluster
	nodes          []string
	base           time.Time
	abandon        time.Duration
	sessions       *atomic.Uint64 // the last session ID issued
	txns           TxnRecorder
	onError        func(Sample, error)
	onSuccess      func(Sample)
	sweeper        sweeper
	open           []*openStream
	closed         []*closedStream
	workers        sync.WaitGroup // goroutines that produce samples
	timers         hrtimer.Pool   // goroutines that take turns as the generator
	full           chan *chunk
	spare          chan *chunk
	recorder       Recorder
	recorderFailed bool

	timeline  Timeline // nil if the load runs in goroutines
	processes int      // timeline processes that are still running
}

func newRun(ctx context.Context, cfg *Config) *run {
	r := &run{
		cluster:   cfg.Cluster,
		nodes:     cfg.Cluster.Nodes(),
		base:      cfg.Base,
		abandon:   cfg.Abandon,
		sessions:  cfg.Sessions,
		txns:      cfg.Txns,
		onError:   cfg.OnError,
		onSuccess: cfg.OnSuccess,
		recorder:  cfg.Recorder,
		full:      make(chan *chunk, chunksInFlight),
		spare:     make(chan *chunk, chunksInFlight),
	}
	r.ctx, r.cancel = context.WithCancelCause(ctx)
	if r.abandon == 0 {
		r.abandon = DefaultAbandon
	}
	if r.sessions == nil {
		r.sessions = new(atomic.Uint64)
	}
	if r.txns == nil {
		r.txns = refuseTxns{}
	}
	for i := range cfg.Open {
		r.open = append(r.open, newOpenStream(r, &cfg.Open[i]))
	}
	for i := range cfg.Closed {
		r.closed = append(r.closed, newClosedStream(r, &cfg.Closed[i]))
	}
	return r
}

// refuseTxns is the TxnRecorder used when Config.Txns is nil.
type refuseTxns struct{}

func (refuseTxns) RecordTxn(TxnRecord) error {
	return errors.New("the load contains a transaction, but there is no transaction recorder")
}

func (r *run) now() time.Duration {
	if r.timeline != nil {
		return r.timeline.Now().Sub(r.base)
	}
	return time.Since(r.base)
}

func (r *run) stopped() bool { return r.ctx.Err() != nil }

// fail stops the load. Only the first error is kept.
func (r *run) fail(err error) { r.cancel(err) }

// recovered must be deferred. It turns a panic into an error of this run, so that a bug in one system
// does not end a process that has other trials to run.
func (r *run) recovered(where string) {
	if v := recover(); v != nil {
		r.fail(fmt.Errorf("panic in %s: %v\n%s", where, v, debug.Stack()))
	}
}

// checkPick panics if a picker returned an index out of range, which is a bug in the picker.
func checkPick(node, nodes int) {
	if node < 0 || node >= nodes {
		panic(fmt.Sprintf("the picker chose node %d of %d", node, nodes))
	}
}

func (r *run) stats() Stats {
	var st Stats
	for _, s := range r.open {
		st.Open = append(st.Open, s.stats())
	}
	for _, s := range r.closed {
		st.Closed = append(st.Closed, s.stats())
	}
	return st
}

// A counter holds the counts of one stream. Only one goroutine at a time uses its non-atomic fields.
type counter struct {
	warmup, measured Count
	maxInFlight      int
	sessions         atomic.Uint64
	dialsFailed      atomic.Uint64
	abandoned        atomic.Uint64
}

func (c *counter) due(at time.Duration) *Count {
	if at < 0 {
		return &c.warmup
	}
	return &c.measured
}

func (c *counter) stats(class Class) StreamStats {
	return StreamStats{
		Class:       class,
		Warmup:      c.warmup,
		Measured:    c.measured,
		MaxInFlight: c.maxInFlight,
		Sessions:    c.sessions.Load(),
		DialsFailed: c.dialsFailed.Load(),
		Abandoned:   c.abandoned.Load(),
	}
}
