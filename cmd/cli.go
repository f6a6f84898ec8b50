package cmd

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"reflect"
	"strings"
	"sync"

	"github.com/alecthomas/kong"

	"nines/bench/run/assembly"
	"nines/bench/scenario"
	"nines/cmd/internal/analyze"
	"nines/cmd/internal/calibrate"
	"nines/cmd/internal/capacity"
	"nines/cmd/internal/check"
	"nines/cmd/internal/claims"
	"nines/cmd/internal/cleanup"
	"nines/cmd/internal/cmdline"
	"nines/cmd/internal/compare"
	"nines/cmd/internal/completion"
	"nines/cmd/internal/console"
	"nines/cmd/internal/credentials"
	"nines/cmd/internal/doctor"
	"nines/cmd/internal/exit"
	"nines/cmd/internal/explore"
	"nines/cmd/internal/export"
	initcmd "nines/cmd/internal/init"
	"nines/cmd/internal/k8s"
	"nines/cmd/internal/list"
	"nines/cmd/internal/merge"
	"nines/cmd/internal/project"
	"nines/cmd/internal/report"
	"nines/cmd/internal/run"
	"nines/cmd/internal/saturate"
	"nines/cmd/internal/schema"
	"nines/cmd/internal/scorecard"
	"nines/cmd/internal/trialproc"
	"nines/cmd/internal/version"
	"nines/cmd/internal/watch"
	"nines/internal/redact"
	"nines/internal/suggest"
	"nines/workloads/election"
)

type cli struct {
	Run       run.Command       `cmd:"" group:"Measure:" help:"Run a scenario: generate load, inject faults and report."`
	Watch     watch.Command     `cmd:"" group:"Measure:" help:"Measure the downtime of an existing cluster or service."`
	Explore   explore.Command   `cmd:"" group:"Measure:" help:"Search for the faults that break a system, and shrink them."`
	Saturate  saturate.Command  `cmd:"" group:"Measure:" help:"Find the maximum sustainable throughput of each system."`
	Scorecard scorecard.Command `cmd:"" group:"Measure:" help:"Compare throughput, latency and availability in one table."`
	Claims    claims.Command    `cmd:"" group:"Measure:" help:"Test claims about systems against measurements."`

	Report  report.Command  `cmd:"" group:"Analyze results:" help:"Regenerate the report of a results directory."`
	Merge   merge.Command   `cmd:"" group:"Analyze results:" help:"Merge the slices of a run that was split among machines."`
	Compare compare.Command `cmd:"" group:"Analyze results:" help:"Compare runs, or the systems in one run."`
	Project project.Command `cmd:"" group:"Analyze results:" help:"Project yearly availability from downtime and fault rates."`
	Analyze analyze.Command `cmd:"" group:"Analyze results:" help:"Analyze a request log or a history from another tool."`
	Export  export.Command  `cmd:"" group:"Analyze results:" help:"Export a trial's history as CSV, or as EDN for Elle."`

	Init   initcmd.Command `cmd:"" group:"Write scenarios:" help:"Print a commented scenario or system file to start from."`
	Check  check.Command   `cmd:"" group:"Write scenarios:" help:"Test a system file: start, each operation, crash and restart."`
	List   list.Command    `cmd:"" group:"Write scenarios:" help:"List systems, faults, workloads, scenarios, metrics and more."`
	Schema schema.Command  `cmd:"" group:"Write scenarios:" help:"Print the JSON Schema of scenario files, for editors."`

	Doctor     doctor.Command     `cmd:"" group:"Other:" help:"Check what this machine supports, and how to add what is missing."`
	Cleanup    cleanup.Command    `cmd:"" group:"Other:" help:"Remove the keys that a killed watch or run left in a cluster, or its copy of a Compose project."`
	Calibrate  calibrate.Command  `cmd:"" group:"Other:" help:"Check the accuracy of nines against known results."`
	K8s        k8s.Command        `cmd:"" name:"k8s" group:"Other:" help:"Print Kubernetes manifests, such as a Job that runs nines."`
	Completion completion.Command `cmd:"" group:"Other:" help:"Set up tab completion for bash, zsh or fish."`
	Version    version.Command    `cmd:"" group:"Other:" help:"Print the versions of nines and its dependencies."`

	Trial  trialproc.TrialCommand  `cmd:"" hidden:"" help:"Run one trial of a results directory. Started by nines run."`
	Agent  trialproc.AgentCommand  `cmd:"" hidden:"" help:"Generate part of a trial's load. Started by the trial."`
	Worker trialproc.WorkerCommand `cmd:"" hidden:"" help:"Run trials in virtual time. Started by nines explore."`

	Capabilities trialproc.CapabilitiesCommand `cmd:"" hidden:"" help:"Find the faults that an outside system supports. Started by nines list."`
}

const about = `Measure the latency, availability and consistency of replicated systems under faults.

To get started: nines run
`

// execute runs one command line and returns the exit code.
func execute(ctx context.Context, args []string, t console.Terminal, outside ...scenario.SystemEntry) int {
	var c cli
	secrets := new(redact.Secrets)
	secrets.LearnArgs(os.Environ())
	secrets.LearnArgs(args)
	ctx = redact.NewContext(ctx, secrets)
	errs := secrets.Writer(t.Escaped().Err)
	args = cmdline.NormalizeArgs(args)
	_, completing := os.LookupEnv("COMP_LINE") // set by shell completion
	code := -1
	options := []kong.Option{
		kong.Name(assembly.Outside(outside).Binary()),
		kong.Bind(assembly.Outside(outside), election.Elector(runLeaderElection)),
		kong.Description(about),
		kong.Writers(t.Out, t.Err),
		kong.Exit(func(c int) { code = c }),
		kong.ConfigureHelp(kong.HelpOptions{Compact: true}),
		kong.BindTo(ctx, (*context.Context)(nil)),
		cmdline.WithValueTypes(),
	}
	if !completing {
		options = append(options, onlyCommand(args[0]))
	}
	parser, err := kong.New(&c, options...)
	if err != nil {
		return exit.Report(fmt.Errorf("build the command-line parser: %w", err), errs)
	}
	if completing {
		return exit.Report(completion.Complete(parser, outside), errs)
	}
	if err := checkCommand(parser, args); err != nil {
		return exit.Report(err, errs)
	}
	k, err := cmdline.Parse(parser, args)
	switch {
	case code >= 0: // help was printed
		return code
	case err != nil:
		return exit.Report(err, errs)
	}
	cmdline.WarnOfZeros(errs, k)
	cmdline.WarnOfRepetitions(errs, k)
	c.Run.Secrets, c.Saturate.Secrets, c.Scorecard.Secrets = secrets, secrets, secrets
	c.Run.Outside, c.Saturate.Outside, c.Scorecard.Outside = outside, outside, outside
	credentials.Learn(secrets, c.Run.Credentials, c.Watch.Credentials, c.Cleanup.Credentials)
	if !k.Selected().Hidden { // the output of a hidden command is for another process
		t = t.Escaped()
		paceCollector() // a hidden one has its own settings
	}
	again := func(ctx context.Context, args []string, t console.Terminal) int {
		return execute(ctx, args, t, outside...)
	}
	return exit.Report(k.Run(t, k8s.Executor(again)), errs)
}

// paceCollector runs once, because a command can execute another.
var paceCollector = sync.OnceFunc(func() { capacity.PaceCollector(100) })

// onlyCommand leaves the other commands out of the parser, because reading all their flags takes longer
// than many commands do. It leaves out none if there is no command of that name.
func onlyCommand(name string) kong.Option {
	var others []string
	commands := reflect.TypeFor[cli]()
	for field := range commands.Fields() {
		if strings.ToLower(field.Name) != name {
			others = append(others, field.Name)
		}
	}
	if len(others) == commands.NumField() {
		return kong.IgnoreFields()
	}
	return kong.IgnoreFields(`^cli\.(` + strings.Join(others, "|") + `)$`)
}

// checkCommand reports an unknown command, with a suggestion.
func checkCommand(parser *kong.Kong, args []string) error {
	if strings.HasPrefix(args[0], "-") {
		return nil
	}
	var names []string
	for _, c := range parser.Model.Children {
		if c.Name == args[0] {
			return nil
		}
		if !c.Hidden {
			names = append(names, c.Name)
		}
	}
	return cmp.Or(cmdline.CheckPositional(args[0]), exit.BadInput(suggest.Unknown("command", args[0], names)))
}
