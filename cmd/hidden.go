package cmd

import (
	"context"

	"nines/cmd/internal/console"
	"nines/cmd/internal/trialproc"
)

// agentCmd runs a load agent. Package remote defines its protocol on standard input and output.
type agentCmd struct{}

func (*agentCmd) Run(ctx context.Context, t console.Terminal) error {
	return trialproc.ServeAgent(ctx, t.In, t.Out)
}

// workerCmd runs the trials of a search. Package trialproc defines its protocol.
type workerCmd struct{}

func (*workerCmd) Run(ctx context.Context, t console.Terminal) error {
	return trialproc.ServeWorker(ctx, t.In, t.Out)
}

// trialCmd runs one trial as a child process. Package trialproc defines its protocol.
type trialCmd struct {
	Dir  string `arg:"" help:"Results directory."`
	Name string `arg:"" help:"Name of the trial."`

	Watch   bool `help:"Also report live metrics to the parent process."`
	Shared  bool `help:"Record the trials that run at the same time."`
	Secrets bool `help:"Read the secrets of the scenario from the first line of standard input."`
	Check   bool `help:"Run the steps of nines check instead of the trial."`
}

func (c *trialCmd) Run(ctx context.Context, t console.Terminal) error {
	return (*trialproc.Request)(c).Run(ctx, t.In, t.Out, t.Err)
}
