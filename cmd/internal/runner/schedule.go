package runner

import (
	"context"
	"errors"
	"fmt"
	"runtime"
	"slices"
	"time"

	"nines/analysis"
	"nines/bench/run/assembly"
	"nines/bench/run/usage"
	"nines/bench/scenario"
	"nines/cmd/internal/console"
	"nines/cmd/internal/exit"
	"nines/cmd/internal/resultdir"
	"nines/internal/humanize"
	"nines/results"
)

// A scheduler runs the trials of one run, and collects their summaries.
type scheduler struct {
	*LockedRun
	show        *console.Display
	last        bool // no other run follows
	stopIfStuck bool // see [Request]

	queue  dispatcher
	begun  int     // trials started, including those that were already complete
	total  int     // all trials of the run
	atOnce float64 // how many trials [Duration] expects to run at once
	began  time.Time
	tempo  estimator
	all    []analysis.Summary // in order of completion
}

// RunTrials runs the missing trials of a scenario, each in its own process, and returns the summaries of
// all trials in the order of the scenario. A failed trial is recorded and the run continues. An error
// means that the run could not continue. If it occurs before all earlier trials were read, no summaries
// are returned, so that a partial report does not replace a fuller one.
func RunTrials(ctx context.Context, held *LockedRun, s *scenario.Scenario, show *console.Display) ([]analysis.Summary, error) {
	c := &scheduler{LockedRun: held, show: show}
	return c.runMissing(ctx, s)
}

// runMissing implements [RunTrials].
func (c *scheduler) runMissing(ctx context.Context, s *scenario.Scenario) ([]analysis.Summary, error) {
	defer console.AnnounceInterrupt(ctx, c.show)()
	plan := resultdir.ShareOf(c.Run).Of(assembly.Plan(s))
	complete, missing, err := splitComplete(c.LockedRun.Run.Dir(), plan)
	if err != nil {
		return nil, err
	}
	NoteIgnoredVariables(c.show, missing)
	jobs := c.jobs.orAsStarted(c.Run)
	for _, line := range jobs.notes(missing, c.show.Watched()) {
		c.show.LineOnce("%s", line)
	}
	c.begun, c.total = len(complete), len(complete)+len(missing)
	if err := c.readComplete(ctx, complete); err != nil {
		return nil, err
	}
	c.began = time.Now()
	c.atOnce = jobs.speedup(plan)
	c.queue = dispatcher{
		jobs: jobs, cpus: runtime.GOMAXPROCS(0),
		limit: jobs.Limit(missing, c.show.Watched()), meter: usage.MeterMachine("", c.began),
		begin: c.begin, execute: c.execute, end: c.end,
	}
	for _, p := range missing {
		c.queue.todo = append(c.queue.todo, c.newJob(p))
	}
	err = c.queue.run(ctx)
	sortSummaries(c.all, assembly.List(s))
	return c.all, err
}

func (c *scheduler) newJob(p assembly.Trial) *job {
	return &job{Trial: p, shared: c.queue.limit > 1 && c.queue.jobs.shares(p)}
}

// readComplete analyses the trials that were complete before this command started.
func (c *scheduler) readComplete(ctx context.Context, complete []assembly.Trial) error {
	for i, p := range complete {
		if ctx.Err() != nil {
			return fmt.Errorf("%w while the trials that had finished were read", exit.ErrInterrupted)
		}
		c.show.Progress(fmt.Sprintf("reading finished trials: %d of %d", i+1, len(complete)), "")
		sum, err := analyse(ctx, c.Run.Dir(), p)
		if err != nil {
			return err
		}
		c.all = append(c.all, sum)
	}
	return nil
}

// begin announces the first job of the queue.
func (c *scheduler) begin(ctx context.Context, j *job) error {
	if ctx.Err() != nil {
		return fmt.Errorf("%w after %d of %s", exit.ErrInterrupted, len(c.all), humanize.Count(c.total, "trial"))
	}
	if j.number == 0 {
		c.begun++
		j.number = c.begun
	}
	at := console.Position{Index: j.number, Total: c.total, Remaining: c.remaining(), Only: c.last && c.total == 1, Shared: j.shared}
	j.began, j.stage = time.Now(), c.show.Begin(at, j.Trial)
	return nil
}

// remaining estimates how long the queued trials will take. With --jobs auto, it assumes that as many
// run at once as have on average.
func (c *scheduler) remaining() time.Duration {
	var todo []assembly.Trial
	for _, j := range c.queue.todo {
		todo = append(todo, j.Trial)
	}
	concurrency, shared := float64(c.queue.limit), c.queue.jobs.auto() && c.queue.todo[0].shared
	if c.tempo.was == 0 && (shared || Estimate(Pending{Trials: todo, Jobs: 1}).IsRange()) {
		return 0 // unknown until a trial has ended
	}
	if shared {
		busy := c.tempo.was
		for _, j := range c.queue.running {
			busy += time.Since(j.began)
		}
		concurrency = max(1, busy.Seconds()/time.Since(c.began).Seconds())
	}
	return time.Duration(float64(c.tempo.left(todo)) / concurrency)
}

func (c *scheduler) execute(ctx context.Context, j *job) {
	j.summary, j.err = c.runWithRestart(ctx, j)
}

// end records the summary of a job. If the trial ended before its last episode, a continuation is queued
// first.
func (c *scheduler) end(j *job) error {
	defer j.stage.Close()
	if at := j.stage.Position; errors.Is(j.err, exit.ErrInterrupted) {
		return fmt.Errorf("%w during trial %d of %d, %s", exit.ErrInterrupted, at.Index, at.Total, j.Name)
	} else if j.err != nil {
		return j.err
	}
	expected := assembly.DurationOfPart(j.Trial, j.summary.Facts.Episodes)
	c.tempo.took(expected, time.Since(j.began))
	if checks := j.summary.FailedFromContention(); checks != nil && c.mayRepeat(j, j.summary) {
		return c.requeue(j, checks)
	}
	c.show.Overall.Advance(time.Duration(float64(expected) / max(1, c.atOnce)))
	j.stage.End(&j.summary)
	c.all = append(c.all, j.summary)
	if c.stopIfStuck && c.needsRealTime(j) {
		return &StuckError{Summary: j.stuck.Summary}
	}
	if more, ok := j.Rest(&j.summary.Facts); ok {
		c.queue.todo = slices.Insert(c.queue.todo, 0, c.newJob(more))
		c.total++
	}
	return nil
}

// needsRealTime reports whether a job shows that its system cannot run in virtual time. If other trials could, and no
// mutex explains it, the job is only a failed trial.
func (c *scheduler) needsRealTime(j *job) bool {
	completed := func(s analysis.Summary) bool { return s.Facts.Failure == "" }
	return j.stuck != nil && (j.stuck.NeedsRealTime || !slices.ContainsFunc(c.all, completed))
}

// requeue retries a trial that concurrent trials may have made invalid. The third attempt runs alone at
// the end of the queue, and is kept even if it is invalid.
func (c *scheduler) requeue(j *job, checks []string) error {
	again, at, how := c.newJob(j.Trial), 0, "again"
	again.number = j.number
	if j.summary.Facts.Restarted != nil {
		again.shared, at, how = false, len(c.queue.todo), "alone at the end"
	}
	c.show.Line("%s: invalid on a shared machine (%s); it will run %s", j.stage.Title, results.CheckFlaws(checks), how)
	c.queue.todo = slices.Insert(c.queue.todo, at, again)
	return c.Run.Restart(j.Name, checks)
}

// An estimator scales the expected duration of trials by how long the earlier ones really took.
type estimator struct{ expected, was time.Duration }

func (p *estimator) took(expected, d time.Duration) {
	p.expected += expected
	p.was += d
}

// left estimates how long the trials will take.
func (p *estimator) left(todo []assembly.Trial) (d time.Duration) {
	for _, t := range todo {
		d += assembly.Usual.Duration(t)
	}
	if p.expected > 0 {
		d = time.Duration(float64(d) * float64(p.was) / float64(p.expected))
	}
	return d
}
