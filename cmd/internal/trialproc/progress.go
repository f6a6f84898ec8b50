package trialproc

import (
	"context"
	"encoding/json"
	"io"
	"strings"
	"sync"
	"time"

	"nines/bench"
	"nines/bench/trial"
	"nines/bench/watch"
	"nines/cmd/internal/console"
	"nines/internal/sleep"
)

// A progressReporter sends the status of a trial to the parent several times per second.
type progressReporter struct {
	live    bench.Progress // counts the recorded samples
	watched bool           // the parent wants the live view

	mu    sync.Mutex
	out   *json.Encoder
	last  console.TrialStatus
	base  time.Time            // start of the measured period; zero until it is known
	now   func() time.Duration // the virtual clock, or nil in real time
	tally *watch.Tally         // nil unless watched

	quit  chan struct{}
	ended sync.WaitGroup
	once  sync.Once
}

// ProgressInterval is how often a trial reports its progress.
const ProgressInterval = 250 * time.Millisecond

func newProgressReporter(out io.Writer) *progressReporter {
	t := &progressReporter{out: json.NewEncoder(out), quit: make(chan struct{}), last: console.TrialStatus{Phase: trial.Starting}}
	t.ended.Go(func() {
		for range sleep.Ticks(t.quit, ProgressInterval) {
			t.send(func(*console.TrialStatus) {})
		}
	})
	return t
}

func (t *progressReporter) phase(p trial.Phase) { t.send(func(m *console.TrialStatus) { m.Phase = p }) }

func (t *progressReporter) episode(n int) { t.send(func(m *console.TrialStatus) { m.Episode = n + 1 }) }

func (t *progressReporter) dir(dir string) { t.send(func(m *console.TrialStatus) { m.Dir = dir }) }

// print tells the parent to print a line.
func (t *progressReporter) print(line string) { t.send(func(m *console.TrialStatus) { m.Line = line }) }

// stuck tells the parent why virtual time has stopped.
func (t *progressReporter) stuck(why *console.Stuck) {
	t.send(func(m *console.TrialStatus) { m.Stuck = why })
}

// stopRun tells the parent to stop the whole run, with the first line of the error.
func (t *progressReporter) stopRun(why error) {
	t.send(func(m *console.TrialStatus) { m.Stop, _, _ = strings.Cut(why.Error(), "\n") })
}

// started returns the start of the measured period, or zero if it was never reached.
func (t *progressReporter) started() time.Time {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.base
}

// at returns the 1-based number of the latest episode, or 0 before the first.
func (t *progressReporter) at() int {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.last.Episode
}

func (t *progressReporter) setBase(base time.Time) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.base = base
}

// follow makes the reporter take its times from the trial's virtual clock.
func (t *progressReporter) follow(now func() time.Duration) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.now = now
}

// send applies a change to the status and sends it. Write errors are ignored, because the parent may be
// gone.
func (t *progressReporter) send(change func(*console.TrialStatus)) {
	t.mu.Lock()
	defer t.mu.Unlock()
	change(&t.last)
	t.last.Counts = t.live.Now()
	if t.tally != nil {
		t.last.View = t.tally.View()
	}
	switch {
	case t.now != nil:
		t.last.At = t.now()
	case !t.base.IsZero():
		t.last.At = time.Since(t.base)
	}
	_ = t.out.Encode(&t.last)
	t.last.Line = ""
}

// watch instruments the trial to collect the live view.
func (t *progressReporter) watch(cfg *trial.Config) {
	var faults []string
	for _, s := range cfg.Faults {
		faults = append(faults, s.Fault.String())
	}
	seen := watch.NewTally(cfg.Facts.Deadline, cfg.Facts.Nodes, faults)
	cfg.Recorder = bench.Tee(cfg.Recorder, seen)
	if arrivals := cfg.Load.Arrivals; arrivals != nil {
		counted := false
		cfg.Load.Arrivals = func(from, until time.Duration) bench.Arrivals {
			if counted { // a later load only measures the cost, and is not recorded
				return arrivals(from, until)
			}
			counted = true
			return seen.Arrivals(arrivals(from, until))
		}
	}
	start := cfg.Start
	cfg.Start = func(ctx context.Context, report func(time.Time, bench.Event)) (bench.Cluster, error) {
		return start(ctx, func(at time.Time, e bench.Event) { seen.Event(e); report(at, e) })
	}
	cfg.Fault = seen.Fault
	t.mu.Lock()
	defer t.mu.Unlock()
	t.tally = seen
}

// stop sends the final status and ends the periodic reports.
func (t *progressReporter) stop() {
	t.once.Do(func() {
		close(t.quit)
		t.ended.Wait()
		t.send(func(*console.TrialStatus) {})
	})
}
