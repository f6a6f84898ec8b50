package trialproc

import (
	"errors"
	"fmt"
	"time"

	"nines/bench/run/assembly"
	"nines/bench/run/setup"
	"nines/bench/trial"
	"nines/cmd/internal/exit"
	"nines/results"
)

// simulate runs a negative control in the simulator and records it like any trial. The control has its
// own load, faults and seed.
func simulate(x *assembly.Spec, files *results.Trial) (trial.Result, error) {
	if x.Ready.Simulate == nil {
		return trial.Result{}, exit.BadInput(fmt.Errorf("system %s: host %s runs only negative controls", x.Label, x.Scenario.Host))
	}
	began := time.Now()
	facts, h, failed := x.Ready.Simulate()
	facts.System, facts.Adapter, facts.Settings = x.Label, x.System.Name, x.Settings
	facts.Variant, facts.Repeat, facts.Started = x.Variant, x.Repeat, began
	facts.Scenario = x.Facts().Scenario
	if failed != nil { // the history is incomplete
		facts.Failure = failed.Error()
	}
	err := errors.Join(files.Samples.Record(h.Samples), setup.WriteTxns(files, h.Txns))
	return trial.Result{Facts: facts, Faults: h.Faults, Events: h.Events}, err
}
