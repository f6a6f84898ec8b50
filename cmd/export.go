package cmd

import (
	"context"

	"nines/cmd/internal/console"
	"nines/cmd/internal/exit"
	"nines/cmd/internal/histories"
)

type exportCmd struct {
	Dir    string `arg:"" predictor:"directory" help:"A trial directory, or the results directory of a run."`
	Trial  string `placeholder:"NAME" help:"The trial to export, if the run has several."`
	Format string `default:"csv" enum:"csv,edn" placeholder:"FORMAT" help:"csv, or edn for Jepsen and Elle. Default: csv."`
	Out    string `placeholder:"FILE" help:"Output file. Default: standard output."`
}

// Help returns the details for nines export --help.
func (*exportCmd) Help() string {
	return "Writes the operations of one trial. nines analyze reads both formats, which docs/histories.md describes." +
		examples(
			"nines export results/quickstart-20260101-120000 --trial etcdraft-1",
			"nines export results/txn/trials/2pc-1 --format edn --out history.edn",
		) +
		exitCodes(codes{exit.Interrupted: interrupted})
}

func (c *exportCmd) Run(ctx context.Context, t console.Terminal) error {
	return exit.Interruptible(ctx, func() error { return (*histories.ExportRequest)(c).Run(t) })
}
