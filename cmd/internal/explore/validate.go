package explore

import (
	"context"

	"nines/bench/run/assembly"
	"nines/cmd/internal/console"
	"nines/cmd/internal/exit"
	"nines/internal/redact"
)

// Validate does the dry run of a new search, and returns a trial without faults for each system.
func (c *Command) Validate(ctx context.Context, t console.Terminal, outside assembly.Outside) ([]assembly.Trial, error) {
	dry := *c
	dry.DryRun = true
	if err := dry.Run(ctx, t, outside); err != nil {
		return nil, err
	}
	r, err := exit.InterruptibleValue(ctx, func() (Request, error) { return c.Request(redact.FromContext(ctx), outside) })
	if err != nil {
		return nil, err
	}
	return assembly.List(r.Scenario), nil
}
