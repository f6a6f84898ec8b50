package runner

import (
	"context"
	"slices"
	"time"

	"nines/analysis"
	"nines/bench/run/assembly"
	"nines/bench/run/usage"
	"nines/cmd/internal/console"
	"nines/cmd/internal/trialproc"
)

// A job is one attempt at a trial.
type job struct {
	assembly.Trial
	shared bool // it may run beside other trials in real time
	number int  // its place in the order of first attempts, from 1; 0 until it starts
	began  time.Time
	stage  *console.TrialProgress

	summary analysis.Summary
	err     error
	stuck   *console.Stuck // set if its virtual time stopped

	prepared *trialproc.Child // if set, it has been prepared for the same system
}

// A dispatcher decides when each queued job starts. Only the goroutine of run uses its fields.
type dispatcher struct {
	admission
	limit int
	meter func(now time.Time) usage.MachineLoad // returns the machine load since the previous call

	todo    []*job
	running []*job

	// begin announces a job, and execute runs it in a goroutine of its own. end handles the result, and
	// may add to todo.
	begin   func(context.Context, *job) error
	execute func(context.Context, *job)
	end     func(*job) error
}

// run runs the queue. The first error cancels the running jobs and is returned.
func (d *dispatcher) run(ctx context.Context) (first error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	check := func(err error) bool {
		if err != nil && first == nil {
			first = err
			cancel()
		}
		return err == nil
	}
	done, tick := make(chan *job), time.NewTicker(admissionInterval)
	defer tick.Stop()
	if !d.jobs.concurrent() {
		tick.Stop()
	}
	for spare := false; len(d.running) > 0 || first == nil && len(d.todo) > 0; {
		if first == nil && len(d.todo) > 0 && d.mayStart(d.todo[0], spare) {
			j := d.todo[0]
			if spare = false; !check(d.begin(ctx, j)) {
				continue
			}
			if j.shared && len(d.running) == 0 { // measure the load for a full interval before admitting the next job
				tick.Reset(admissionInterval)
				d.meter(time.Now())
			}
			d.todo, d.running = d.todo[1:], append(d.running, j)
			go func() {
				d.execute(ctx, j)
				done <- j
			}()
			continue
		}
		select {
		case j := <-done:
			d.running, spare = slices.DeleteFunc(d.running, func(o *job) bool { return o == j }), false
			d.record(j)
			check(d.end(j))
		case <-tick.C:
			load := d.meter(time.Now())
			spare = len(d.todo) > 0 && d.admits(d.todo[0], d.running, load)
		}
	}
	return first
}

// mayStart reports whether a job may start now. spare says that the machine was just found to have
// capacity for another cluster.
func (d *dispatcher) mayStart(j *job, spare bool) bool {
	switch {
	case len(d.running) == 0:
		return true
	case len(d.running) >= d.limit:
		return false
	case j.Virtual():
		return d.running[0].Virtual()
	}
	return spare && j.shared && d.running[0].shared
}
