// Package faultnodes describes the nodes of a fault injection by the targets that selected them, such as
// "leader n3, rest n1 n2".
package faultnodes

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	"nines/bench"
)

// Describe names the nodes of an injection, each group after its target. Nodes that the fault lists by name
// need no label. If the targets are unknown, it only lists the nodes. It is empty if there are none.
func Describe(v *bench.Interval) string {
	targets := v.Targets
	if len(targets) == 0 {
		targets = infer(v)
	}
	var groups []string
	for _, t := range targets {
		// A system may act on another node than the selected one, as when it chooses its next leader itself.
		nodes := slices.DeleteFunc(slices.Clone(t.Nodes), func(n string) bool { return !slices.Contains(v.Nodes, n) })
		if len(nodes) == 0 {
			continue
		}
		group := strings.Join(nodes, " ")
		if !byName.MatchString(t.Name) {
			group = t.Name + " " + group
		}
		if !slices.Contains(groups, group) {
			groups = append(groups, group)
		}
	}
	if len(groups) == 0 {
		return strings.Join(v.Nodes, " ")
	}
	return strings.Join(groups, ", ")
}

// On returns " on " and the description of the nodes, to follow the fault's text. It is empty if there are none.
func On(v *bench.Interval) string {
	if len(v.Nodes) == 0 {
		return ""
	}
	return " on " + Describe(v)
}

// Named reports whether a fault selects a node or a shard by its name.
func Named(fault string) bool { return anyName.MatchString(fault) }

// IsFixed reports whether a target stands for the same nodes in every injection.
func IsFixed(t bench.Target) bool { return t.Name == "all" || byName.MatchString(t.Name) }

// IsRole reports whether a target stays within one shard, and either always or never includes its leader.
func IsRole(t bench.Target) bool {
	name, _, _ := strings.Cut(t.Name, "(")
	return slices.Contains([]string{"leader", "follower", "with-leader", "without-leader", "shard"}, name)
}

const (
	names  = `n\d+|\{n\d+(?:, n\d+)*\}`
	target = `(?:` + names + `|[a-z-]+(?:\(\d+\))?)`
)

var (
	byName      = regexp.MustCompile(`^(?:` + names + `)$`)
	anyName     = regexp.MustCompile(`\b[ns]\d+\b`)
	atFailpoint = regexp.MustCompile(`^at\([a-z-]+, (.*)\)$`)
	// single matches one fault that is not composed of others, and captures its targets.
	single    = regexp.MustCompile(`^[a-z-]+\((` + target + `(?:(?: \| | -> )` + target + `)*)(?:, [^()]*)?\)$`)
	separator = regexp.MustCompile(` \| | -> `)
	counted   = regexp.MustCompile(`^(?:random|with-leader|without-leader)\((\d+)\)$`)
)

// infer returns the targets of a record that has none, as those of earlier releases. Such a record lists the nodes
// in the order of the targets. The result is nil unless they can be divided in only one way.
func infer(v *bench.Interval) (targets []bench.Target) {
	match := single.FindStringSubmatch(atFailpoint.ReplaceAllString(v.Fault, "$1"))
	if match == nil {
		return nil
	}
	written := separator.Split(match[1], -1)
	sizes, ok := divide(written, v)
	if !ok {
		return nil
	}
	nodes := v.Nodes
	for i, name := range written {
		targets = append(targets, bench.Target{Name: name, Nodes: nodes[:sizes[i]]})
		nodes = nodes[sizes[i]:]
	}
	return targets
}

// divide returns how many of the recorded nodes belong to each target.
func divide(written []string, v *bench.Interval) (sizes []int, ok bool) {
	left := len(v.Nodes)
	open := -1 // the target that gets the nodes which are left
	for i, name := range written {
		size, fixed := sizeOf(name)
		switch {
		case fixed:
		case name == "all" && len(written) > 1: // it overlaps the others
			return nil, false
		case !slices.Contains([]string{"all", "rolling", "rest", "majority", "minority"}, name):
			return nil, false
		case len(v.Sides) == len(written):
			size = len(v.Sides[i])
		case open >= 0:
			return nil, false
		default:
			open = i
		}
		if size > left {
			return nil, false
		}
		sizes = append(sizes, size)
		left -= size
	}
	if open >= 0 {
		sizes[open] = left
		return sizes, left > 0
	}
	return sizes, left == 0
}

// sizeOf returns the number of nodes of a target, unless that depends on the cluster.
func sizeOf(name string) (size int, fixed bool) {
	if match := counted.FindStringSubmatch(name); match != nil {
		n, err := strconv.Atoi(match[1])
		return n, err == nil
	}
	switch name {
	case "clients":
		return 0, true
	case "leader", "follower", "lagging", "any", "coordinator", "participant":
		return 1, true
	}
	if byName.MatchString(name) {
		return strings.Count(name, "n"), true
	}
	return 0, false
}
