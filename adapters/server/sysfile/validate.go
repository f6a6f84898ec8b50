package sysfile

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"nines/adapters/server/wire"
	"nines/adapters/server/wire/sharded"
	"nines/bench"
	"nines/internal/suggest"
	"nines/results"
)

// UsualSize returns the number of nodes with which the file is validated when it is read: three, or as
// many as it names.
func (f *File) UsualSize() int { return cmp.Or(f.Size(), max(3, f.highestProcessNode())) }

func (f *File) highestProcessNode() (highest int) {
	for _, p := range f.Processes {
		highest = max(highest, highestNode(p.Nodes))
	}
	return highest
}

// highestNode returns the highest number among the names of nodes, or 0.
func highestNode(names []string) (highest int) {
	for _, name := range names {
		if n, err := strconv.Atoi(strings.TrimPrefix(name, "n")); err == nil {
			highest = max(highest, n)
		}
	}
	return highest
}

// nodeNamed returns the name of the node with this index.
func nodeNamed(index int) string { return "n" + strconv.Itoa(index+1) }

// Validate fills in every template for a made-up cluster of this size, and returns the mistakes that
// this reveals. Settings that are not given have their defaults.
func (f *File) Validate(settings map[string]string, nodes int) error {
	for name, value := range settings {
		if strings.ContainsRune(value, 0) {
			return fmt.Errorf("setting %s contains a NUL character", name)
		}
	}
	if err := f.checkSize(nodes); err != nil {
		return err
	}
	_, guarantees := f.Declared(settings)
	_, client := f.Supports(settings)
	_, quorum := f.DeclaredQuorum(settings)
	errs := []error{guarantees, quorum, client}
	for _, v := range f.sampleValues(settings, nodes) {
		if err := f.validateNode(v); err != nil {
			return errors.Join(append(errs, err)...) // the other nodes would repeat the errors
		}
	}
	return errors.Join(errs...)
}

// validateNode fills in the templates of one node.
func (f *File) validateNode(v Values) error {
	_, err := f.layout(v, nil)
	_, version := f.Version.render(v)
	errs := []error{err, version}
	v.Vars, v.Leader, v.Target = make(map[string]string), v.Node, v.Node
	for _, c := range f.checks() {
		if c.Field == "setup" && slices.Contains(c.Nodes, leaderNode) && f.Leader.usesVars() {
			if _, err := f.Leader.prepare(v); err != nil {
				errs = append(errs, c.At.errorf("setup: nodes: leader needs the leader check, which uses a value that no earlier step captures"))
			}
		}
		p, err := c.prepare(v)
		if errs = append(errs, err); err == nil && p.match != nil && c.Field == "setup" {
			for _, name := range p.match.SubexpNames() {
				v.Vars[name] = name
			}
		}
	}
	return errors.Join(append(errs, f.validateReplace(v))...)
}

// checks returns all checks but those of a replacement, the setup steps first.
func (f *File) checks() (all []*Check) {
	for i := range f.Setup {
		all = append(all, &f.Setup[i])
	}
	return slices.DeleteFunc(append(all, f.Health, f.Log, f.Leader, f.Ready, f.Switchover, f.CaughtUp), func(c *Check) bool { return c == nil })
}

// A guaranteeField is a field of the guarantees section, with the levels that it accepts besides "none".
type guaranteeField struct {
	name   string
	levels []string
}

func guaranteeLevels() []guaranteeField {
	return []guaranteeField{
		{"reads", []string{"linearizable", "committed"}},
		{"writes", []string{"linearizable"}},
		{"durability", []string{"corruption", "power-loss", "crash"}},
		{"isolation", []string{"strict-serializable", "serializable", "snapshot-isolation", "read-committed"}},
		{"convergence", []string{"eventual"}},
	}
}

// Declared returns the guarantees that the file declares for these settings. A template that yields
// nothing declares nothing.
func (f *File) Declared(settings map[string]string) (results.Declared, error) {
	v, levels := f.clusterValues(settings, ""), make(map[string]string)
	var errs []error
	for _, g := range guaranteeLevels() {
		t, choices := f.Guarantees[g.name], append(g.levels, "none")
		level, err := t.render(v)
		if level = strings.TrimSpace(level); level != "" && !slices.Contains(choices, level) {
			err = t.At.errorf("%w", suggest.Unknown(g.name+" guarantee", level, choices))
		}
		levels[g.name], errs = level, append(errs, err)
	}
	return results.Declared{
		Reads: levels["reads"], Durability: levels["durability"], Isolation: levels["isolation"], Convergence: levels["convergence"],
		Writes: levels["writes"],
	}, errors.Join(errs...)
}

// ClientConfig fills in the client section. secret is the value of .Secret, or "" for the default.
func (f *File) ClientConfig(settings map[string]string, secret string) (wire.Config, error) {
	c, v := &f.Client, f.clusterValues(settings, secret)
	var errs []error
	render := func(t Template) string {
		text, err := t.render(v)
		errs = append(errs, err)
		return text
	}
	out := wire.Config{
		Protocol: c.Protocol, User: render(c.User), Password: render(c.Password), Database: render(c.Database),
		Read: c.Read, Write: c.Write, CAS: c.CAS, Delete: c.Delete, Rejected: c.Rejected,
		Options: make(map[string]string), Dir: f.Dir, Settings: make(map[string]string),
		Secret: v.Secret, Vars: f.sampleVars(settings),
	}
	maps.Copy(out.Settings, settings)
	maps.Copy(out.Settings, v.Settings)
	for _, name := range slices.Sorted(maps.Keys(c.Options)) {
		out.Options[name] = render(c.Options[name])
	}
	err := f.checkRequestVars(out.Vars)
	errs = append(errs, err)
	if port := render(c.Port); port != "" {
		if out.Port, err = strconv.Atoi(port); err != nil || out.Port < 1 || out.Port > 65535 {
			errs = append(errs, c.Port.At.errorf("port %q: want a whole number from 1 to 65535", port))
		}
	}
	out.Driver, err = c.Driver.render(v)
	return out, errors.Join(append(errs, err)...)
}

// newClient returns the file's client, which divides the keys among the shards if the file declares any.
func (f *File) newClient(c wire.Config) (wire.Client, error) {
	if f.Shards == nil {
		return f.protocolClient(c)
	}
	layout, err := f.shardLayout(c.Settings)
	if err != nil {
		return nil, err
	}
	return sharded.New(layout, func() (wire.Client, error) { return f.protocolClient(c) })
}

// protocolClient is [NewClient] with the position of the client section in its errors.
func (f *File) protocolClient(c wire.Config) (wire.Client, error) {
	client, err := NewClient(c)
	if err != nil {
		return nil, f.Client.At.errorf("client: %s", strings.ReplaceAll(err.Error(), "\n", "; "))
	}
	return client, nil
}

// Supports returns the kinds of operation that the client can perform with these settings.
func (f *File) Supports(settings map[string]string) (kinds []bench.Kind, err error) {
	config, err := f.ClientConfig(settings, "")
	if err != nil {
		return nil, err
	}
	client, err := f.newClient(config)
	if err != nil {
		return nil, err
	}
	for kind := bench.Read; kind <= bench.Receive; kind++ {
		if client.Supports(kind) {
			kinds = append(kinds, kind)
		}
	}
	return kinds, client.Close()
}

// ReadsFromLeader reports whether the file's client sends its reads to the node that the file's leader check
// names. Only the clients of databases with a primary choose the node themselves.
func (f *File) ReadsFromLeader(settings map[string]string) bool {
	config, err := f.ClientConfig(settings, "")
	return err == nil && f.Leader != nil && config.Options["reads"] != "any" && protocolOf(config.Protocol).readsFromLeader
}

// ProcessNames returns the names of the processes, each once.
func (f *File) ProcessNames() (names []string) {
	for _, p := range f.Processes {
		if !slices.Contains(names, p.Name) {
			names = append(names, p.Name)
		}
	}
	return names
}

// UsesConfig reports whether a template includes the scenario's config for a process.
func (f *File) UsesConfig(settings map[string]string, process string) (used bool) {
	for _, v := range f.sampleValues(settings, f.UsualSize()) {
		v.config = func(name string) string {
			used = used || f.processName(name) == process
			return ""
		}
		_, _ = f.layout(v, nil) // Validate reports the errors
	}
	return used
}

// Uses reports whether a template of the file refers to a value, such as Secret.
func (f *File) Uses(value string) bool { return f.used[value] }
