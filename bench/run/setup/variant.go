package setup

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"nines/bench/scenario"
	"nines/chaos"
	"nines/results"
)

// variantOf returns the named values of a matrix cell, and the suffix that they add to a label, which is
// also a directory name. If several axes vary together, the suffix includes only as many as are needed
// to distinguish the cells.
func variantOf(axes []scenario.Axis, values []string, timeout chaos.Timeout) (variant []results.Variable, suffix string) {
	for _, group := range scenario.Groups(axes) {
		tell := distinguishingAxes(group)
		for _, a := range group {
			name, value := a.Name(), values[len(variant)]
			if slices.ContainsFunc(axes, func(b scenario.Axis) bool { return b.Path != a.Path && b.Name() == name }) {
				name = a.Path
			}
			variant = append(variant, results.Variable{Name: name, Value: resolveTimeoutUnits(value, timeout)})
			if !slices.Contains(tell, a.Path) {
				continue
			}
			suffix += "," + name
			all := distinct(a.Values)
			if names := dirNames(all); names != nil {
				suffix += "=" + names[slices.Index(all, value)]
			} else {
				suffix += fmt.Sprintf("#%d", 1+slices.Index(all, value))
			}
		}
	}
	return variant, suffix
}

// resolveTimeoutUnits converts a value in election timeouts to a duration, and returns any other value unchanged.
func resolveTimeoutUnits(value string, timeout chaos.Timeout) string {
	_, plain := chaos.Timeout(0).Time(value)
	if d, err := timeout.Time(value); err == nil && plain != nil {
		return d.String()
	}
	return value
}

// distinguishingAxes returns the axes of a group that distinguish its cells. It prefers a single axis with readable
// values, and otherwise takes the first axes that together distinguish them.
func distinguishingAxes(group []scenario.Axis) (paths []string) {
	for _, readable := range []bool{true, false} {
		for _, a := range group {
			if len(distinct(a.Values)) == len(a.Values) && (!readable || dirNames(a.Values) != nil) {
				return []string{a.Path}
			}
		}
	}
	places := make([]string, len(group[0].Values))
	for _, a := range group {
		before := len(distinct(places))
		for i, v := range a.Values {
			places[i] += "\n" + v
		}
		if len(distinct(places)) > before {
			paths = append(paths, a.Path)
		}
	}
	return paths
}

// distinct returns the values without duplicates.
func distinct(values []string) (all []string) {
	for _, v := range values {
		if !slices.Contains(all, v) {
			all = append(all, v)
		}
	}
	return all
}

// dirNames converts the values of an axis for use in directory names, replacing unsafe characters by
// hyphens. It returns nil if the results would be unreadable or not unique.
func dirNames(values []string) (names []string) {
	const longest = 32
	for _, v := range values {
		name := strings.Trim(notInNames.ReplaceAllString(v, "-"), "-")
		if name == "" || len(name) > longest || strings.ContainsAny(v, "{}[]:") || slices.Contains(names, name) {
			return nil
		}
		names = append(names, name)
	}
	return names
}

var notInNames = regexp.MustCompile(`[^\pL\pN._+()%-]+`)
