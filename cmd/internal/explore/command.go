package explore

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"

	"nines/bench/explore"
	"nines/bench/run/assembly"
	"nines/bench/scenario"
	"nines/cmd/internal/cmdline"
	"nines/cmd/internal/console"
	"nines/cmd/internal/exit"
	"nines/cmd/internal/overrides"
	"nines/cmd/internal/run"
	"nines/cmd/internal/runner"
	"nines/cmd/internal/thresholdreport"
	"nines/internal/quantity"
	"nines/internal/redact"
)

// Command is nines explore, with its flags.
type Command struct {
	Systems   []string `predictor:"system" placeholder:"NAME" group:"System:" help:"Built-in systems or system files (see: nines list systems)."`
	Maelstrom []string `sep:"none" predictor:"file" placeholder:"COMMAND" group:"System:" help:"A Maelstrom node for lin-kv. For txn-list-append, add --set workload.name=append. May be repeated."`
	Nodes     *string  `placeholder:"N" group:"System:" help:"Number of nodes in each cluster. Default: 3 and 5."`
	Set       []string `sep:"none" placeholder:"PATH=VALUE" group:"System:" help:"Fix a scenario field that the search would otherwise choose or leave at its default, such as systems[0].version=v3.5.2. May be repeated."`

	For        *string     `placeholder:"TIME" group:"Search:" help:"How long to search, shared equally by the systems. Default: 1m for in-process systems, and otherwise 10m."`
	Shrink     *string     `placeholder:"TIME" group:"Search:" help:"How long the findings of each system may be shrunk, in addition to --for. 0 turns shrinking off. Default: 2m for in-process systems, and otherwise 15m. With --for, at most half of the search time, or for in-process systems all of it, up to 1m."`
	Trials     uint64      `placeholder:"N" group:"Search:" help:"Also stop after N trials of each system. Slices divide these among them."`
	First      bool        `group:"Search:" help:"Stop after the first finding of each system that a repetition confirms."`
	SafetyOnly bool        `group:"Search:" help:"Look only for broken guarantees. A lack of progress or a failing node is then no finding."`
	Seed       *string     `placeholder:"N" group:"Search:" help:"Random seed. Searches with different seeds run different trials. Default: 1."`
	Faults     []string    `placeholder:"KIND" group:"Search:" help:"Inject only these kinds of fault, such as kill,isolate. Default: all that the system must tolerate."`
	Include    []string    `placeholder:"KIND" group:"Search:" help:"Also inject these kinds, such as corrupt. Planned maintenance has the kinds rolling-restart, upgrade, rollback and replace."`
	Exclude    []string    `placeholder:"KIND" group:"Search:" help:"Do not inject these kinds."`
	Threshold  []string    `sep:"none" placeholder:"CONDITION" group:"Search:" help:"Also count a trial that breaches this threshold as a finding, such as 'lost_writes == 0'. May be repeated."`
	TimeScale  *string     `placeholder:"TIME" group:"Search:" help:"The time around which the lengths of faults are drawn. Default: the system's timeout, or else its failover time in a first trial."`
	Jobs       runner.Jobs `placeholder:"N|auto" group:"Search:" help:"Run up to N trials at once. Default: auto, as many as the machine has capacity for."`
	Resume     string      `predictor:"directory" placeholder:"DIR" group:"Search:" help:"Continue the search in DIR for the rest of its time, or for the time of --for."`
	Plain      bool        `hidden:"" help:"Inject uniformly random faults under a constant load, as the baseline of the benchmarks."`

	cmdline.ComposeFlags
	cmdline.SliceFlag

	Out    string `predictor:"directory" placeholder:"DIR" group:"Output:" help:"Directory for the findings, which must be new or empty. Default: results/explore-TIME."`
	JUnit  string `name:"junit" predictor:"file" placeholder:"FILE" group:"Output:" help:"Write the findings as JUnit XML."`
	DryRun bool   `group:"Output:" help:"Print which faults the search would inject, and run nothing."`
	Quiet  bool   `short:"q" group:"Output:" help:"Print only errors, and the JSON if requested."`
	JSON   bool   `group:"Output:" help:"Print explore.json instead of the summary."`
}

// Help returns the details for nines explore --help.
func (*Command) Help() string {
	return "Runs random fault schedules on many fresh clusters on this machine. A finding is a broken guarantee, a healthy majority that " +
		"makes no progress, a cluster that does not recover, or a node that fails by itself. Each is shrunk to a small scenario file that " +
		"nines run executes as a regression test.\n\n" +
		"Ctrl-C reports the findings so far, and --resume continues.\n\n" +
		"With --slice, each slice runs other trials, and has the whole time of --for. The same command with the same --out continues a slice." +
		cmdline.Examples(
			"nines explore --systems broken-quorum --first",
			"nines explore --systems etcd --for 10m --exclude stall",
			"nines explore --maelstrom ./raft.py",
		) +
		cmdline.ExitCodes(cmdline.Codes{
			exit.Violation:   "At least one finding.",
			exit.Invalid:     "No finding, but most trials did not start or reached no verdict.",
			exit.Interrupted: cmdline.Interrupted,
		})
}

// Run implements the command.
func (c *Command) Run(ctx context.Context, t console.Terminal, outside assembly.Outside) error {
	o := thresholdreport.Options{Command: "nines explore", JUnit: c.JUnit, Out: c.Out, Quiet: c.Quiet, DryRun: c.DryRun}
	return thresholdreport.Run(ctx, t.Err, o, func(checks *thresholdreport.Checks) error {
		r, err := exit.InterruptibleValue(ctx, func() (Request, error) { return c.Request(redact.FromContext(ctx), outside) })
		if err != nil {
			return err
		}
		r.Checks = checks
		return Run(ctx, t, r)
	})
}

// Request reads the flags.
func (c *Command) Request(secrets *redact.Secrets, outside assembly.Outside) (r Request, err error) {
	r = Request{Resume: c.Resume, Out: c.Out, Jobs: c.Jobs, Quiet: c.Quiet, JSON: c.JSON, DryRun: c.DryRun, Outside: outside}
	if err := c.parseTimes(&r); err != nil {
		return r, exit.BadInput(err)
	}
	if c.Resume != "" {
		return r, c.checkResume()
	}
	if c.Systems == nil && c.Maelstrom == nil {
		return r, exit.BadInput(errors.New("name the system to search, with --systems or --maelstrom (see: nines explore --help)"))
	}
	run := run.Command{ComposeFlags: c.ComposeFlags, Systems: c.Systems, Maelstrom: c.Maelstrom, Nodes: c.Nodes, Seed: c.Seed, Secrets: secrets}
	if err := run.CheckMaelstrom(); err != nil {
		return r, exit.BadInput(err)
	}
	changes := run.Changes()
	if c.Threshold != nil {
		changes = append(changes, overrides.Change{Flag: "--threshold", Path: "thresholds", Value: overrides.YAMLList(c.Threshold)})
	}
	if c.SafetyOnly {
		changes = append(changes, overrides.Change{Flag: "--safety-only", Path: "regression.safety_only", Value: "on"})
	}
	for _, ch := range changes {
		r.Given = append(r.Given, ch.Path)
	}
	for _, set := range c.Set {
		path, _, _ := strings.Cut(set, "=")
		r.Given = append(r.Given, strings.TrimSpace(path))
	}
	if err := explore.CheckGiven(r.Given); err != nil {
		return r, exit.BadInput(err)
	}
	base := overrides.Source{File: "explore", Data: []byte("name: explore"), Outside: outside}
	own := explore.Placeholders(r.Given)
	if r.Scenario, err = base.Read(secrets, own, changes, c.Set); err != nil {
		// In-process systems are searched in virtual time, which some fields need, such as cpu.limit.
		own = append(own, scenario.Set{Path: "time", Value: string(scenario.Virtual)})
		if r.Scenario, _ = base.Read(secrets, own, changes, c.Set); r.Scenario == nil {
			return r, err
		}
	}
	systems := r.Scenario.Systems
	for _, y := range systems[max(0, len(systems)-len(c.Maelstrom)):] {
		r.Volatile = append(r.Volatile, y.Label)
	}
	if r.Budget = time.Minute; slices.ContainsFunc(assembly.List(r.Scenario), func(t assembly.Trial) bool { return assembly.HostFor(t).Boxed }) {
		r.Budget = 10 * time.Minute
	}
	r.Budget = cmp.Or(r.More, r.Budget) / time.Duration(len(systems))
	r.Only, r.Include, r.Exclude, r.Plain, r.Trials, r.First = c.Faults, c.Include, c.Exclude, c.Plain, c.Trials, c.First
	r.Slice = c.Slice
	r.Command = overrides.CommandLine(secrets, []string{outside.Binary(), "explore"}, run.Changes(), c.Set)
	r.Command = append(r.Command, c.searchFlags()...)
	return r, nil
}

// searchFlags returns the given flags that define the search, other than those for the fields of its scenario.
func (c *Command) searchFlags() (words []string) {
	add := func(flag, value string) {
		if value != "" {
			words = append(words, flag, value)
		}
	}
	orEmpty := func(value *string) string { return *cmp.Or(value, new("")) }
	add("--for", orEmpty(c.For))
	add("--shrink", orEmpty(c.Shrink))
	add("--time-scale", orEmpty(c.TimeScale))
	if c.Trials > 0 {
		add("--trials", strconv.FormatUint(c.Trials, 10))
	}
	add("--faults", strings.Join(c.Faults, ","))
	add("--include", strings.Join(c.Include, ","))
	add("--exclude", strings.Join(c.Exclude, ","))
	for _, threshold := range c.Threshold {
		add("--threshold", threshold)
	}
	enable := func(flag string, on bool) {
		if on {
			words = append(words, flag)
		}
	}
	enable("--first", c.First)
	enable("--safety-only", c.SafetyOnly)
	enable("--plain", c.Plain)
	return words
}

func (c *Command) parseTimes(r *Request) (err error) {
	if c.For != nil {
		if r.More, err = quantity.Duration(*c.For); err != nil || r.More <= 0 {
			return fmt.Errorf("--for %q: want a positive duration, such as 90s or 10m", *c.For)
		}
	}
	if c.Shrink != nil {
		d, err := quantity.Duration(*c.Shrink)
		if r.Shrink = &d; err != nil || d < 0 {
			return fmt.Errorf("--shrink %q: want a duration such as 30m, or 0 for no shrinking", *c.Shrink)
		}
	}
	if c.TimeScale != nil {
		if r.TimeScale, err = quantity.Duration(*c.TimeScale); err != nil || r.TimeScale < 50*time.Millisecond || r.TimeScale > 10*time.Minute {
			return fmt.Errorf("--time-scale %q: want a duration from 50ms to 10m, such as the system's election timeout", *c.TimeScale)
		}
	}
	return nil
}

// checkResume rejects the flags that would change the search.
func (c *Command) checkResume() error {
	rest := *c
	rest.Resume, rest.For, rest.Jobs, rest.JUnit, rest.DryRun, rest.Quiet, rest.JSON = "", nil, 0, "", false, false, false
	if rest.Shrink = nil; !reflect.ValueOf(rest).IsZero() {
		return exit.BadInput(fmt.Errorf("--resume continues the search in %s unchanged: it takes only --for, --shrink, --jobs, --junit, --dry-run, --quiet and --json", c.Resume))
	}
	return nil
}
