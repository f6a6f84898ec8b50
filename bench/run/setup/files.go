package setup

import (
	"errors"
	"os"
	"path/filepath"
	"time"

	"nines/bench"
	"nines/bench/trial"
	"nines/internal/redact"
	"nines/results"
)

// A Recording writes the history of a trial to its files, and returns the rest of the trial.
type Recording func(files *results.Trial) (trial.Result, error)

// WriteTrial writes the files of a trial, and returns their directory. If record fails, it removes them, and notes
// the error in the manifest, without the secrets. secrets may be nil.
func WriteTrial(run *results.Run, e results.Entry, secrets *redact.Secrets, record Recording) (dir string, err error) {
	files, err := run.Begin(e.Trial, e.System, e.Repeat)
	if err != nil {
		return "", err
	}
	r, err := record(files)
	if err == nil && r.Facts.Txns { // readers expect a transaction file, even an empty one
		_, err = files.Txns()
	}
	if err == nil {
		err = files.RecordPositions(r.Positions)
	}
	if err != nil {
		return "", errors.Join(err, files.Discard(secrets.Message(err.Error())))
	}
	return files.Finish(r.Facts, r.Faults, r.Events)
}

// WriteTxns writes transactions that were recorded in memory.
func WriteTxns(files *results.Trial, all []bench.TxnRecord) error {
	for _, r := range all {
		txns, err := files.Txns()
		if err != nil {
			return err
		}
		if err := txns.RecordTxn(r); err != nil {
			return err
		}
	}
	return nil
}

// Entry returns the trial's entry in a new manifest.
func (x *Spec) Entry() results.Entry {
	return results.Entry{Trial: x.Name, System: x.Label, Repeat: x.Repeat, State: results.Planned}
}

// WriteAlone is like [WriteTrial], in a new results directory whose only trial is this one.
func (x *Spec) WriteAlone(dir string, command []string, record Recording) (trialDir string, err error) {
	text, err := x.Scenario.YAML()
	if err != nil {
		return "", err
	}
	run, err := results.Create(dir, results.Manifest{
		Name: x.Scenario.Name, Scenario: string(text), Seed: x.Scenario.Seed, Command: command,
		Versions: results.BuildVersions(), Machine: results.ThisMachine(dir), Started: time.Now(),
		Trials: []results.Entry{x.Entry()},
	})
	if err != nil {
		return "", err
	}
	return WriteTrial(run, x.Entry(), x.Secrets, record)
}

// A Configurer is a [Spec], or a type that adds real servers to one.
type Configurer interface {
	Config(dir string) (trial.Config, *Logs, error)
}

// RunInto calls run with a configuration that puts the history, and the nodes' disks and logs, in the trial's
// directory. It removes the disks afterwards.
func RunInto(files *results.Trial, x Configurer, run func(trial.Config) (trial.Result, error)) (trial.Result, error) {
	cfg, logs, err := x.Config(files.Dir())
	if err != nil {
		return trial.Result{}, err
	}
	cfg.Recorder = files.Samples
	if cfg.EarlyEnd.Linger == 0 { // such a trial needs only its verdict
		cfg.Facts.WorkloadCost = new(results.WorkloadCost)
	}
	if cfg.Facts.Txns {
		if cfg.Txns, err = files.Txns(); err != nil {
			return trial.Result{}, errors.Join(err, logs.Close())
		}
	}
	result, err := run(cfg)
	cleanup := errors.Join(os.RemoveAll(filepath.Join(files.Dir(), DisksDir)), logs.Close())
	if result.Facts.Failure != "" { // goroutines may still be using these files
		return result, err
	}
	return result, errors.Join(err, cleanup)
}
