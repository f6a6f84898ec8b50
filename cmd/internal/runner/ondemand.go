package runner

import (
	"context"
	"io"
	"runtime"
	"slices"
	"sync"
	"time"

	"nines/bench/run/assembly"
	"nines/bench/run/usage"
	"nines/bench/scenario"
	"nines/cmd/internal/console"
	"nines/cmd/internal/resultdir"
	"nines/cmd/internal/trialproc"
	"nines/internal/sleep"
	"nines/results"
)

// OnDemand runs trials in real time that are not known in advance. They share the machine by the rules of
// --jobs.
type OnDemand struct {
	limit    int
	meter    func(now time.Time) usage.MachineLoad
	typical  *job      // stands for the next trial
	scripted bool      // the nodes are Maelstrom nodes
	admitted time.Time // when AwaitCapacity last returned

	mu            sync.Mutex
	admission     admission
	running       []*job
	cpu, measured time.Duration // totals of the finished trials
	pressure      float64       // the moving average of the CPU pressure
}

// NewOnDemand returns a runner for trials like the given one. It builds the server if necessary.
func NewOnDemand(ctx context.Context, jobs Jobs, typical assembly.Trial, show *console.Display) (*OnDemand, error) {
	prepared := new(trialproc.Child)
	if err := prepared.Prepare(ctx, typical, show.Line); err != nil {
		return nil, err
	}
	traits, err := assembly.TraitsOf(typical)
	if err != nil {
		return nil, err
	}
	cpus := runtime.GOMAXPROCS(0)
	perCPU := trialsPerCPU
	if traits.Scripted { // a node is one small process, which mostly waits for its timeouts
		perCPU *= 2
	}
	return &OnDemand{
		limit: jobs.Limit(slices.Repeat([]assembly.Trial{typical}, max(int(jobs), perCPU*cpus)), false),
		meter: usage.MeterMachine("", time.Now()), typical: &job{Trial: typical, prepared: prepared},
		scripted: traits.Scripted, admission: admission{jobs: jobs, cpus: cpus},
	}, nil
}

// Limit returns the most trials that run at once.
func (o *OnDemand) Limit() int { return o.limit }

// Run runs a scenario's only trial into a new results directory.
// It returns the directory of the trial, which exists even if the trial's process crashed.
func (o *OnDemand) Run(ctx context.Context, s *scenario.Scenario, dir string, command []string) (string, error) {
	quiet := console.NewDisplay(io.Discard, true)
	defer quiet.Close()
	j := &job{Trial: assembly.List(s)[0], shared: true, prepared: o.typical.prepared}
	j.stage = quiet.Begin(console.Position{Index: 1, Total: 1, Shared: true}, j.Trial)
	o.enter(j)
	defer o.leave(j)
	run, _, err := resultdir.CreatePlanned(dir, s, command, nil)
	if err != nil {
		return "", err
	}
	trial := resultdir.TrialPath(dir, j.Name)
	if err := (&LockedRun{Run: run}).runChild(ctx, j); err != nil {
		return "", err
	}
	if r, err := results.ReadTrial(trial); err == nil { // the caller reports a trial that cannot be read
		j.summary.Facts = r.Facts
	}
	return trial, nil
}

// onDemandInterval is shorter than [admissionInterval], because the trials of a search may last only a few seconds.
const onDemandInterval = 500 * time.Millisecond

// AwaitCapacity returns when no trial runs, or when the measured load leaves room for another. Calls must not overlap.
func (o *OnDemand) AwaitCapacity(ctx context.Context) error {
	defer func() { o.admitted = time.Now() }()
	if time.Since(o.admitted) >= onDemandInterval && o.admits(nil) { // the last trial has had time to enter
		return nil
	}
	o.meter(time.Now())
	for sleep.For(ctx, onDemandInterval) {
		if o.admits(new(o.meter(time.Now()))) {
			return nil
		}
	}
	return context.Cause(ctx)
}

func (o *OnDemand) admits(load *usage.MachineLoad) bool {
	o.mu.Lock()
	defer o.mu.Unlock()
	rules := o.admission
	if o.busyWaits() && len(o.running) < busyWaitingPerCPU*rules.cpus {
		rules.jobs = Jobs(o.limit) // only memory counts
	}
	if o.measured > 0 && !o.busyWaits() { // the trials of a search differ widely, so the latest says little about the next
		rules.demand = map[string]float64{o.typical.System.Label: o.cpu.Seconds() / o.measured.Seconds()}
	}
	rules.light = o.scripted
	if load != nil {
		o.pressure += (load.CPUPressure - o.pressure) / pressureIntervals
	}
	nearlySaturated := rules.jobs == AutoJobs && o.pressure > maxMeanPressure
	return len(o.running) == 0 || load != nil && !nearlySaturated && rules.admits(o.typical, o.running, *load)
}

// One quiet interval must not admit a trial to a machine that is nearly saturated, because a lack of progress would then be
// inconclusive: see [results.Facts.SaturatedCPUs].
const (
	maxMeanPressure   = 0.5
	pressureIntervals = 6
)

// busyWaitingPerCPU is how many trials of busy-waiting nodes share a CPU.
const busyWaitingPerCPU = 2

// busyWaits reports whether the nodes poll their input in a loop, as Maelstrom's own Raft demo does. They take any CPU
// time that is left, so the load of the machine does not show whether another trial fits. Other nodes need far less than one CPU.
func (o *OnDemand) busyWaits() bool {
	return o.scripted && o.admission.demand[o.typical.System.Label] > 1
}

func (o *OnDemand) enter(j *job) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.running = append(o.running, j)
}

func (o *OnDemand) leave(j *job) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.running = slices.DeleteFunc(o.running, func(other *job) bool { return other == j })
	o.admission.record(j)
	if f := &j.summary.Facts; f.Failure == "" {
		o.cpu += f.CPU
		o.measured += f.Duration
	}
}
