package trial

import (
	"context"
	"sync/atomic"
	"time"

	"nines/bench"
	"nines/chaos"
	"nines/results"
)

// Config configures a trial.
type Config struct {
	// Facts describes the trial, and Run adds its findings to it. The fields Duration, Warmup, Abandon,
	// Probe, Seed, Placement and WorkloadCost are also inputs that control the trial.
	Facts results.Facts
	// Start starts the cluster. Nodes may call report from any goroutine.
	Start func(ctx context.Context, report func(time.Time, bench.Event)) (bench.Cluster, error)
	// StartApplication is set if Facts.Application is. It is called when the cluster is ready. The main load must then go
	// through the application.
	StartApplication func(ctx context.Context, c bench.Cluster) (Application, error)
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
	EarlyEnd EarlyEnd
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
	// It is nil if the system has no keys.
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
