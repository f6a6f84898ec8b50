package cmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"nines/adapters"
	"nines/bench/scenario"
	"nines/cmd/internal/contact"
	"nines/cmd/internal/credentials"
	"nines/cmd/internal/exit"
	"nines/cmd/internal/thresholdreport"
	"nines/internal/base/quantity"
	"nines/internal/base/redact"
	"nines/internal/base/text"
	"nines/internal/run/assembly"
)

// A change is a scenario override that comes from a flag.
type change struct {
	flag string
	scenario.Set
	implied bool   // follows from another flag, and is left out of the recorded command line
	bare    bool   // the flag takes no argument
	typed   string // the argument as typed, if it differs from Value
}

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

// An option is a flag that overrides one scenario field. Its value is nil if the flag was not given.
type option struct {
	name, path string
	value      *string
}

// changesOf returns the overrides for --systems and for the options that were given.
func changesOf(systems []string, options []option) (all []change) {
	if systems != nil {
		all = append(all, changeSystems(systems))
	}
	for _, f := range options {
		if f.value != nil {
			all = append(all, change{flag: f.name, Set: scenario.Set{Path: f.path, Value: *f.value}})
		}
	}
	return all
}

// scenario returns the name or path of the scenario.
func (c *runCmd) scenario() string {
	if c.Maelstrom != nil {
		return cmp.Or(c.Scenario, "maelstrom")
	}
	return cmp.Or(c.Scenario, "quickstart")
}

func changeSystems(names []string) change {
	return change{flag: "--systems", Set: scenario.Set{Path: "systems", Value: yamlList(names)}, typed: strings.Join(names, ",")}
}

// yamlList formats names as a YAML list of quoted strings.
func yamlList(names []string) string {
	all := make([]string, len(names))
	for i, name := range names {
		all[i] = strconv.Quote(name)
	}
	return "[" + strings.Join(all, ", ") + "]"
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

// allSets returns the valid overrides from all flags.
func (c *runCmd) allSets() []scenario.Set { return validSets(c.changes(), c.Set) }

func validSets(named []change, texts []string) (sets []scenario.Set) {
	for _, ch := range named {
		sets = append(sets, ch.Set)
	}
	for _, text := range texts {
		if set, err := scenario.ParseSet(text); err == nil {
			sets = append(sets, set)
		}
	}
	return sets
}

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

// readScenario reads a scenario and applies, in this order, the command's own overrides (sets), the
// named flags, and the --set arguments (texts). It reports all errors at once. Secrets in the result are
// replaced by placeholders.
func readScenario(secrets *redact.Secrets, name string, sets []scenario.Set, named []change, texts []string) (*scenario.Scenario, error) {
	return openScenario(name).read(secrets, sets, named, texts)
}

// A scenarioSource is the result of [scenario.Open]. Unlike standard input, it can be read more than once.
type scenarioSource struct {
	file    string
	data    []byte
	builtin bool
	err     error
	use     scenario.Use
}

func openScenario(name string) scenarioSource {
	file, data, err := scenario.Open(name)
	return scenarioSource{file: file, data: data, builtin: err == nil && file == name+".yaml", err: err}
}

// isBuiltin reports whether name selects a built-in scenario. It consumes no input that can be read only once.
func isBuiltin(name string) bool {
	info, err := os.Stat(name)
	isStream := err == nil && !info.Mode().IsRegular() && !info.IsDir()
	return name != text.Stdin && !isStream && openScenario(name).builtin
}

// overriddenFlags returns a warning for each flag whose field is also given with --set, which takes precedence.
func overriddenFlags(named []change, texts []string) (warnings []string) {
	sets := validSets(nil, texts)
	for _, ch := range named {
		replaces := func(s scenario.Set) bool { return s.Path == ch.Path && s.Value != ch.Value }
		if !ch.implied && slices.ContainsFunc(sets, replaces) {
			warnings = append(warnings, fmt.Sprintf("%s has no effect, because --set %s takes precedence", ch.flag, ch.Path))
		}
	}
	return warnings
}

// read implements [readScenario].
func (from scenarioSource) read(secrets *redact.Secrets, sets []scenario.Set, named []change, texts []string) (*scenario.Scenario, error) {
	var problems exit.Messages
	sets = slices.Clone(sets)
	for _, ch := range named {
		sets = append(sets, ch.Set)
	}
	given := len(sets)
	for _, text := range texts {
		set, err := scenario.ParseSet(text)
		if err != nil {
			problems = append(problems, err.Error())
			continue
		}
		sets = append(sets, set)
	}
	if from.err != nil {
		return nil, append(problems, "nines: "+from.err.Error())
	}
	secrets.Learn(string(from.data)) // parse errors may quote the file
	s, err := from.use.Parse(from.file, from.data, thresholdreport.Catalog(), sets...)
	var errs scenario.Errors
	switch {
	case errors.As(err, &errs):
		for _, e := range errs {
			problems = append(problems, describeError(e, named, sets[given:]))
		}
	case err != nil:
		return nil, err
	}
	if problems != nil {
		return nil, problems
	}
	return credentials.HideInScenario(secrets, s, assembly.Catalog())
}

// systemIndexPrefix matches the start of an error about one element of systems.
var systemIndexPrefix = regexp.MustCompile(`^systems\[\d+\]: `)

// describeError attributes an error to the flag that set the field, such as --duration, unless a --set
// overrode that field.
func describeError(e *scenario.Error, named []change, sets []scenario.Set) string {
	for _, s := range sets {
		if s.Path == e.Set {
			return e.Error()
		}
	}
	for _, ch := range named {
		if ch.Path == e.Set {
			return ch.flag + ": " + systemIndexPrefix.ReplaceAllString(e.Text, "")
		}
	}
	return e.Error()
}

// command returns the command line that repeats the run in a new results directory.
func (c *runCmd) command() []string {
	words := commandLine(c.secrets, append([]string{"nines", "run", c.scenario()}, c.More...), c.changes(), c.Set)
	return append(words, c.Jobs.Flag()...)
}

// commandLine appends the overrides to words as flags, with placeholders for secrets.
func commandLine(secrets *redact.Secrets, words []string, named []change, sets []string) []string {
	for _, ch := range named {
		if ch.bare {
			words = append(words, ch.flag)
		} else if !ch.implied {
			words = append(words, ch.flag, cmp.Or(ch.typed, ch.Value))
		}
	}
	for _, set := range sets {
		words = append(words, "--set", secrets.Hide(set))
	}
	return words
}
