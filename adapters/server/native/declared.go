package native

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"nines/adapters/host"
	"nines/results"
)

// Rules are what a system file declares about the options of one process. Names are patterns in which *
// matches any text. Those of options ignore case, and treat hyphens as underscores. In Controlled and Allowed,
// name=value stands for an option only if it has that value.
type Rules struct {
	Syntax        string   // one of [Syntaxes], or "" if the process takes no config
	Controlled    []string // options of config and args that are removed
	ControlledEnv []string // variables that are removed
	Allowed       []string // options and variables that are never removed
	// Settings maps the name of a setting to the options that set it.
	Settings map[string][]string
	Weaken   []Weakening
}

// The syntaxes of a process's config.
const (
	Directives = "directives" // name value
	INI        = "ini"        // name = value, with optional [sections]
	YAML       = "yaml"
	MySQL      = "mysql"    // an option file of MySQL or MariaDB
	RabbitMQ   = "rabbitmq" // rabbitmq.conf, with the arguments of the Erlang runtime
)

// Syntaxes returns the values of [Rules.Syntax].
func Syntaxes() []string { return []string{Directives, INI, YAML, MySQL, RabbitMQ} }

// A Weakening lowers guarantees if an option is given.
type Weakening struct {
	Option string
	Is     []string // if not empty, the value must match one of these
	Unless []string // the value must match none of these
	To     results.Declared
}

// Applies reports whether the condition holds for [Result.Options].
func (w *Weakening) Applies(options map[string]string) bool {
	for name, value := range options {
		matches := func(pattern string) bool { return glob(plainValue(pattern), plainValue(value)) }
		if glob(fold(w.Option), name) && (w.Is == nil || slices.ContainsFunc(w.Is, matches)) && !slices.ContainsFunc(w.Unless, matches) {
			return true
		}
	}
	return false
}

// plainValue gives booleans one spelling. An option without a value is true.
func plainValue(value string) string {
	switch value = strings.ToLower(value); value {
	case "", "on", "true", "yes":
		return "1"
	case "off", "false", "no":
		return "0"
	}
	return value
}

// fold returns the spelling in which the names of options are compared. A short flag keeps its case.
func fold(name string) string {
	if len(name) == 1 {
		return name
	}
	return strings.ToLower(strings.ReplaceAll(name, "-", "_"))
}

// Declared returns the format of a system file. The overrides of a process without rules are passed on
// unchanged. check may reject the overrides.
func Declared(processes []string, rules map[string]*Rules, check func(map[string]string, map[string]host.Override) error) *Format {
	return &Format{Processes: processes, resolve: func(r *Result, given map[string]string) error {
		if err := check(given, r.Overrides); err != nil {
			return err
		}
		for _, process := range processes {
			o, ok := r.Overrides[process]
			if !ok || rules[process] == nil {
				continue
			}
			f := newFilter(rules[process], r)
			f.controlled += rules[process].dependents(o)
			o, err := f.apply(o)
			if err != nil {
				return err
			}
			r.Overrides[process] = o
			r.record(f.kept...)
			for setting, names := range f.rules.Settings {
				if value, ok := f.value(names...); ok {
					r.Settings[setting] = value
				}
			}
		}
		return nil
	}}
}

// Value returns the value of an option in a resolved override, or "".
func (rules *Rules) Value(resolved host.Override, name string) string {
	f := newFilter(rules, new(Result))
	_, _ = f.apply(resolved) // it was accepted when it was resolved
	value, _ := f.value(name)
	return value
}

// tlsOption captures the section of an option for TLS, and the product's word for TLS.
var tlsOption = regexp.MustCompile(`^(|.*?[._])(tls|ssl)`)

// dependents returns the options that cannot work once others are removed for their values: a server refuses to
// start with TLS but without its certificate.
func (rules *Rules) dependents(o host.Override) (all patterns) {
	f := newFilter(rules, new(Result))
	_, _ = f.apply(o) // the caller applies the rules again, and reports the error
	for _, name := range f.result.Ignored {
		_, isVariable := o.Env[name]
		if m := tlsOption.FindStringSubmatch(fold(name)); m != nil && !isVariable && !f.controlled.match(fold(name)) {
			all += patterns(fmt.Sprintf(" %[1]s%[2]s* %[1]s*_%[2]s", m[1], m[2]))
		}
	}
	return all
}

// A filter applies rules to the overrides of one process.
type filter struct {
	rules      *Rules
	result     *Result
	controlled patterns // folded, with the exceptions
	kept       []option // with folded names, lowest precedence first
}

func newFilter(rules *Rules, r *Result) *filter {
	var all []string
	for _, name := range rules.Controlled {
		all = append(all, fold(name))
	}
	for _, name := range rules.Allowed {
		all = append(all, "!"+fold(name))
	}
	return &filter{rules: rules, result: r, controlled: patterns(strings.Join(all, " "))}
}

// value returns the last value that was given to any of the options.
func (f *filter) value(names ...string) (value string, ok bool) {
	for _, o := range slices.Backward(f.kept) {
		if slices.ContainsFunc(names, func(name string) bool { return fold(name) == o.name }) {
			return unquote(o.value), true
		}
	}
	return "", false
}

// controls reports whether the rules remove an option, given its folded name.
func (f *filter) controls(name, value string) bool {
	matches := func(pattern string) bool {
		wantName, wantValue, hasValue := strings.Cut(pattern, "=")
		return hasValue && glob(fold(wantName), name) && glob(plainValue(wantValue), plainValue(unquote(value)))
	}
	if f.controlled.exempt(name) || slices.ContainsFunc(f.rules.Allowed, matches) {
		return false
	}
	return slices.ContainsFunc(f.rules.Controlled, matches) || f.controlled.controls(name, value)
}

// keep reports whether an option stays, and records it as kept or as ignored.
func (f *filter) keep(name, value string) bool {
	if f.controls(fold(name), value) {
		f.remove(name)
		return false
	}
	f.kept = append(f.kept, option{name: fold(name), value: value})
	return true
}

func (f *filter) remove(name string) { f.result.Ignored = append(f.result.Ignored, name) }

// apply returns what remains of an override. It reads the sources in the order of their precedence.
func (f *filter) apply(o host.Override) (out host.Override, err error) {
	switch f.rules.Syntax {
	case MySQL:
		out.Env = f.env(o.Env)
		out.Config, err = f.mysql(o)
		return out, err
	case YAML:
		out.Config, err = f.yaml(o.Config)
	case Directives:
		out.Config, err = f.lines(o.Config, " ")
	default:
		out.Config, err = f.lines(o.Config, " = ")
	}
	if err != nil {
		return out, err
	}
	if f.rules.Syntax == RabbitMQ {
		out.Env = f.env(keepFlagsInEnv(o.Env, erlangFlagVariables, f.erlangFlags))
		out.Args = f.erlangFlags(o.Args)
		return out, nil
	}
	out.Env = f.env(o.Env)
	out.Args, err = f.flags(o.Args)
	return out, err
}

func (f *filter) env(env map[string]string) map[string]string {
	var controlled strings.Builder
	controlled.WriteString(strings.Join(f.rules.ControlledEnv, " "))
	for _, name := range f.rules.Allowed {
		controlled.WriteString(" !" + name)
	}
	kept := f.result.keepEnv(patterns(controlled.String()), env)
	for _, name := range slices.Sorted(maps.Keys(kept)) {
		f.kept = append(f.kept, option{name: fold(name), value: kept[name]})
	}
	return kept
}

// flags filters a command line. A flag such as "--set name=value" is also the option set.name.
func (f *filter) flags(args []string) ([]string, error) {
	all, err := flags(args)
	all = slices.DeleteFunc(all, func(o option) bool {
		if short := o.name[:1]; !strings.HasPrefix(o.words[0], "--") && f.controlled.match(short) && !f.controlled.exempt(fold(o.name)) {
			f.remove(short) // the value may follow without a space
			return true
		}
		if !f.keep(o.name, o.value) {
			return true
		}
		name, value, isPair := strings.Cut(o.value, "=")
		return isPair && optionName.MatchString(name) && !f.keep(o.name+"."+name, value)
	})
	return commandLine(all), err
}

// lines filters a file with one option per line. separator stands between a name and its value.
func (f *filter) lines(text, separator string) (string, error) {
	var b strings.Builder
	if isMapping(text) {
		all, err := lines(text, "")
		for _, o := range all {
			if f.keep(o.name, o.value) {
				b.WriteString(o.name + separator + o.value + "\n")
			}
		}
		return b.String(), err
	}
	for line := range strings.Lines(joinContinued(text)) {
		switch line = strings.TrimSpace(line); {
		case line == "" || line[0] == '#' || line[0] == ';':
		case f.rules.Syntax == INI && sectionHeader.MatchString(line):
			b.WriteString(line + "\n")
		default:
			o, err := splitLine(withoutComment(line, true), "=: \t")
			if err != nil {
				return "", err
			}
			if f.keep(o.name, o.value) {
				b.WriteString(line + "\n")
			}
		}
	}
	return b.String(), nil
}

// yaml filters a YAML file, whose options have dotted paths as names. The result is JSON.
func (f *filter) yaml(text string) (string, error) {
	fields, err := yamlFields(text, false)
	if err != nil {
		return "", err
	}
	if f.prune("", fields); len(fields) == 0 {
		return "", nil
	}
	return JSON(fields)
}

func (f *filter) prune(prefix string, fields map[string]any) {
	for _, name := range slices.Sorted(maps.Keys(fields)) {
		switch value := fields[name].(type) {
		case nil:
		case map[string]any:
			if len(value) == 0 && f.keep(prefix+name, "") { // an empty section may turn a feature on
				continue
			}
			if f.prune(prefix+name+".", value); len(value) > 0 {
				continue
			}
		default:
			if f.keep(prefix+name, scalar(value, ",")) {
				continue
			}
		}
		delete(fields, name)
	}
}

// Describe returns the rules as sentences without a subject.
func (rules *Rules) Describe() (lines []string) {
	add := func(verb string, names []string) {
		if len(names) > 0 {
			lines = append(lines, verb+" "+strings.Join(names, ", "))
		}
	}
	lines = append(lines, "removes options whose value is an address or a path outside the node")
	add("removes the options", rules.Controlled)
	add("removes the variables", rules.ControlledEnv)
	add("keeps", rules.Allowed)
	for _, setting := range slices.Sorted(maps.Keys(rules.Settings)) {
		add("takes the setting "+setting+" from", rules.Settings[setting])
	}
	for _, w := range rules.Weaken {
		lines = append(lines, w.String())
	}
	return lines
}

// String returns the rule as a sentence without a subject.
func (w *Weakening) String() string {
	var levels []string
	for _, g := range [][2]string{
		{"reads", w.To.Reads}, {"durability", w.To.Durability}, {"isolation", w.To.Isolation}, {"convergence", w.To.Convergence},
	} {
		if g[1] != "" {
			levels = append(levels, g[0]+" to "+g[1])
		}
	}
	condition := "is given"
	if w.Is != nil {
		condition = "is " + strings.Join(w.Is, " or ")
	}
	if w.Unless != nil {
		condition += " and is not " + strings.Join(w.Unless, " or ")
	}
	return fmt.Sprintf("lowers %s if %s %s", strings.Join(levels, ", "), w.Option, condition)
}
