// Package list implements nines list, which describes what a scenario can use.
package list

import (
	"context"
	"errors"
	"fmt"
	"io"

	"nines/bench/run/assembly"
	"nines/bench/run/registry"
	"nines/cmd/internal/cmdline"
	"nines/cmd/internal/console"
	"nines/cmd/internal/exit"
	"nines/cmd/internal/list/listing"
	"nines/cmd/internal/reference"
	"nines/cmd/internal/trialproc"
)

// Command is nines list, with its flags.
type Command struct {
	What     string `arg:"" optional:"" predictor:"listed" help:"systems, workloads, arrivals, policies, faults, scenarios, metrics, rates or claims."`
	Name     string `arg:"" optional:"" predictor:"item" help:"Show the details of this item."`
	All      bool   `help:"With metrics: list all of them, instead of the most common ones."`
	Markdown bool   `help:"With faults: print the whole fault reference as Markdown."`
}

// Help returns the details for nines list --help.
func (*Command) Help() string {
	return "Prints one line per item. Add a name for its details, such as a system's settings or a scenario's YAML. " +
		"rates and claims print YAML files that you can edit and pass to nines project and nines claims." +
		cmdline.Examples("nines list systems", "nines list systems etcd", "nines list faults partition", "nines list metrics --all", "nines list rates > rates.yaml") +
		cmdline.ExitCodes(nil)
}

// Run implements the command.
func (c *Command) Run(ctx context.Context, t console.Terminal, outside assembly.Outside) error {
	if c.All {
		if c.What != "metrics" || c.Markdown {
			return exit.BadInput(errors.New("--all is only for nines list metrics"))
		}
		return new(listing.Metrics()).Print(t.Out, c.Name)
	}
	if !c.Markdown {
		rows, err := c.rowsOf(ctx, outside, t.Err)
		if err != nil {
			return err
		}
		return listing.Print(t.Out, c.What, c.Name, rows...)
	}
	if c.What != "faults" || c.Name != "" {
		return exit.BadInput(errors.New("--markdown is only for nines list faults, without a name"))
	}
	_, err := io.WriteString(t.Out, reference.FaultsPage())
	return err
}

// rowsOf returns the outside systems. Only a running node shows which faults it supports, so it probes those whose
// faults will be printed.
func (c *Command) rowsOf(ctx context.Context, outside assembly.Outside, warnings io.Writer) ([]registry.System, error) {
	rows := outside.Rows()
	for i := range rows {
		showsFaults := c.What == "systems" && c.Name == rows[i].Name || c.What == "faults" && c.Name != ""
		if !showsFaults {
			continue
		}
		lacks, err := trialproc.Lacks(ctx, rows[i].Name)
		if ctx.Err() != nil {
			return nil, exit.ErrInterrupted
		}
		rows[i].Caps &^= lacks
		if err != nil {
			fmt.Fprintf(warnings, "Warning: %s may support fewer faults than are listed, because a test cluster failed: %v\n", rows[i].Name, err)
		}
	}
	return rows, nil
}
