package cmd

import (
	"errors"

	"nines/bench/scenario"
	"nines/cmd/internal/console"
	"nines/cmd/internal/exit"
	"nines/cmd/internal/starter"
)

type initCmd struct {
	What string `arg:"" optional:"" enum:"scenario,system" default:"scenario" help:"scenario or system. Default: scenario."`
	From string `predictor:"starter" placeholder:"NAME" help:"With system: print a working file instead of the template: consul, etcd, galera, mongodb or rabbitmq."`
}

// Help returns the details for nines init --help.
func (initCmd) Help() string {
	return "The scenario runs as it is, and shows most fields with their defaults. See docs/reference/scenario.md for all fields.\n\n" +
		"A system file describes a server of your own. The template marks what to edit. See docs/guides/test-your-own-system.md." +
		examples(
			"nines init > my.yaml",
			"nines run my.yaml",
			"nines init system > mydb.yaml",
			"nines init system --from consul > consul.yaml",
		) +
		exitCodes(nil)
}

func (c initCmd) Run(t console.Terminal) (err error) {
	text := scenario.Template()
	if c.What == "system" {
		text, err = starter.File(c.From)
	} else if c.From != "" {
		err = errors.New("--from selects a system file: want nines init system --from NAME")
	}
	if err != nil {
		return exit.BadInput(err)
	}
	_, err = t.Out.Write(text)
	return err
}
