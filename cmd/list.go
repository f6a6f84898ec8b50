package cmd

import (
	"errors"
	"io"

	"nines/cmd/internal/console"
	"nines/cmd/internal/exit"
	"nines/cmd/internal/listing"
	"nines/cmd/internal/reference"
)

type listCmd struct {
	What     string `arg:"" optional:"" predictor:"listed" help:"systems, workloads, arrivals, policies, faults, scenarios, metrics, rates or claims."`
	Name     string `arg:"" optional:"" predictor:"item" help:"Show the details of this item."`
	Markdown bool   `help:"With faults: print the whole fault reference as Markdown."`
}

// Help returns the details for nines list --help.
func (*listCmd) Help() string {
	return "Prints one line per item. Add a name for its details, such as a system's settings or a scenario's YAML. " +
		"rates and claims print YAML files that you can edit and pass to nines project and nines claims." +
		examples("nines list systems", "nines list systems etcd", "nines list faults partition", "nines list rates > rates.yaml") +
		exitCodes(nil)
}

func (c *listCmd) Run(t console.Terminal) error {
	if !c.Markdown {
		return listing.Print(t.Out, c.What, c.Name)
	}
	if c.What != "faults" || c.Name != "" {
		return exit.BadInput(errors.New("--markdown is only for nines list faults, without a name"))
	}
	_, err := io.WriteString(t.Out, reference.FaultsPage())
	return err
}
