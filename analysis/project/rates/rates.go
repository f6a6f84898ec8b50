// Package rates reads tables of fault rates: how often each kind of fault occurs, how long its repair
// takes, and the source of those numbers. [Builtin] is the default table, which cites its sources. A
// user's own table replaces it.
//
// A table is a YAML mapping from class names to their properties:
//
//	kill(leader): {per_year: 4}
//	crash:
//	  per_node: {low: 0.56, mid: 2, high: 5}
//	  leader: kill(leader)
//	  follower: kill(follower)
//	  node_down: true
//	  repair: {lognormal: {median: 3m, p95: 24m}}
//	  source: where the rate comes from
//	  assumption: what is assumed beyond the source
//
// This package is an implementation detail of nines.
package rates

import (
	_ "embed" // the built-in table
	"fmt"

	yaml "go.yaml.in/yaml/v4"

	"nines/analysis/project"
	"nines/internal/tree"
)

//go:embed builtin.yaml
var builtin []byte

// BuiltinName is the name of the built-in table in messages.
const BuiltinName = "built-in rates"

// BuiltinText returns the built-in table's file, as a starting point for a custom one.
func BuiltinText() []byte { return append([]byte(nil), builtin...) }

// Builtin returns the default table.
func Builtin() (project.Table, error) { return Parse(BuiltinName, builtin) }

// Parse reads a table. The error lists every problem with its position, one per line.
func Parse(file string, data []byte) (project.Table, error) {
	table := project.Table{Name: file}
	root, err := tree.Parse(file, data)
	switch {
	case err != nil:
		return table, err
	case root == nil:
		return table, errEmpty(file)
	}
	d := decoder{tree.Reader{File: file}}
	d.Fields(root, "the file", func(key, value *yaml.Node) {
		table.Entries = append(table.Entries, d.entry(key, value))
	})
	if len(table.Entries) == 0 && d.Wrong() == 0 {
		return table, errEmpty(file)
	}
	return table, d.Err()
}

func errEmpty(file string) error {
	return fmt.Errorf("%s: the file has no fault classes: want lines such as kill(leader): {per_year: 4}", file)
}
