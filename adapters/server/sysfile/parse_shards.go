package sysfile

import (
	"errors"
	"regexp"
	"slices"
	"strings"

	yaml "go.yaml.in/yaml/v4"

	"nines/adapters/server/wire/sharded"
	"nines/internal/humanize"
	"nines/results"
)

// A Shard is an item of the section shards.
type Shard struct {
	Name  string
	Nodes []string // empty if only routers reach it
	Key   Template // the name of a key on the server; not set if that is the key itself
	At    Position
}

// shardName is what the argument of a fault target such as leader(NAME) can be.
var shardName = regexp.MustCompile(`^[A-Za-z0-9][A-Za-z0-9._-]{0,30}$`)

// maxShards limits the connections and the probes, which grow with the shards.
const maxShards = 64

func (r *reader) shards(f *File, n *yaml.Node) {
	before := r.Wrong()
	r.items(n, func(n *yaml.Node) { f.Shards = append(f.Shards, r.shard(f, n)) })
	switch {
	case r.Wrong() > before:
	case len(f.Shards) < 2 || len(f.Shards) > maxShards:
		r.Failf(n, "shards: want a list of 2 to %d, such as [{name: a, nodes: [n1, n2]}, {name: b, nodes: [n3, n4]}]", maxShards)
	case f.Client.Protocol == "amqp" || f.IsMaelstrom():
		r.Failf(n, "shards: nines does not name the keys of the %s protocol: remove the section", f.Client.Protocol)
	case f.Client.Protocol == "etcd" && f.Client.Options["route"].Text != "":
		r.Failf(n, "shards: they decide where a request goes: remove the client's option route")
	}
}

func (r *reader) shard(f *File, n *yaml.Node) (s Shard) {
	s.At = r.at(n)
	before := r.Wrong()
	r.fields(n, "shard",
		field{"name", func(n *yaml.Node) { s.Name = r.shardName(f, n) }},
		field{"nodes", func(n *yaml.Node) {
			r.items(n, func(n *yaml.Node) { s.Nodes = append(s.Nodes, r.shardNode(f, &s, n)) })
		}},
		field{"key", r.template(&s.Key, []string{"Key", "Shard", "Settings"})},
	)
	if r.Wrong() == before && s.Name == "" {
		r.Failf(n, "shard: name is missing: want a line such as name: a")
	}
	return s
}

func (r *reader) shardName(f *File, n *yaml.Node) string {
	name := n.Value
	switch {
	case !shardName.MatchString(name):
		r.Failf(n, "shard name %q: faults such as leader(NAME) could not name it: "+
			"want at most 31 letters, digits, dots, hyphens and underscores", name)
	case nodeName.MatchString(name):
		r.Failf(n, "shard name %q is the name of a node: want another, such as s%s", name, name[1:])
	case slices.ContainsFunc(f.Shards, func(s Shard) bool { return s.Name == name }):
		r.Failf(n, "two shards are named %s: give each its own name", name)
	}
	return name
}

// shardNode reads a node of the shard s, which f does not have yet.
func (r *reader) shardNode(f *File, s *Shard, n *yaml.Node) string {
	name := n.Value
	other := f.shardOf(name)
	switch {
	case !nodeName.MatchString(name):
		r.Failf(n, "shard %s: unknown node %q: want a list of names such as [n1, n2]", s.Name, name)
	case slices.Contains(s.Nodes, name):
		r.Failf(n, "shard %s lists node %s twice: remove one", s.Name, name)
	case other >= 0:
		r.Failf(n, "node %s is in shards %s and %s: want each node in at most one shard", name, f.Shards[other].Name, s.Name)
	}
	return name
}

// shardOf returns the index of a node's declared shard, or -1.
func (f *File) shardOf(node string) int {
	return slices.IndexFunc(f.Shards, func(s Shard) bool { return slices.Contains(s.Nodes, node) })
}

func (r *reader) routers(f *File, n *yaml.Node) {
	r.nodes(&f.Routers, allNodes)(n)
	if f.Shards == nil {
		r.Failf(n, "routers applies only to a file with shards: add them, or remove it")
	}
}

// checkShards reports what is wrong with the shards in view of the other sections.
func (r *reader) checkShards(f *File, root *yaml.Node) {
	if f.Shards == nil {
		if r.used["Shard"] || r.used["Shards"] {
			r.Failf(root, "a template uses .Shard or .Shards, but the file has no shards: add them")
		}
		return
	}
	for _, s := range f.Shards {
		switch {
		case s.Nodes != nil:
		case f.Routers == nil:
			r.Fail(s.At.errorf("shard %s has no nodes: list them, or name the routers that serve its keys, as in routers: all", s.Name))
		case f.Leader != nil:
			r.Fail(s.At.errorf("shard %s has no nodes, so it has no leader: list them, or remove the leader check", s.Name))
		}
	}
	for i := range f.Size() {
		if name := nodeNamed(i); !f.givesRole(name) {
			r.Fail(f.Shards[0].At.errorf("the file names nodes up to %s, but %s is in no shard: "+
				"add it to a shard, to routers, or to the nodes of a process", nodeNamed(f.Size()-1), name))
			return
		}
	}
}

// givesRole reports whether the file says what a node is for.
func (f *File) givesRole(node string) bool {
	return f.shardOf(node) >= 0 || f.isRouter(node) ||
		slices.ContainsFunc(f.Processes, func(p Process) bool { return slices.Contains(p.Nodes, node) })
}

func (f *File) isRouter(node string) bool { return f.Routers != nil && f.Routers.include(0, node) }

// keyValues is the data of a shard's key template.
type keyValues struct {
	Key, Shard string
	Settings   map[string]string
}

// keyStart matches text that cannot end a key early in a URL, in JSON or in a header. A request would then affect
// data that is not ours.
var keyStart = regexp.MustCompile(`^[A-Za-z0-9{}/:._@-]{0,64}$`)

// keyStart returns the text that the shard's template puts before a key. The key itself stays whole, because its
// random prefix is what tells it from the keys of others.
func (s *Shard) keyStart(settings map[string]string) (string, error) {
	if !s.Key.IsSet() {
		return "", nil
	}
	var starts []string
	for _, key := range []string{"nines/AAAAAAAAAAAA/0000000000000001", "nines-other-fedcba9876543210"} {
		name, err := s.Key.render(keyValues{Key: key, Shard: s.Name, Settings: settings})
		if err != nil {
			return "", err
		}
		start, endsWithKey := strings.CutSuffix(name, key)
		if !endsWithKey || starts != nil && starts[0] != start {
			return "", s.Key.At.errorf(`key: want fixed text and then {{.Key}}, such as "%s/{{.Key}}"`, s.Name)
		}
		starts = append(starts, start)
	}
	if !keyStart.MatchString(starts[0]) {
		return "", s.Key.At.errorf("key: %q before the key: want at most 64 letters, digits and the characters {}/:._@-", starts[0])
	}
	return starts[0], nil
}

// shardLayout fills in the key templates.
func (f *File) shardLayout(settings map[string]string) (sharded.Layout, error) {
	var layout sharded.Layout
	if f.Routers != nil {
		layout.IsRouter = f.isRouter
	}
	settings = f.clusterValues(settings, "").Settings
	var errs []error
	for i, declared := range f.DeclaredShards() {
		s := &f.Shards[i]
		start, err := s.keyStart(settings)
		same := slices.IndexFunc(layout.Shards, func(other sharded.Shard) bool { return other.KeyStart == start })
		if err == nil && same >= 0 && (start != "" || f.Routers != nil) { // without routers, the node tells the shard
			err = s.At.errorf(`the keys of shards %s and %s look the same: give each its own key, such as "%s/{{.Key}}"`,
				layout.Shards[same].Name, s.Name, s.Name)
		}
		if err != nil {
			errs = append(errs, err)
			continue
		}
		layout.Shards = append(layout.Shards, sharded.Shard{Shard: declared, KeyStart: start})
	}
	return layout, errors.Join(errs...)
}

// DeclaredShards returns the shards that the file declares, or nil.
func (f *File) DeclaredShards() (all []results.Shard) {
	for _, s := range f.Shards {
		all = append(all, results.Shard{Name: s.Name, Nodes: s.Nodes})
	}
	return all
}

// Size returns the number of nodes that a file with shards names, or 0 if any number works.
func (f *File) Size() int {
	named := f.Routers
	for _, s := range f.Shards {
		named = slices.Concat(named, s.Nodes)
	}
	if highestNode(named) == 0 {
		return 0
	}
	return max(highestNode(named), f.highestProcessNode())
}

// checkSize returns an error if the shards need another number of nodes.
func (f *File) checkSize(nodes int) error {
	if size := f.Size(); size != 0 && size != nodes {
		return f.Shards[0].At.errorf("the shards are declared for %s, not %d: want nodes: %d", humanize.Count(size, "node"), nodes, size)
	}
	return nil
}

// CheckEndpoints returns an error unless the nodes of an existing cluster are those that the shards name.
func (f *File) CheckEndpoints(names []string) error {
	if f.Shards == nil {
		return nil
	}
	for i := range f.Size() {
		name := nodeNamed(i)
		if (f.shardOf(name) >= 0 || slices.Contains(f.Routers, name)) && !slices.Contains(names, name) {
			return f.Shards[max(0, f.shardOf(name))].At.errorf("the file names node %s, but the endpoints are %s: "+
				"list every node, in order or as %s=ADDRESS", name, humanize.All(names), name)
		}
	}
	for _, name := range names {
		if !f.givesRole(name) {
			return f.Shards[0].At.errorf("endpoint %s is in no shard: add it to a shard or to routers, or leave it out", name)
		}
	}
	return nil
}
