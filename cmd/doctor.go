package cmd

import (
	"context"

	"nines/cmd/internal/console"
	"nines/cmd/internal/doctor"
	"nines/cmd/internal/exit"
)

type doctorCmd struct {
	JSON bool `help:"Print the checks as JSON."`
}

// Help returns the details for nines doctor --help.
func (*doctorCmd) Help() string {
	return `Checks timer noise, fsync latency, Linux namespaces, FUSE, the installed servers and their versions, ssh and the kubeconfig. ` +
		`For whatever is missing, it prints the fix. It contacts no other machine and changes nothing. ` +
		`The fsync check writes a temporary file in the current directory.` +
		examples("nines doctor", "nines doctor --json") +
		exitCodes(codes{exit.OK: "The checks ran, even if something is missing.", exit.Interrupted: interrupted})
}

func (c *doctorCmd) Run(ctx context.Context, t console.Terminal) error {
	return doctor.Run(ctx, t.Out, c.JSON)
}
