// Package completion implements nines completion, which completes command lines in a shell.
package completion

import (
	"fmt"
	"slices"
	"strings"

	"github.com/alecthomas/kong"
	kongcompletion "github.com/jotaen/kong-completion"
	"github.com/posener/complete"

	"nines/bench/run/assembly"
	"nines/bench/run/registry"
	"nines/bench/scenario"
	"nines/cmd/internal/cmdline"
	initcmd "nines/cmd/internal/init"
	"nines/cmd/internal/list/listing"
	"nines/cmd/internal/watch"
)

// Command is nines completion, with its flags.
type Command struct{ kongcompletion.Completion }

// Help returns the details for nines completion --help.
func (*Command) Help() string {
	return "Prints the command that enables completion, and the startup file to add it to. The default is your login shell." +
		cmdline.Examples("source <(nines completion -c bash)", "source <(nines completion -c zsh)", "nines completion -c fish | source") +
		cmdline.ExitCodes(nil)
}

// Run implements the command. For zsh, the printed script also loads the completion system, which is off
// without a .zshrc.
func (c *Command) Run(k *kong.Context) error {
	if c.Shell == "zsh" && c.Code {
		fmt.Fprintln(k.Stdout, "(( $+functions[compdef] )) || { autoload -U compinit && compinit }")
	}
	return c.Completion.Run(k)
}

// Complete prints the candidates that a shell asked for, and exits. The predictor tag of an
// argument selects them.
func Complete(parser *kong.Kong, outside assembly.Outside) error {
	builtin, err := scenario.List()
	if err != nil {
		return fmt.Errorf("complete a command line: %w", err)
	}
	var scenarios, systems, hosts []string
	for _, s := range builtin {
		scenarios = append(scenarios, s.Name)
		if s.Family != "" && !slices.Contains(scenarios, s.Family) {
			scenarios = append(scenarios, s.Family)
		}
	}
	for _, s := range slices.Concat(outside.Rows(), registry.Systems(), registry.Servers()) {
		systems = append(systems, s.Name)
	}
	for _, h := range assembly.Hosts() {
		if !h.Simulated && !h.Shared { // --host cannot select simulated or shared hosts
			hosts = append(hosts, h.Name)
		}
	}
	kongcompletion.Register(parser,
		kongcompletion.WithPredictor("scenario", complete.PredictOr(complete.PredictSet(scenarios...), complete.PredictFiles("*.yaml"), complete.PredictFiles("*.yml"))),
		kongcompletion.WithPredictor("system", listOf(systems)),
		kongcompletion.WithPredictor("watched", complete.PredictSet(watch.Servers()...)),
		kongcompletion.WithPredictor("starter", complete.PredictSet(initcmd.Names()...)),
		kongcompletion.WithPredictor("time", complete.PredictSet("real", "virtual")),
		kongcompletion.WithPredictor("host", complete.PredictSet(hosts...)),
		kongcompletion.WithPredictor("directory", complete.PredictDirs("*")),
		kongcompletion.WithPredictor("file", complete.PredictFiles("*")),
		kongcompletion.WithPredictor("listed", complete.PredictSet(listing.Names()...)),
		kongcompletion.WithPredictor("item", listedItems(outside)))
	return nil
}

// listedItems completes NAME in nines list WHAT NAME.
func listedItems(outside assembly.Outside) complete.Predictor {
	return complete.PredictFunc(func(a complete.Args) (names []string) {
		topic, _ := listing.Lookup(a.LastCompleted, outside.Rows()...) // an unknown list has no items
		for _, g := range topic.Groups {
			for _, item := range g.Items {
				names = append(names, item.Name)
			}
		}
		return names
	})
}

// listOf completes the last element of a comma-separated list.
func listOf(names []string) complete.Predictor {
	return complete.PredictFunc(func(a complete.Args) (all []string) {
		before := a.Last[:strings.LastIndex(a.Last, ",")+1]
		for _, name := range names {
			all = append(all, before+name)
		}
		return all
	})
}
