package explore

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"nines/analysis"
	"nines/bench"
	"nines/bench/run/setup"
	"nines/bench/run/virtualtime"
	"nines/bench/scenario"
	"nines/bench/trial"
	"nines/results"
)

// A Job is one trial to run.
type Job struct {
	Scenario string
	// Keep is where to create a results directory for the trial, if [Job.Keeps] its outcome.
	Keep string
	Want string // the kind of symptom to keep; if empty, any that is new
	// Title, if set with Want, is the anomaly that the symptom must be.
	Title string
	Known []string // the kinds that are not new
}

// Keeps returns the symptom for which a trial is worth keeping, or nil. A new symptom beside a known
// finding is taken to have the same cause, except that no other class hides a violation of safety.
func (j *Job) Keeps(o *Outcome) *Symptom {
	known := func(s Symptom) bool { return slices.Contains(j.Known, s.Kind) }
	for i, s := range o.Symptoms {
		explained := slices.ContainsFunc(o.Symptoms, func(other Symptom) bool {
			return known(other) && other.Class != Allowed && (s.Class != Safety || other.Class == Safety)
		})
		if s.Kind == j.Want && (j.Title == "" || s.Title == j.Title) || j.Want == "" && !explained && !known(s) {
			return &o.Symptoms[i]
		}
	}
	return nil
}

// Command returns the command that repeats the trial of a finding, in its directory.
func Command() []string { return []string{"nines", "run", ScenarioFile} }

// A Runner runs trials. It returns an error only if the search cannot go on.
type Runner interface {
	Run(ctx context.Context, j Job) (Outcome, error)
	// Parallel returns how many calls of Run may be in progress at once.
	Parallel() int
}

// A Pacer is a [Runner] whose trials share a machine in real time.
type Pacer interface {
	// AwaitCapacity returns when another trial may start.
	AwaitCapacity(ctx context.Context) error
}

// Memory is a [Runner] that runs trials in this process, and writes no file for those that it does not keep.
type Memory struct {
	systems setup.Systems
	catalog scenario.Catalog
	stuck   func(error)
}

// NewMemory returns a runner for the systems. stuck is as in [virtualtime.Bubble].
func NewMemory(systems setup.Systems, stuck func(error)) *Memory {
	return &Memory{systems, InProcess(systems).Catalog, stuck}
}

// Parallel implements [Runner]. A trial in virtual time needs the process to itself.
func (*Memory) Parallel() int { return 1 }

// HangTimeout is how long a trial may make no progress. Trials of a search take milliseconds.
const HangTimeout = 15 * time.Second

// Run implements [Runner].
func (m *Memory) Run(ctx context.Context, j Job) (Outcome, error) { return m.Rerun(ctx, j, Changes{}) }

// Changes are how a trial differs from its scenario.
type Changes struct {
	// Current, if set, has the guarantees that count, whatever the system declared when the scenario was written.
	Current *Space
	// Until, if not 0, ends the load and the faults of a trial in real time early.
	Until time.Duration

	throughFlood bool // a flood of messages stops the trial only once its context has ended
}

// Rerun is like Run, for a scenario that has run before.
func (m *Memory) Rerun(ctx context.Context, j Job, changes Changes) (Outcome, error) {
	s, err := scenario.Parse("scenario", []byte(j.Scenario), m.catalog)
	if err != nil {
		return Outcome{NotRun: err.Error()}, nil
	}
	if changes.Current != nil {
		changes.Current.declare(s)
	}
	x, err := m.systems.Specify(setup.List(s)[0])
	if err != nil {
		return Outcome{NotRun: err.Error()}, nil
	}
	cfg, logs, err := x.Config("")
	if err != nil {
		return Outcome{NotRun: err.Error()}, nil
	}
	h := new(history)
	cfg.Recorder, cfg.Txns = h, h
	cfg.EarlyEnd.AtFlood = func() bool { return !changes.throughFlood || ctx.Err() != nil }
	var r trial.Result
	if x.Virtual() {
		bubble := virtualtime.Bubble{Timeout: HangTimeout, FullTimeout: !x.IsService(), Today: x.IsService(), Stuck: m.stuck, Searching: true}
		r, err = bubble.Run(cfg)
	} else {
		r, err = runUntil(ctx, cfg, changes.Until)
	}
	if err != nil {
		return Outcome{}, err
	}
	o := Judge(analysis.Input{Facts: r.Facts, Samples: h.samples, Txns: h.txns, Faults: r.Faults, Events: r.Events, Positions: r.Positions}, s.Regression, s.Thresholds)
	if flooded(&r.Facts) && o.Violation() == nil { // the verdict needs the rest of the trial
		if ctx.Err() != nil {
			return Outcome{}, ctx.Err()
		}
		changes.throughFlood = true
		return m.Rerun(ctx, j, changes)
	}
	if j.Keep != "" && j.Keeps(&o) != nil {
		if err := h.save(j.Keep, x, r, logs); err != nil {
			return o, fmt.Errorf("keep a trial: %w", err)
		}
	}
	return o, nil
}

func runUntil(ctx context.Context, cfg trial.Config, until time.Duration) (trial.Result, error) {
	if until > 0 {
		enough := make(chan struct{})
		cfg.Enough = enough
		cfg.Began = func(c bench.Cluster, base time.Time) {
			setup.TellBase(c, base)
			time.AfterFunc(time.Until(base)+until, func() { close(enough) })
		}
	}
	return trial.Run(ctx, cfg)
}

// declare gives a scenario the guarantees of the space's system, including those of progress.
func (s *Space) declare(in *scenario.Scenario) {
	now := s.options.Scenario.Regression
	in.Systems[0].Guarantees = s.options.System.Guarantees
	in.Regression.SafetyOnly = now.SafetyOnly
	if s.isGiven(progressTimeoutField) {
		in.Regression.ProgressTimeout = s.ProgressTimeout
	}
}

// A history records a trial in memory.
type history struct {
	samples []bench.Sample

	mu   sync.Mutex
	txns []bench.TxnRecord
}

// Record implements [bench.Recorder].
func (h *history) Record(batch []bench.Sample) error {
	h.samples = append(h.samples, batch...)
	return nil
}

// RecordTxn implements [bench.TxnRecorder].
func (h *history) RecordTxn(r bench.TxnRecord) error {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.txns = append(h.txns, r)
	return nil
}

// save writes the trial as the only one of a new results directory.
func (h *history) save(dir string, x *setup.Spec, r trial.Result, logs *setup.Logs) error {
	begun := false
	command := Command()
	command[0] = cmp.Or(x.System.DeclaredBy, command[0])
	_, err := x.WriteAlone(dir, command, func(files *results.Trial) (trial.Result, error) {
		begun = true
		nodes := filepath.Join(files.Dir(), results.NodesDir)
		return r, errors.Join(files.Samples.Record(h.samples), setup.WriteTxns(files, h.txns), logs.Save(nodes))
	})
	if err != nil && begun { // otherwise the directory may hold other results
		return errors.Join(err, os.RemoveAll(dir))
	}
	return err
}
