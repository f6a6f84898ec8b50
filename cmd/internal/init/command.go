// Package initcmd implements nines init, which prints a scenario or a system file to start from. Go reserves
// the name init.
package initcmd

import (
	"errors"

	"nines/bench/scenario"
	"nines/cmd/internal/cmdline"
	"nines/cmd/internal/console"
	"nines/cmd/internal/exit"
)

// Command is nines init, with its flags.
type Command struct {
	What string `arg:"" optional:"" enum:"scenario,system" default:"scenario" help:"scenario or system. Default: scenario."`
	From string `predictor:"starter" placeholder:"NAME" help:"With system: print a working file instead of the template: consul, etcd, galera, mongodb, mysql, patroni, rabbitmq or redis. For another built-in server, say which settings change it."`
}

// Help returns the details for nines init --help.
func (Command) Help() string {
	return "The scenario runs as it is, and shows most fields with their defaults. See docs/reference/scenario.md for all fields.\n\n" +
		"A system file describes a server of your own. The template marks what to edit. See docs/guides/test-your-own-system.md." +
		cmdline.Examples(
			"nines init > my.yaml",
			"nines run my.yaml",
			"nines init system > mydb.yaml",
			"nines init system --from consul > consul.yaml",
		) +
		cmdline.ExitCodes(nil)
}

// Run implements the command.
func (c Command) Run(t console.Terminal) (err error) {
	text := scenario.Template()
	if c.What == "system" {
		text, err = File(c.From)
	} else if c.From != "" {
		err = errors.New("--from selects a system file: want nines init system --from NAME")
	}
	if err != nil {
		return exit.BadInput(err)
	}
	_, err = t.Out.Write(text)
	return err
}
