package scenario

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	yaml "go.yaml.in/yaml/v4"

	"nines/internal/humanize"
)

// simulatedFields returns the paths of the fields that only in-process systems can apply.
func simulatedFields() []string {
	return append([]string{"time", "disk", "bandwidth", "batch", "load.forward"}, CPUModelFields()...)
}

// onRealServers is the last resort for a built-in scenario that is invalid with its overrides. If they choose real
// servers, it leaves out the fields that only a simulation can apply. Otherwise it returns failed, the error with those fields.
func onRealServers(from origin, cat Catalog, sets []Set, length time.Duration, failed error) (*Scenario, error) {
	var fields, axes []string
	read := from.read
	from.read = func() (*yaml.Node, Errors) {
		root, errs := read()
		if errs == nil {
			fields, axes = removeSimulated(root)
		}
		return root, errs
	}
	s, err := parseScaled(from, cat, sets, length)
	switch {
	case s == nil && errorCount(err) < errorCount(failed): // the user needs to correct only these
		return nil, err
	case s == nil, !cat.onlyRealServers(s):
		return nil, failed
	case cat.usesExistingCluster(s): // the load and the faults of a simulation were not chosen for a cluster with other users
		return nil, failed
	}
	s.Notes = append(s.Notes, fmt.Sprintf("real servers run %s in real time, without its settings for a simulation (%s)", s.Name, humanize.All(fields)))
	if len(axes) > 0 {
		s.Notes = append(s.Notes, fmt.Sprintf("%s does not vary %s on real servers: change the server's own setting to compare", s.Name, humanize.All(axes)))
	}
	return s, nil
}

func errorCount(err error) int {
	errs, _ := errors.AsType[Errors](err)
	return max(1, len(errs))
}

// removeSimulated deletes the simulated fields from a built-in scenario and from its matrix, and returns their paths.
func removeSimulated(root *yaml.Node) (fields, axes []string) {
	for _, path := range simulatedFields() {
		section, name := root, path
		if parent, child, isNested := strings.Cut(path, "."); isNested {
			section, name = valueOfField(root, parent), child
		}
		if fieldSlot(section, name) != nil {
			remove(section, []string{name})
			fields = append(fields, path)
		}
	}
	matrix := valueOfField(root, "matrix")
	axes = removeSimulatedAxes(matrix)
	onlyNamesDiffer := false
	for _, cell := range valueOfField(matrix, together).Content {
		axes = append(axes, removeSimulatedAxes(cell)...)
		remaining := len(cell.Content) / 2
		onlyNamesDiffer = remaining == 0 || remaining == 1 && fieldSlot(cell, "case") != nil
	}
	if onlyNamesDiffer {
		remove(matrix, []string{together})
	}
	slices.Sort(axes)
	return fields, slices.Compact(axes)
}

// removeSimulatedAxes deletes the simulated fields from a mapping whose keys are paths, and returns those.
func removeSimulatedAxes(m *yaml.Node) (paths []string) {
	if m.Kind != yaml.MappingNode {
		return nil
	}
	for i := 0; i < len(m.Content); i += 2 {
		path := m.Content[i].Value
		section, _, _ := strings.Cut(path, ".")
		if slices.Contains(simulatedFields(), path) || slices.Contains(simulatedFields(), section) {
			paths = append(paths, path)
		}
	}
	for _, path := range paths {
		remove(m, []string{path})
	}
	return paths
}

// valueOfField returns the value of a field in a mapping, or a null node.
func valueOfField(m *yaml.Node, field string) *yaml.Node {
	if slot := fieldSlot(m, field); slot != nil {
		return *slot
	}
	return nullNode()
}
