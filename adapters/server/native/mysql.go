package native

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"nines/adapters/host"
)

var (
	// serverGroup matches the groups of an option file that the server reads. The others configure
	// clients, backups and the scripts of state transfers.
	serverGroup = regexp.MustCompile(`^((mysqld|mariadbd?)(-[\d.]+)?|server|client-server|galera)$`)
	// mysqlModifier matches what may precede the name of an option: the name of a key cache, or a word
	// that changes how the value is read.
	mysqlModifier = regexp.MustCompile(`^(\w*\.|(loose|skip|disable|enable|maximum|autoset)_)`)
)

// providerOptions holds the options of Galera itself, as name=value pairs between semicolons.
const providerOptions = "wsrep_provider_options"

// mysql filters an option file. The arguments become its last lines, because on the command line they
// would override the lines that a system file puts after them.
func (f *filter) mysql(o host.Override) (string, error) {
	args, err := mysqlArgs(o.Args)
	if err != nil {
		return "", err
	}
	text := o.Config
	if isMapping(text) {
		all, err := lines(text, "")
		if err != nil {
			return "", err
		}
		text = mysqlLines(all)
	}
	if args != nil {
		text += "\n[mysqld]\n" + mysqlLines(args)
	}
	var b strings.Builder
	forServer := true
	for line := range strings.Lines(text) {
		switch line = withoutComment(strings.TrimSpace(line), false); {
		case line == "" || line[0] == ';':
		case line[0] == '!':
			f.remove(strings.Fields(line)[0])
		case line[0] == '[':
			group, _, _ := strings.Cut(line[1:], "]")
			group = strings.ToLower(strings.TrimSpace(group))
			if forServer = serverGroup.MatchString(group); forServer {
				b.WriteString("[" + group + "]\n")
			} else {
				f.remove("[" + group + "]")
			}
		case forServer:
			kept, err := f.mysqlLine(line)
			if err != nil {
				return "", err
			}
			b.WriteString(kept)
		}
	}
	return b.String(), nil
}

// mysqlArgs reads a command line, and gives its short flags their long names.
func mysqlArgs(args []string) ([]option, error) {
	long := map[string]string{
		"a": "ansi", "b": "basedir", "C": "character_set_server", "h": "datadir", "L": "lc_messages_dir", "P": "port",
		"r": "chroot", "s": "symbolic_links", "t": "tmpdir", "u": "user", "W": "log_warnings",
	}
	all, err := flags(args)
	for i, o := range all {
		if strings.HasPrefix(o.words[0], "--") {
			continue
		}
		if all[i].name = long[o.name[:1]]; all[i].name == "" {
			return nil, fmt.Errorf("args: %s: want long options, such as [--max-connections=500]", o.words[0])
		}
		all[i].value = o.name[1:] + o.value
	}
	return all, err
}

// mysqlLines formats options as lines of an option file.
func mysqlLines(all []option) string {
	escape := strings.NewReplacer(`\`, `\\`, `"`, `\"`, "\n", `\n`)
	var b strings.Builder
	for _, o := range all {
		b.WriteString(o.name)
		if o.value != "" || o.words != nil && strings.HasSuffix(o.words[0], "=") {
			b.WriteString(`="` + escape.Replace(o.value) + `"`)
		}
		b.WriteString("\n")
	}
	return b.String()
}

// mysqlLine returns what remains of a line with an option.
func (f *filter) mysqlLine(line string) (string, error) {
	written, value, _ := strings.Cut(line, "=")
	written = strings.ToLower(fold(strings.TrimSpace(written)))
	if !optionName.MatchString(written) {
		return "", errNotAnOption(line)
	}
	value = unquote(strings.TrimSpace(value))
	name, modifiers := withoutModifiers(written)
	if len(name) > len("wsrep_provider") && strings.HasPrefix(providerOptions, name) {
		value = f.providerOptions(value)
		f.kept = append(f.kept, option{name: providerOptions, value: value})
		return providerOptions + `="` + value + "\"\n", nil
	}
	if !f.controlled.match(name) && !f.controlled.exempt(name) {
		if rest := f.harmlessPart(name, value); rest != value {
			if rest == "" {
				return "", nil
			}
			value = rest
			line = strings.TrimSpace(mysqlLines([]option{{name: written, value: value}}))
		}
	}
	if f.controls(name, value) || f.abbreviatesControlled(name) {
		f.remove(written)
		return "", nil
	}
	if strings.Contains(modifiers, "skip_") || strings.Contains(modifiers, "disable_") {
		value = map[bool]string{true: "1", false: "0"}[value == "0"]
	}
	if !strings.Contains(modifiers, "maximum_") { // a maximum leaves the value as it is
		f.kept = append(f.kept, option{name: f.expand(name), value: value})
	}
	return line + "\n", nil
}

// harmlessPart returns what remains of a value that does several things, and lists the rest as removed.
func (f *filter) harmlessPart(name, value string) string {
	switch {
	case name == "log_bin" && pointsOutside(name, value): // it also turns the binary log on
		f.remove("the path of log_bin")
		return "binlog"
	case strings.HasPrefix(name, "plugin_l"): // plugin_load and plugin_load_add, which may be abbreviated
		return strings.Join(slices.DeleteFunc(strings.Split(value, ";"), f.removesPlugin), ";")
	}
	return value
}

// removesPlugin reports whether the settings of a plugin are controlled, and if so lists the plugin as removed. It is
// given as FILE or NAME=FILE.
func (f *filter) removesPlugin(plugin string) bool {
	for _, name := range strings.FieldsFunc(plugin, func(c rune) bool { return strings.ContainsRune("=:, ", c) }) {
		if name = fold(strings.TrimSuffix(name, ".so")); f.controlled.match(name) {
			f.remove("the plugin " + name)
			return true
		}
	}
	return false
}

func withoutModifiers(written string) (name, modifiers string) {
	for name = written; mysqlModifier.MatchString(name); {
		name = name[len(mysqlModifier.FindString(name)):]
	}
	return name, strings.TrimSuffix(written, name)
}

// abbreviatesControlled reports whether MariaDB could take a name for a controlled option, since it
// accepts any unambiguous prefix. Patterns with a dot are for the provider's options.
func (f *filter) abbreviatesControlled(name string) bool {
	return !f.controlled.exempt(name) && slices.ContainsFunc(f.rules.Controlled, func(pattern string) bool {
		full, _ := withoutModifiers(fold(pattern))
		return !strings.ContainsAny(pattern, ".=") && strings.HasPrefix(full, name)
	})
}

// expand completes an abbreviation of an option that sets a setting or weakens a guarantee.
func (f *filter) expand(name string) string {
	var known []string
	for _, setting := range slices.Sorted(maps.Keys(f.rules.Settings)) {
		known = append(known, f.rules.Settings[setting]...)
	}
	for _, w := range f.rules.Weaken {
		known = append(known, w.Option)
	}
	if slices.ContainsFunc(known, func(full string) bool { return fold(full) == name }) {
		return name
	}
	for _, full := range known {
		if strings.HasPrefix(fold(full), name) && !strings.ContainsAny(full, ".*") {
			return fold(full)
		}
	}
	return name
}

// providerOptions returns the pairs that remain, each with a semicolon after it.
func (f *filter) providerOptions(text string) string {
	var b strings.Builder
	for pair := range strings.SplitSeq(text, ";") {
		name, value, _ := strings.Cut(pair, "=")
		name, value = strings.TrimSpace(name), strings.TrimSpace(value)
		switch {
		case name == "":
		case !optionName.MatchString(name) || strings.ContainsAny(value, `"'\#`): // it would end the string of the system file
			f.remove(name)
		case f.keep(name, value):
			b.WriteString(name + "=" + value + ";")
		}
	}
	return b.String()
}
