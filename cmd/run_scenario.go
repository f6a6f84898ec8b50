package cmd

import (
	"cmp"
	"context"
	"errors"
	"os"
	"slices"
	"strconv"
	"strings"

	"nines/adapters"
	"nines/bench/scenario"
	"nines/cmd/internal/contact"
	"nines/cmd/internal/credentials"
	"nines/cmd/internal/exit"
	"nines/cmd/internal/runner"
	"nines/internal/base/quantity"
	"nines/internal/run/assembly"
)

// changes returns the overrides from all flags except --set.
func (c *runCmd) changes() []change {
	all := append(changesOf(c.Systems, []option{
		{"--duration", "duration", c.Duration},
		{"--rate", "load.rate", c.Rate},
		{"--timeout", "load.abandon", c.Timeout},
		{"--deadline", "load.deadline", c.Deadline},
		{"--nodes", "nodes", c.Nodes},
		{"--time", "time", c.Time},
		{"--repeat", "repeat", c.Repeat},
		{"--seed", "seed", c.Seed},
	}), c.hostFlags.changes()...)
	all = append(all, c.maelstromChanges()...)
	loaded := c.Rate != nil || slices.ContainsFunc(c.Set, setsLoad)
	return append(append(all, c.endpointFlags.changes(c.scenario(), loaded)...), c.podFlags.changes(c.scenario(), loaded, c.Endpoints != "")...)
}

// scenario returns the name or path of the scenario.
func (c *runCmd) scenario() string {
	if c.Maelstrom != nil {
		return cmp.Or(c.Scenario, "maelstrom")
	}
	return cmp.Or(c.Scenario, "quickstart")
}

// effective returns the scenario with all overrides applied.
func (c *runCmd) effective() (*scenario.Scenario, error) {
	return c.effectiveFrom(openScenario(c.scenario()))
}

func (c *runCmd) effectiveFrom(from scenarioSource) (*scenario.Scenario, error) {
	sets := c.Set
	if c.discover != nil {
		sets = slices.Clone(sets)
		for _, found := range c.discover(from, c.allSets()) {
			sets = append(sets, found.Path+"="+found.Value)
		}
	}
	if c.Duration != nil {
		from.use.Duration, _ = quantity.Duration(*c.Duration) // reading the scenario reports an invalid value
	}
	s, err := from.read(c.secrets, nil, c.changes(), sets)
	if err != nil {
		return nil, c.hintAtEndpoints(err)
	}
	return s, c.checkUsed(s)
}

// allSets returns the valid overrides from all flags.
func (c *runCmd) allSets() []scenario.Set { return validSets(c.changes(), c.Set) }

// hintAtEndpoints adds the remedy if --selector alone has chosen the Kubernetes host for a system that
// cannot run there.
func (c *runCmd) hintAtEndpoints(err error) error {
	var problems exit.Messages
	wrongHost := func(p string) bool { return strings.Contains(p, "host "+assembly.Kubernetes+" does not run ") }
	if c.Selector == "" || c.Endpoints != "" || !errors.As(err, &problems) || !slices.ContainsFunc(problems, wrongHost) {
		return err
	}
	return append(problems, "--selector: for this system it chooses only the targets of the faults: add --endpoints with the address of the pods' Service")
}

// command returns the command line that repeats the run in a new results directory.
func (c *runCmd) command() []string {
	words := commandLine(c.secrets, append([]string{"nines", "run", c.scenario()}, c.More...), c.changes(), c.Set)
	return append(words, c.Jobs.Flag()...)
}

// wholeCluster returns the overrides that extend the endpoints of a scenario to all nodes of their cluster, if it has
// more. It ignores errors, which reading the scenario or starting the trial explains. sets are the other overrides.
func wholeCluster(ctx context.Context, from scenarioSource, sets []scenario.Set) []scenario.Set {
	if from.err != nil {
		return nil
	}
	// The faults may name nodes that are not known yet.
	sets = append(slices.Clone(sets), scenario.Set{Path: "faults"}, scenario.Set{Path: "thresholds"})
	s, err := scenario.Parse(from.file, from.data, assembly.Catalog(), sets...)
	if err != nil || len(s.Systems) != 1 || len(s.Matrix) > 0 || s.Systems[0].Settings["endpoints"] == "" {
		return nil
	}
	sys, err := assembly.SystemOf(s.Systems[0])
	if err != nil {
		return nil
	}
	get, err := credentials.Lookup(os.Getenv(credentials.FileVar))
	if err != nil {
		return nil
	}
	given := sys.Effective(s.Systems[0].Settings)
	whole, err := contact.OpenWhole(ctx, &sys, adapters.Existing{Settings: given, Getenv: get, Timeout: s.Load.Abandon})
	if err != nil {
		return nil
	}
	defer whole.Server.Close()
	all := whole.Access.Settings["endpoints"]
	if all == given["endpoints"] {
		return nil
	}
	return []scenario.Set{{Path: "systems[0].endpoints", Value: all}, {Path: "nodes", Value: strconv.Itoa(len(whole.Site.Places()))}}
}

// plan returns the run of the command's only scenario.
func (c *runCmd) plan() (runner.Plan, error) {
	s, err := c.effective()
	return runner.Plan{Scenario: s, Command: c.command()}, err
}
