// Package scorecard implements nines scorecard, which plans and runs the steps that compare systems.
//
// With an election timeout below the default, the probe rate of the faults rises to ten probes per timeout, up to 200
// per second. The steps write no files of charts. If a system or a setting rules out more-faults or a step at a
// fixed rate, the command says so and skips that step. Likewise, it leaves the systems with replicated shards out of
// the default ones if the cluster cannot be divided into those shards.
package scorecard

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"nines/analysis/scorecard"
	"nines/bench/run/assembly"
	"nines/cmd/internal/cmdline"
	"nines/cmd/internal/console"
	"nines/cmd/internal/exit"
	"nines/cmd/internal/overrides"
	"nines/cmd/internal/runner"
	"nines/cmd/internal/saturate"
	"nines/internal/humanize"
	"nines/internal/redact"
)

// Command is nines scorecard, with its flags.
type Command struct {
	Systems   []string `predictor:"system" placeholder:"NAME" group:"Scenario:" help:"Systems to measure: built-in protocols, real servers or system files. Default: the consensus and commit protocols in this binary."`
	Quick     bool     `group:"Scenario:" help:"Inject each fault less often, measure no throughput, and do not search for bugs. A system in real time gets only the faults."`
	MaxRate   *float64 `placeholder:"OPS" group:"Scenario:" help:"Highest rate to try, in operations per second. Default: 200000, or 2000000 for in-process systems."`
	TimeLimit *string  `placeholder:"TIME" group:"Scenario:" help:"How long the saturation search of each system may take, with its rounds. Default: 2m, or for in-process systems 80s, and less if there are over eight."`
	Seed      *string  `placeholder:"N" group:"Scenario:" help:"Random seed for the load and the faults."`
	Set       []string `sep:"none" placeholder:"PATH=VALUE" group:"Scenario:" help:"Override a scenario field in the steps that it applies to, such as nodes=5. May be repeated."`
	DryRun    bool     `group:"Safety:" help:"Print the steps, the faults and everything that would be started. Change nothing."`
	Out       string   `predictor:"directory" placeholder:"DIR" group:"Output:" help:"Results directory, which must be new or empty. Default: results/scorecard-TIME."`
	Quiet     bool     `short:"q" group:"Output:" help:"Print only errors, and the JSON if requested."`
	JSON      bool     `xor:"tables" group:"Output:" help:"Print the scorecard as JSON instead of the summary."`
	Tables    bool     `xor:"tables" group:"Output:" help:"Print all tables and conditions instead of the summary. They are also in scorecard.html."`
	cmdline.SliceFlag

	Secrets *redact.Secrets  `kong:"-"`
	Outside assembly.Outside `kong:"-"`
	omitted []string         // messages about what the plans leave out
}

// Help returns the details for nines scorecard --help.
func (*Command) Help() string {
	return "The scorecard says which system to choose for each goal. It has each system's downtime under many faults and per year, its " +
		"verdict after a search for bugs, its latency and cost, its results under contention, and its throughput by cluster size. The built-in protocols take up to 30 " +
		"minutes on an idle machine, or about one with --quick, which needs no idle machine. The faults of a real server run in real time, which takes much longer.\n\n" +
		"Systems of the same kind are compared in interleaved rounds, which give each one's ratio to the first and its CPU time " +
		"per operation. Systems that cannot be told apart tie.\n\n" +
		"The steps are ordinary results of nines run, nines saturate and nines explore, in a directory for each system. Ctrl-C reports the " +
		"completed steps, and nines report rebuilds the scorecard from them. See docs/guides/scorecard.md.\n\n" +
		"With --slice, each slice runs some of the steps, and only nines merge reports values. The same command with the same --out continues a slice." +
		cmdline.Examples(
			"nines scorecard --quick",
			"nines scorecard",
			"nines scorecard --systems etcdraft,paxos,etcd",
			"nines scorecard --set nodes=5 --dry-run",
		) +
		cmdline.ExitCodes(cmdline.Codes{
			exit.OK:          "The scorecard is complete. 3PC's violation in a partition is expected, and does not count.",
			exit.Violation:   "Any other consistency violation, including one that the search found.",
			exit.Invalid:     "A value is missing or invalid, or a verdict is inconclusive.",
			exit.Interrupted: cmdline.Interrupted,
		})
}

// Run implements the command.
func (c *Command) Run(ctx context.Context, t console.Terminal) error {
	plans, err := exit.InterruptibleValue(ctx, c.Plans)
	if err != nil {
		return err
	}
	unchanged := c.Systems == nil && c.Set == nil // the user then has nothing to correct
	show := console.NewDisplay(t.Err, c.Quiet || unchanged)
	for _, line := range c.omitted {
		show.Line("%s", line)
	}
	show.Close()
	o := runner.Options{Out: c.Out, DryRun: c.DryRun, Output: console.Mode{Quiet: c.Quiet, JSON: c.JSON, Tables: c.Tables}}
	changes := overrides.ChangesOf(c.Systems, []overrides.Option{{Name: "--seed", Path: "seed", Value: c.Seed}})
	command := overrides.CommandLine(c.Secrets, []string{c.Outside.Binary(), "scorecard"}, changes, c.Set)
	if c.Quick {
		command = append(command, "--quick")
	}
	command = append(command, saturate.LimitFlags(c.TimeLimit, c.MaxRate)...)
	return runPlans(ctx, t, o, plans, &scorecard.Card{Command: command, Slice: c.Slice})
}

// Plans reads the scenarios of all steps, so that a mistake shows before the first trial.
func (c *Command) Plans() ([]systemPlan, error) {
	if c.Quick && (c.MaxRate != nil || c.TimeLimit != nil) {
		return nil, exit.BadInput(errors.New("--quick measures no throughput, so --max-rate and --time-limit have no effect: remove them or --quick"))
	}
	if c.Systems != nil {
		return c.plansOf(c.Systems, c.Set)
	}
	return c.defaultPlans()
}

// defaultPlans measures all protocols of this binary.
func (c *Command) defaultPlans() ([]systemPlan, error) {
	all := []string{"etcdraft", "hashiraft", "raft", "paxos", "omnipaxos", "paxos-classic", "2pc", "3pc", "paxoscommit", "2pc-raft", "2pc-raft",
		"epaxos", "calvin", "percolator"}
	linked := c.Outside.WithProtocols() // a build tag can omit a library
	all = slices.DeleteFunc(all, func(name string) bool { return !slices.Contains(linked.Names(), name) })
	all = append(all, c.Outside.Names()...)
	second := fmt.Sprintf("systems[%d]", slices.Index(all, "2pc-raft")+1)
	plans, err := c.plansOf(all, append([]string{second + ".parallel=true", second + ".label=2pc-raft-par"}, c.Set...))
	if err == nil {
		return plans, nil
	}
	// Replicated shards do not fit every cluster, such as one of five nodes.
	var skipped []string
	for _, s := range linked {
		if builtIn := s.Declaration == nil; builtIn && s.Resizable && slices.Contains(all, s.Name) {
			skipped = append(skipped, s.Name)
		}
	}
	c.omitted = nil
	c.omit(humanize.All(skipped), err)
	return c.plansOf(slices.DeleteFunc(all, func(name string) bool { return slices.Contains(skipped, name) }), c.Set)
}

// omit notes that a part of the scorecard cannot run.
func (c *Command) omit(what string, why error) {
	first, _, _ := strings.Cut(why.Error(), "\n")
	c.omitted = append(c.omitted, fmt.Sprintf("Skipping %s: %s", what, first))
}

func (c *Command) plansOf(systems, sets []string) (plans []systemPlan, err error) {
	// Reading all systems as one scenario finds unknown names, duplicate labels and indexes out of range.
	cluster := slices.DeleteFunc(slices.Clone(sets), func(set string) bool { return !setsField(set, "systems", "nodes", "host", "hosts") })
	all, err := overrides.Open("saturate", c.Outside).Read(c.Secrets, nil, []overrides.Change{overrides.ChangeSystems(systems)}, cluster)
	if err != nil {
		return nil, err
	}
	if assembly.HostOf(all.Host, "").Shared || assembly.KubernetesUseOf(assembly.List(all)...) != assembly.NoKubernetes {
		return nil, exit.BadInput(errors.New("a scorecard overloads and crashes its systems, so it uses neither existing clusters nor Kubernetes: use nines run"))
	}
	for _, set := range sets {
		if path, _, _ := strings.Cut(set, "="); path == "systems" || setsField(set, "matrix", "thresholds") {
			return nil, exit.BadInput(fmt.Errorf("--set %s: a scorecard has one row for each of --systems, and no matrix or thresholds: remove it", path))
		}
	}
	for i, name := range systems {
		p, err := c.plan(name, all.Systems[i], ownSets(sets, i), len(systems))
		if err != nil {
			return nil, err
		}
		plans = append(plans, p)
	}
	return plans, nil
}
