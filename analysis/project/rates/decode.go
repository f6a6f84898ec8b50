package rates

import (
	"strings"

	yaml "go.yaml.in/yaml/v4"

	"nines/analysis/project"
	"nines/internal/suggest"
	"nines/internal/tree"
)

// A decoder reads rate tables.
type decoder struct{ tree.Reader }

var fieldNames = []string{"per_year", "per_node", "faults", "leader", "follower", "node_down", "planned", "repair", "source", "assumption"}

func (d *decoder) entry(key, value *yaml.Node) project.Entry {
	e := project.Entry{Name: key.Value}
	if value.Kind == yaml.ScalarNode { // the short form, such as "crash: 3 crashes in 2 years"
		e.Rate, e.PerNode = d.rate(value, false)
		e.Faults = []string{e.Name}
		return e
	}
	given := map[string]bool{}
	d.Fields(value, key.Value, func(k, v *yaml.Node) {
		given[k.Value] = true
		switch k.Value {
		case "per_year":
			e.Rate, e.PerNode = d.rate(v, false)
		case "per_node":
			e.Rate, e.PerNode = d.rate(v, true)
		case "faults":
			e.Faults = d.patterns(v)
		case "leader":
			e.Leader = d.patterns(v)
		case "follower":
			e.Follower = d.patterns(v)
		case "node_down":
			e.NodeDown = d.boolean(v)
		case "planned":
			e.Planned = d.boolean(v)
		case "repair":
			e.Repair = d.repair(v)
		case "source":
			e.Source = d.Text(v)
		case "assumption":
			e.Assumption = d.Text(v)
		default:
			d.Failf(k, "%s: %w", key.Value, suggest.Unknown("field", k.Value, fieldNames))
		}
	})
	d.check(key, &e, given)
	if len(e.Faults)+len(e.Leader)+len(e.Follower) == 0 {
		e.Faults = []string{e.Name}
	}
	return e
}

// check verifies the constraints between an entry's fields.
func (d *decoder) check(key *yaml.Node, e *project.Entry, given map[string]bool) {
	switch {
	case given["per_year"] == given["per_node"]:
		d.Failf(key, "%s: want exactly one of per_year (faults per cluster per year) and per_node (faults per node per year)", e.Name)
	case given["leader"] != given["follower"]:
		d.Failf(key, "%s: leader and follower must be given together: want both, or faults instead", e.Name)
	case given["leader"] && given["faults"]:
		d.Failf(key, "%s: want either faults, or leader and follower", e.Name)
	case e.NodeDown && e.Repair == nil:
		d.Failf(key, "%s: node_down needs repair, the time for which the node is down", e.Name)
	case e.NodeDown && !e.PerNode:
		d.Failf(key, "%s: node_down needs a per_node rate", e.Name)
	}
}

// patterns parses one fault pattern or a list of them. In a pattern, * matches any text.
func (d *decoder) patterns(n *yaml.Node) []string {
	list := []*yaml.Node{n}
	if n.Kind == yaml.SequenceNode {
		list = n.Content
	}
	var out []string
	for _, item := range list {
		if p := d.Text(tree.Resolve(item)); p != "" {
			out = append(out, p)
		}
	}
	if len(out) == 0 {
		d.Failf(n, "want a fault such as kill(leader), or a list of them")
	}
	return out
}

func (d *decoder) boolean(n *yaml.Node) bool {
	switch strings.ToLower(n.Value) {
	case "true", "yes", "on":
		return true
	case "false", "no", "off":
		return false
	}
	d.Failf(n, "want true or false")
	return false
}
