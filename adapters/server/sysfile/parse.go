package sysfile

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	yaml "go.yaml.in/yaml/v4"

	"nines/internal/quantity"
	"nines/internal/table"
	"nines/internal/tree"
)

// Parse parses and validates the text of the system file at a path. It reads no other file and runs
// nothing. The error has one line for each mistake, with its position.
func Parse(file string, data []byte) (*File, error) {
	dir, err := filepath.Abs(filepath.Dir(file))
	if err != nil {
		return nil, err
	}
	return parseIn(dir, file, data)
}

// ParseBuiltin is like [Parse] for a file that is embedded in nines, and so has no directory.
func ParseBuiltin(name string, data []byte) (*File, error) { return parseIn("", name, data) }

func parseIn(dir, file string, data []byte) (*File, error) {
	root, err := tree.Parse(file, data)
	if err != nil {
		return nil, withQuotingHint(err, data)
	}
	if root == nil || isNull(root) {
		return nil, fmt.Errorf("%s:1:1: the file is empty: want a system file; nines init system writes one to start from", file)
	}
	const maxValues = 50_000
	f := &File{Path: file, Dir: dir, Text: data, StartTimeout: defaultStartTimeout, used: make(map[string]bool)}
	r := &reader{File: file, used: f.used, left: maxValues}
	if r.file(f, tree.Resolve(root)); r.Wrong() > 0 {
		return nil, inFileOrder(file, r.Err())
	}
	if err := f.Validate(nil, f.UsualSize()); err != nil {
		return nil, err
	}
	if err := f.checkOptions(); err != nil {
		return nil, err
	}
	return f, nil
}

// A joinedErrors is the result of [errors.Join].
type joinedErrors interface {
	Unwrap() []error
}

// inFileOrder puts the errors of a reader on one line each and sorts them by position, because fields are not read in file order.
func inFileOrder(file string, err error) error {
	lineOf := func(message string) int {
		number, _, _ := strings.Cut(strings.TrimPrefix(message, file+":"), ":")
		if n, err := strconv.Atoi(number); err == nil {
			return n
		}
		return math.MaxInt
	}
	var messages []string
	for _, one := range err.(joinedErrors).Unwrap() { // the reader joins its errors
		messages = append(messages, strings.ReplaceAll(one.Error(), "\n", " "))
	}
	slices.SortStableFunc(messages, func(a, b string) int { return cmp.Compare(lineOf(a), lineOf(b)) })
	return errors.New(strings.Join(messages, "\n"))
}

// withQuotingHint explains a YAML syntax error in a line that has a template.
func withQuotingHint(err error, data []byte) error {
	lines := strings.Split(string(data), "\n")
	if p, ok := errors.AsType[*table.Problem](err); ok && p.Line > 0 && p.Line <= len(lines) &&
		strings.HasPrefix(p.Text, "not YAML") && strings.Contains(lines[p.Line-1], "{{") {
		p.Text += "; a value needs quotes if it starts with {{, or has {{ inside [ ] or { }"
	}
	return err
}

// Limits on the time that a cluster may take to form. They stay below the five minutes after which a
// trial's watchdog reports a hang.
const (
	defaultStartTimeout = 2 * time.Minute
	maxStartTimeout     = 4 * time.Minute
)

var (
	// plainName is the name of a system or a process. It also appears in directory names and faults.
	plainName   = regexp.MustCompile(`^[A-Za-z0-9][A-Za-z0-9._-]{0,62}$`)
	settingName = regexp.MustCompile(`^[A-Za-z][A-Za-z0-9_-]{0,62}$`)
)

// file reads the top level.
func (r *reader) file(f *File, root *yaml.Node) {
	if !r.checkFormat(root) {
		return
	}
	given := r.fields(root, "system file",
		field{"format", func(*yaml.Node) {}},
		field{"name", r.name(&f.Name)},
		field{"description", func(n *yaml.Node) { f.Description = r.Text(n) }},
		field{"settings", func(n *yaml.Node) { r.readSettings(f, n) }}, // must precede all templates
		field{"version", r.command(&f.Version, nodeFields())},
		field{"install", func(n *yaml.Node) { f.Install = r.Text(n) }},
		field{"conflicts_with", r.name((*string)(&f.Namesake))},
		field{"user", func(n *yaml.Node) { f.Unprivileged = r.oneOf(n, "user", "root", "unprivileged") == "unprivileged" }},
		field{"env", r.templates(&f.Env, "env", nodeFields())},
		field{"files", func(n *yaml.Node) { f.Files = r.files(n, nodeFields(), nil) }},
		field{"client", func(n *yaml.Node) { r.client(&f.Client, n) }}, // must precede the shards and the checks
		field{"shards", func(n *yaml.Node) { r.shards(f, n) }},         // must precede the processes
		field{"routers", func(n *yaml.Node) { r.routers(f, n) }},
		field{"init", func(n *yaml.Node) {
			r.items(n, func(n *yaml.Node) { f.Init = append(f.Init, r.initCommand(n, nodeFields())) })
		}},
		field{"processes", func(n *yaml.Node) {
			r.items(n, func(n *yaml.Node) { f.Processes = append(f.Processes, r.process(f, n)) })
		}},
		field{"start", func(n *yaml.Node) { f.Sequential = r.oneOf(n, "start order", "parallel", "sequential") == "sequential" }},
		field{"start_timeout", r.duration(&f.StartTimeout, time.Second, maxStartTimeout)},
		field{"position", func(n *yaml.Node) { f.Log = r.position(f, n) }},
		field{"state_transfer", func(n *yaml.Node) { f.Phrases = r.transferPhrases(n) }},
		field{"leader", func(n *yaml.Node) { f.Leader = r.leader(f, n) }},
		field{"health", func(n *yaml.Node) { f.Health = r.health(f, n) }},
		field{"setup", func(n *yaml.Node) { r.items(n, func(n *yaml.Node) { f.Setup = append(f.Setup, r.setup(f, n)) }) }},
		field{"ready", func(n *yaml.Node) { f.Ready = r.ready(f, n) }},
		field{"switchover", func(n *yaml.Node) { f.Switchover = r.switchover(f, n) }},
		field{"caught_up", func(n *yaml.Node) { f.CaughtUp = r.caughtUp(f, n) }},
		field{"replace", func(n *yaml.Node) { f.Replace = r.replace(f, n) }},
		field{"guarantees", func(n *yaml.Node) { r.guarantees(f, n) }},
		field{"quorum", r.template(&f.Quorum, []string{"Settings"})},
		field{"probes", func(n *yaml.Node) { r.fields(n, "probes", field{"rate", r.probeRate(&f.ProbeRate)}) }},
	)
	if r.Wrong() > 0 { // do not also report a field as missing, since it may just be misspelled
		return
	}
	for _, required := range [][2]string{
		{"name", "name: mydb"},
		{"client", "client: {protocol: redis, port: 6379}"},
	} {
		if !slices.Contains(given, required[0]) {
			r.Failf(root, "%s is missing: want a line such as %s", required[0], required[1])
		}
	}
	r.checkShards(f, root)
	r.checkMaintenance(f)
	if f.IsMaelstrom() && len(f.Processes) != 1 {
		r.Failf(root, "processes: with the maelstrom protocol, want exactly one, which reads standard input")
	}
}

// checkFormat checks the format field before any other, because a later format may have other fields.
func (r *reader) checkFormat(root *yaml.Node) bool {
	for i := 0; root.Kind == yaml.MappingNode && i+1 < len(root.Content); i += 2 {
		if value := tree.Resolve(root.Content[i+1]); root.Content[i].Value == "format" {
			if value.Value != "1" {
				r.Failf(value, "format %q: this version of nines reads format 1", value.Value)
			}
			return value.Value == "1"
		}
	}
	r.Failf(root, "this is not a system file: want a mapping that starts with format: 1; nines init system writes one to start from")
	return false
}

func (r *reader) name(into *string) func(*yaml.Node) {
	return func(n *yaml.Node) {
		if *into = n.Value; !plainName.MatchString(n.Value) {
			r.Failf(n, "name %q: want at most 63 letters, digits, dots, hyphens and underscores", n.Value)
		}
	}
}

// probeRate rejects 0, because a system file must not turn off the measurement of downtime.
func (r *reader) probeRate(into *float64) func(*yaml.Node) {
	const least, most = 0.1, 10_000
	return func(n *yaml.Node) {
		var err error
		if *into, err = quantity.Rate(n.Value); err != nil || *into < least || *into > most {
			r.Failf(n, "probes: rate %q: want the probes per second for each node, from %v to %v", n.Value, least, most)
		}
	}
}

// reservedSettings are the fields of a scenario's system, and the settings that nines itself interprets.
const reservedSettings = "system label nodes guarantees args env config definition binary version upgrade-to " +
	"endpoints read-only route image tools selector leader-label ignore-budget privileged volume"

func (r *reader) readSettings(f *File, n *yaml.Node) {
	r.entries(n, "settings", func(key, value *yaml.Node) {
		switch name := key.Value; {
		case !settingName.MatchString(name):
			r.Failf(key, "setting %q: want a name of letters, digits, hyphens and underscores that starts with a letter", name)
		case slices.Contains(strings.Fields(reservedSettings), name):
			r.Failf(key, "setting %q: scenarios use this name for another purpose: choose another", name)
		case slices.Contains(r.settings, templateName(name)):
			r.Failf(key, "setting %q: another setting is also %s in templates", name, templateName(name))
		}
		comment := strings.ReplaceAll("\n"+cmp.Or(value.LineComment, key.LineComment, key.HeadComment), "\n#", " ")
		f.Settings = append(f.Settings, Setting{key.Value, r.scalar(value), strings.TrimSuffix(strings.Join(strings.Fields(comment), " "), ".")})
		r.settings = append(r.settings, templateName(key.Value))
	})
}

// files reads files whose templates may use the values in names. Each may take the place of one of the earlier files.
func (r *reader) files(n *yaml.Node, names []string, earlier []NodeFile) (files []NodeFile) {
	r.entries(n, "files", func(key, value *yaml.Node) {
		file := NodeFile{Path: r.localPath(key)}
		r.template(&file.Content, names)(value)
		if isShellScript(file.Path, file.Content.Text) && strings.Contains(file.Content.Text, "{{") {
			line := 1 + strings.Count(file.Content.Text[:strings.Index(file.Content.Text, "{{")], "\n")
			r.Fail(file.Content.line(line).errorf("%s is a shell script, and a template value must not become shell text: pass it as an argument, or in env", file.Path))
		}
		kept := slices.DeleteFunc(slices.Clone(earlier), func(other NodeFile) bool { return other.Path == file.Path })
		for _, other := range slices.Concat(kept, files) {
			if a, b := other.Path+"/", file.Path+"/"; strings.HasPrefix(a, b) || strings.HasPrefix(b, a) {
				r.Failf(key, "%s conflicts with the file %s", file.Path, other.Path)
				return
			}
		}
		files = append(files, file)
	})
	return files
}

// localPath reads a path that stays within the node's directory.
func (r *reader) localPath(n *yaml.Node) string {
	name := r.scalar(n)
	if strings.Contains(name, "{{") {
		r.Failf(n, "%q: a path cannot contain a template: want a path relative to the node's directory", name)
	} else if !filepath.IsLocal(name) || path.Clean(name) == "." || strings.HasSuffix(name, "/") {
		r.Failf(n, "%q is not a file in the node's directory: want a relative path without .., such as conf/server.conf", name)
	}
	return path.Clean(name)
}

// commandFields reads a process or an init command. more lists the fields that it has besides the common
// ones. A bare command line may replace the mapping.
func (r *reader) commandFields(p *Process, n *yaml.Node, of string, names []string, more ...field) {
	p.At = r.at(n)
	if n.Kind != yaml.MappingNode {
		r.command(&p.Command, names)(n)
		return
	}
	before := r.Wrong()
	given := r.fields(n, of, append([]field{
		{"command", r.command(&p.Command, names)},
		{"env", r.templates(&p.Env, "env", names)},
		{"nodes", r.nodes(&p.Nodes, allNodes, otherNodes)},
	}, more...)...)
	if r.Wrong() == before && !slices.Contains(given, "command") {
		r.Failf(n, "%s: command is missing", of)
	}
}

func (r *reader) initCommand(n *yaml.Node, names []string) (p Process) {
	r.commandFields(&p, n, "init", names)
	return p
}

func (r *reader) process(f *File, n *yaml.Node) (p Process) {
	r.commandFields(&p, n, "process", nodeFields(),
		field{"name", r.name(&p.Name)},
		field{"bootstrap", r.command(&p.Bootstrap, nodeFields())},
		field{"rejoin", r.command(&p.Rejoin, targetFields())},
		field{"wrapper", r.command(&p.Wrapper, nodeFields())},
		field{"ports", func(n *yaml.Node) {
			r.items(n, func(n *yaml.Node) { p.Ports = append(p.Ports, r.number(n, "port", 1, 65535)) })
		}},
		field{"options", func(n *yaml.Node) { p.Options = r.options(f, &p, n) }},
		field{"restart", func(n *yaml.Node) { p.Restart = r.oneOf(n, "restart policy", "no", "on-failure") == "on-failure" }},
		field{"data", func(n *yaml.Node) {
			r.items(n, func(n *yaml.Node) {
				p.Data = append(p.Data, r.localPath(n))
				if _, err := path.Match(n.Value, ""); err != nil {
					r.Failf(n, "%q: %w", n.Value, err)
				}
			})
		}},
	)
	if base := path.Base(p.Command.Program); p.Name == "" && plainName.MatchString(base) {
		p.Name = base
	}
	p.Name = cmp.Or(p.Name, f.Name)
	if p.Bootstrap.IsSet() && f.Shards == nil && !p.Nodes.include(0, "n1") {
		r.Fail(p.Bootstrap.At.errorf("bootstrap applies only to n1, which does not run this process"))
	}
	return p
}
