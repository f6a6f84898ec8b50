package sysfile

import (
	"cmp"
	"errors"
	"maps"
	"regexp"
	"slices"

	yaml "go.yaml.in/yaml/v4"

	"nines/adapters/host"
	"nines/adapters/server/native"
	"nines/internal/humanize"
	"nines/internal/suggest"
	"nines/results"
)

// options reads the options section of a process, whose env has been read.
func (r *reader) options(f *File, p *Process, n *yaml.Node) *native.Rules {
	rules := new(native.Rules)
	r.fields(n, "options",
		field{"syntax", func(n *yaml.Node) { rules.Syntax = r.oneOf(n, "syntax", native.Syntaxes()...) }},
		field{"controlled", r.optionsWithValues(&rules.Controlled)},
		field{"controlled_env", r.optionNames(&rules.ControlledEnv)},
		field{"allowed", r.optionsWithValues(&rules.Allowed)},
		field{"settings", func(n *yaml.Node) { rules.Settings = r.optionSettings(f, n) }},
		field{"weaken", func(n *yaml.Node) {
			r.items(n, func(n *yaml.Node) { rules.Weaken = append(rules.Weaken, r.weakening(n)) })
		}},
	)
	for _, env := range []map[string]Template{f.Env, p.Env} {
		rules.ControlledEnv = append(rules.ControlledEnv, slices.Sorted(maps.Keys(env))...)
	}
	return rules
}

var optionPattern = regexp.MustCompile(`^[\w*+][\w.*+$@/-]*$`)

func (r *reader) optionName(n *yaml.Node) string {
	before := r.Wrong()
	name := r.scalar(n)
	if r.Wrong() == before && !optionPattern.MatchString(name) {
		r.Failf(n, "%q: want one name without leading hyphens, in which * matches any text, such as listen_*", name)
	}
	return name
}

func (r *reader) optionNames(into *[]string) func(*yaml.Node) {
	return func(n *yaml.Node) { r.items(n, func(n *yaml.Node) { *into = append(*into, r.optionName(n)) }) }
}

var optionWithValue = regexp.MustCompile(`^[\w*][\w.*-]*=\S+$`)

// optionsWithValues is like optionNames, but also accepts name=value.
func (r *reader) optionsWithValues(into *[]string) func(*yaml.Node) {
	return func(n *yaml.Node) {
		r.items(n, func(n *yaml.Node) {
			if optionWithValue.MatchString(n.Value) {
				*into = append(*into, n.Value)
			} else {
				*into = append(*into, r.optionName(n))
			}
		})
	}
}

func (r *reader) optionSettings(f *File, n *yaml.Node) map[string][]string {
	var known []string
	for _, s := range f.Settings {
		known = append(known, s.Name)
	}
	settings := make(map[string][]string)
	r.entries(n, "settings", func(key, value *yaml.Node) {
		if known == nil {
			r.Failf(key, "unknown setting %q: declare it, with its default, under the file's settings", key.Value)
		} else if !slices.Contains(known, key.Value) {
			r.Failf(key, "%w", suggest.Unknown("setting", key.Value, known))
		}
		var names []string
		r.optionNames(&names)(value)
		settings[key.Value] = names
	})
	return settings
}

func (r *reader) weakening(n *yaml.Node) (w native.Weakening) {
	values := func(into *[]string) func(*yaml.Node) {
		return func(n *yaml.Node) { r.items(n, func(n *yaml.Node) { *into = append(*into, r.scalar(n)) }) }
	}
	level := func(name string, into *string, levels ...string) field {
		levels = append(levels, "none")
		return field{name, func(n *yaml.Node) {
			if *into = n.Value; !slices.Contains(levels, n.Value) {
				r.Failf(n, "weaken: %s cannot be lowered to %q: want %s", name, n.Value, humanize.Either(levels))
			}
		}}
	}
	before := r.Wrong()
	r.fields(n, "weaken",
		field{"option", func(n *yaml.Node) { w.Option = r.optionName(n) }},
		field{"is", values(&w.Is)},
		field{"unless", values(&w.Unless)},
		level("reads", &w.To.Reads),
		level("durability", &w.To.Durability, "power-loss", "crash", "no-restart"),
		level("isolation", &w.To.Isolation),
		level("convergence", &w.To.Convergence),
	)
	if r.Wrong() == before && (w.Option == "" || w.To == results.Declared{}) {
		r.Failf(n, "weaken: want an option and the guarantee that it lowers, such as {option: fsync, is: off, durability: crash}")
	}
	return w
}

// checkOptions checks that the options sections fit the templates.
func (f *File) checkOptions() error {
	var errs []error
	for _, p := range f.Processes {
		switch {
		case p.Options == nil:
		case p.Options != f.Rules()[p.Name]:
			errs = append(errs, p.At.errorf("options: an earlier process named %s has them, and they apply to both: remove one", p.Name))
		case p.Options.Syntax == "" && f.UsesConfig(nil, p.Name):
			errs = append(errs, p.At.errorf("options: syntax is missing, and nines needs it to read the config of %s: add a line such as syntax: ini", p.Name))
		case p.Options.Syntax == native.MySQL && !f.UsesConfig(nil, p.Name):
			errs = append(errs, p.At.errorf("options: with the syntax mysql, args become lines of the config: add {{.Config %q}} to the option file", p.Name))
		}
	}
	if f.Uses("Option") && len(f.Rules()) == 0 {
		errs = append(errs, Position{f.Path, 1, 1}.errorf("a template uses .Option, but no process has options: add them, with the syntax of the config"))
	}
	return errors.Join(errs...)
}

// Rules returns the options sections by the name of their process.
func (f *File) Rules() map[string]*native.Rules {
	rules := make(map[string]*native.Rules)
	for _, p := range f.Processes {
		if p.Options != nil && rules[p.Name] == nil {
			rules[p.Name] = p.Options
		}
	}
	return rules
}

// optionValue returns the value of an option for the first process that was given one, or "".
func (f *File) optionValue(w *host.World, name string) (value string) {
	for _, p := range f.Processes {
		if p.Options != nil {
			value = cmp.Or(value, p.Options.Value(w.Override(p.Name), name))
		}
	}
	return value
}

// Weaken returns the guarantees that remain with the given options. It never strengthens one.
func (f *File) Weaken(g results.Guarantees, options map[string]string) results.Guarantees {
	for _, p := range f.Processes {
		if p.Options == nil {
			continue
		}
		for _, w := range p.Options.Weaken {
			if w.Applies(options) {
				g = lower(g, w.To)
			}
		}
	}
	return g
}

func lower(g results.Guarantees, to results.Declared) results.Guarantees {
	if results.DurabilityLevel(to.Durability).Covers(g.Survives) {
		to.Durability = ""
	}
	declared := g.Declared
	declared.Reads = cmp.Or(to.Reads, declared.Reads)
	declared.Durability = cmp.Or(to.Durability, declared.Durability)
	declared.Isolation = cmp.Or(to.Isolation, declared.Isolation)
	declared.Convergence = cmp.Or(to.Convergence, declared.Convergence)
	g = g.With(to)
	if !g.LinearizableWrites && declared.Writes != "" { // it ends with the guarantee of reads
		declared.Writes = "none"
	}
	g.Declared = declared
	return g
}
