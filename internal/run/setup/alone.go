package setup

import (
	"time"

	"nines/results"
)

// BeginAlone creates a results directory whose only trial is this one, and begins that trial.
func (x *Spec) BeginAlone(dir string, command ...string) (*results.Trial, error) {
	text, err := x.Scenario.YAML()
	if err != nil {
		return nil, err
	}
	run, err := results.Create(dir, results.Manifest{
		Name: x.Scenario.Name, Scenario: string(text), Seed: x.Scenario.Seed, Command: command,
		Versions: results.BuildVersions(), Machine: results.ThisMachine(dir), Started: time.Now(),
		Trials: []results.Entry{{Trial: x.Name, System: x.Label, Repeat: x.Repeat, State: results.Planned}},
	})
	if err != nil {
		return nil, err
	}
	return run.Begin(x.Name, x.Label, x.Repeat)
}
