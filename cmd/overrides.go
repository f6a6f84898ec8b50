package cmd

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"nines/bench/scenario"
	"nines/cmd/internal/credentials"
	"nines/cmd/internal/exit"
	"nines/cmd/internal/thresholdreport"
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
