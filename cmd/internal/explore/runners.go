package explore

import (
	"cmp"
	"context"
	"errors"
	"os"
	"runtime"
	"sync/atomic"
	"time"

	"nines/analysis"
	"nines/bench/explore"
	"nines/bench/run/assembly"
	"nines/bench/scenario"
	"nines/cmd/internal/console"
	"nines/cmd/internal/resultdir"
	"nines/cmd/internal/runner"
	"nines/cmd/internal/thresholdreport"
	"nines/cmd/internal/trialproc"
	"nines/results"
)

type closingRunner interface {
	explore.Runner
	Close()
}

func newRunner(ctx context.Context, outside assembly.Outside, space *explore.Space, jobs runner.Jobs, dir string, show *console.Display) (closingRunner, error) {
	if space.Virtual {
		n := runtime.GOMAXPROCS(0)
		if jobs > 0 {
			n = int(jobs)
		}
		return &workers{dir: dir, outside: outside, idle: make(chan *trialproc.Worker, n)}, nil
	}
	typical, err := parse(space.Scenario(space.Typical()), outside)
	if err != nil {
		return nil, err
	}
	trials, err := runner.NewOnDemand(ctx, cmp.Or(jobs, runner.AutoJobs), assembly.List(typical)[0], show)
	return processes{trials, outside}, err
}

func parse(text string, outside assembly.Outside) (*scenario.Scenario, error) {
	return scenario.Parse("scenario", []byte(text), thresholdreport.Catalog(outside...))
}

// workers runs trials in virtual time, in processes that it starts on demand and reuses.
type workers struct {
	dir     string
	outside assembly.Outside
	idle    chan *trialproc.Worker
	// completed is set once a trial has run in virtual time. A mutex that stops a later one may be a true deadlock.
	completed atomic.Bool
}

// Parallel implements [explore.Runner].
func (p *workers) Parallel() int { return cap(p.idle) }

// Run implements [explore.Runner].
func (p *workers) Run(ctx context.Context, j explore.Job) (o explore.Outcome, err error) {
	var w *trialproc.Worker
	select {
	case w = <-p.idle:
	default:
		if w, err = trialproc.StartWorker(p.dir); err != nil {
			return o, err
		}
	}
	began := time.Now()
	if o, err = w.Run(ctx, j); err == nil {
		p.idle <- w
		p.completed.Store(true)
		return o, nil
	}
	crash, crashed := errors.AsType[*trialproc.ExitError](err)
	if !crashed {
		return o, err
	}
	if crash.NeedsRealTime() && !p.completed.Load() {
		return o, results.Stuck.Mark(crash)
	}
	s, err := parse(j.Scenario, p.outside)
	if err != nil {
		return o, err
	}
	if o = explore.Crashed(crash.Error(), s.Regression); j.Keeps(&o) == nil {
		return o, nil
	}
	if err = os.RemoveAll(j.Keep); err == nil {
		_, _, err = resultdir.CreatePlanned(j.Keep, s, explore.Command(), nil)
	}
	if err != nil {
		return o, err
	}
	return o, (&trialproc.FailedTrial{Trial: assembly.List(s)[0], Cause: crash, Began: began}).Record(j.Keep)
}

// Close ends the workers.
func (p *workers) Close() {
	for len(p.idle) > 0 {
		_ = (<-p.idle).Close() // an idle worker has nothing to report
	}
}

// processes runs each trial in real time in its own process, as nines run does.
type processes struct {
	trials  *runner.OnDemand
	outside assembly.Outside
}

// Parallel implements [explore.Runner].
func (p processes) Parallel() int { return p.trials.Limit() }

// AwaitCapacity implements [explore.Pacer].
func (p processes) AwaitCapacity(ctx context.Context) error { return p.trials.AwaitCapacity(ctx) }

// Run implements [explore.Runner].
func (p processes) Run(ctx context.Context, j explore.Job) (explore.Outcome, error) {
	s, err := parse(j.Scenario, p.outside)
	if err != nil {
		return explore.Outcome{NotRun: err.Error()}, nil
	}
	dir, err := p.trials.Run(ctx, s, j.Keep, explore.Command())
	if err != nil {
		return explore.Outcome{}, err
	}
	in, err := analysis.Load(dir)
	if err != nil {
		return explore.Outcome{}, err
	}
	return explore.Judge(in, s.Regression, s.Thresholds), nil
}

// Close does nothing, because no process outlives its trial.
func (processes) Close() {}
