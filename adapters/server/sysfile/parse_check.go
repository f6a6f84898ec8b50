package sysfile

import (
	"net/http"
	"regexp"
	"slices"
	"strings"
	"time"

	yaml "go.yaml.in/yaml/v4"
)

// methods are the fields that name an HTTP request by its method.
func methods() []string { return []string{"get", "post", "put", "patch", "delete"} }

// check parses a check. names lists the values that its templates may use, and more lists its additional
// fields.
func (r *reader) check(f *File, c *Check, n *yaml.Node, names []string, more ...field) *Check {
	c.At = r.at(n)
	var all []field
	for _, method := range methods() {
		all = append(all, field{method, func(n *yaml.Node) {
			c.Method = strings.ToUpper(method)
			r.template(&c.URL, names)(n)
		}})
	}
	before := r.Wrong()
	given := r.fields(n, c.Field, slices.Concat(all, []field{
		{"body", r.template(&c.Body, names)},
		{"headers", r.templates(&c.Headers, "headers", names)},
		{"status", func(n *yaml.Node) {
			r.items(n, func(n *yaml.Node) { c.Status = append(c.Status, r.number(n, "status", http.StatusOK, 599)) })
		}},
		{"query", r.template(&c.Query, names)},
		{"command", r.command(&c.Command, names)},
		{"match", r.template(&c.Match, names)},
		{"interval", r.duration(&c.Interval, 10*time.Millisecond, 10*time.Second)},
	}, more)...)
	if r.Wrong() > before {
		return c
	}
	kinds := append(methods(), "query", "command")
	if c.Field == "leader" {
		kinds = append(kinds, "log")
	}
	switch given = slices.DeleteFunc(given, func(name string) bool { return !slices.Contains(kinds, name) }); {
	case len(given) != 1:
		r.Failf(n, "%s: want exactly one of %s", c.Field, strings.Join(kinds, ", "))
	case c.Method == "" && (c.Body.IsSet() || c.Headers != nil || c.Status != nil):
		r.Failf(n, "%s: body, headers and status apply only to HTTP requests, and this is a %s", c.Field, given[0])
	case c.Query.IsSet() && f.Client.Protocol == "http":
		r.Fail(c.Query.At.errorf("%s: the http protocol has no queries: use get, post or put", c.Field))
	case strings.HasPrefix(c.URL.Text, "/") && f.Client.Protocol != "http" && f.Client.Protocol != "" && f.Client.Protocol != "etcd":
		r.Fail(c.URL.At.errorf("%s: the client's port does not serve HTTP: want a whole URL, such as http://{{.Host}}:8080%s", c.Field, c.URL.Text))
	case strings.HasPrefix(c.URL.Text, "/") && !f.Client.Port.IsSet() && f.Client.Protocol != "http":
		r.Fail(c.URL.At.errorf("%s: a path needs the client's port: set client.port, or give a whole URL", c.Field))
	}
	return c
}

func (r *reader) health(f *File, n *yaml.Node) *Check {
	return r.check(f, &Check{Field: "health"}, n, append(nodeFields(), "Vars"))
}

func (r *reader) leader(f *File, n *yaml.Node) *Check {
	if n.Kind == yaml.ScalarNode {
		if n.Value != "none" {
			r.Failf(n, "leader %q: want none, or a check such as {query: ROLE, match: master}", n.Value)
		}
		return nil
	}
	c := &Check{Field: "leader"}
	r.check(f, c, n, append(nodeFields(), "Vars"), field{"address", r.capture(&c.Address, "address")}, field{"term", r.capture(&c.Term, "term")},
		field{"log", func(n *yaml.Node) {
			var err error
			if c.Line, err = compile(r.scalar(n)); err != nil {
				r.Failf(n, "%w", err)
			}
		}})
	switch {
	case c.Address != nil && c.Match.IsSet():
		r.Failf(n, "leader: want either match (this node is the leader) or address (which node is the leader)")
	case c.Line != nil && c.Address == nil && !c.Match.IsSet():
		r.Failf(n, "leader: a node would stay the leader after its first such line: let log select every change of role, and add match or address")
	case c.Query.IsSet() && c.Address == nil && !c.Match.IsSet():
		r.Failf(n, "leader: every node that answers the query would be the leader: add match or address")
	}
	return c
}

func (r *reader) setup(f *File, n *yaml.Node) Check {
	c := &Check{Field: "setup"}
	if n.Kind != yaml.MappingNode { // shorthand: a bare command line
		c.At = r.at(n)
		r.command(&c.Command, append(nodeFields(), "Vars"))(n)
		return *c
	}
	r.check(f, c, n, append(nodeFields(), "Vars"), r.checkNodes(f, c),
		field{"after_restart", func(n *yaml.Node) { c.AfterRestart = r.oneOf(n, "value of after_restart", "true", "false") == "true" }})
	if c.AfterRestart && slices.Contains(c.Nodes, leaderNode) {
		r.Failf(n, "setup: after_restart runs on the node that restarted, which need not be the leader: want nodes: all")
	}
	return *c
}

func (r *reader) ready(f *File, n *yaml.Node) *Check {
	c := &Check{Field: "ready"}
	return r.check(f, c, n, append(nodeFields(), "Vars"), r.checkNodes(f, c))
}

// checkNodes is the field that selects the nodes on which a check runs.
func (r *reader) checkNodes(f *File, c *Check) field {
	return field{"nodes", func(n *yaml.Node) {
		if r.nodes(&c.Nodes, allNodes, otherNodes, leaderNode)(n); slices.Contains(c.Nodes, leaderNode) && f.Leader == nil {
			r.Failf(n, "nodes: leader needs a leader check")
		}
	}}
}

func (r *reader) switchover(f *File, n *yaml.Node) *Check {
	if f.Leader == nil {
		r.Failf(n, "switchover needs a leader check")
	}
	c := &Check{Field: "switchover"}
	return r.check(f, c, n, targetFields(), field{"nodes", func(n *yaml.Node) {
		c.Nodes = Nodes{r.oneOf(n, "node", leaderNode, targetNode)}
	}})
}

// targetNode selects the node that a check is about, such as the new leader of a switchover.
const targetNode = "target"

// namesTarget reports whether the switchover step lets nines choose the new leader.
func (c *Check) namesTarget() bool {
	return slices.Contains(c.Nodes, targetNode) || usesTarget.MatchString(c.URL.Text+" "+c.Body.Text+" "+c.Query.Text+" "+c.Command.Text)
}

var usesTarget = regexp.MustCompile(`\.Target\b`)
