package sliceset

import (
	"crypto/sha256"
	"fmt"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"nines/bench/scenario"
	"nines/internal/tree"
)

// ScenarioProperties returns what identifies the scenario of a slice that was started in workdir, which is empty if
// unknown. A scenario has absolute paths for the files of its systems, so those get a relative form too.
func ScenarioProperties(s *scenario.Scenario, workdir string) (all []Property, err error) {
	sets, err := s.Sets()
	if err != nil {
		return nil, err
	}
	for _, set := range sets {
		if !strings.HasPrefix(set.Path, "systems[") {
			all = append(all, Property{Name: set.Path, Value: set.Value})
			continue
		}
		var system any // how YAML quotes a path depends on the path
		root, err := tree.Parse(set.Path, []byte(set.Value))
		if root != nil {
			err = root.Decode(&system)
		}
		if err != nil {
			return nil, fmt.Errorf("%s: %w", set.Path, err)
		}
		for _, p := range fieldsOf(set.Path, system) {
			p.Relative = relativeTo(workdir, p.Value)
			all = append(all, p)
		}
	}
	return all, nil
}

// Digest returns one short property that stands for many.
func Digest(name string, all []Property) Property {
	absolute, relative := sha256.New(), sha256.New()
	for _, p := range all {
		fmt.Fprintf(absolute, "%q%q", p.Name, p.Value)
		fmt.Fprintf(relative, "%q%q", p.Name, p.Portable())
	}
	return Property{Name: name, Value: fmt.Sprintf("%.8x", absolute.Sum(nil)), Relative: fmt.Sprintf("%.8x", relative.Sum(nil))}
}

// fieldsOf returns a property for each value in a decoded YAML mapping and in those below it.
func fieldsOf(path string, value any) (all []Property) {
	switch value := value.(type) {
	case map[string]any:
		for _, key := range slices.Sorted(maps.Keys(value)) {
			all = append(all, fieldsOf(path+"."+key, value[key])...)
		}
	case []any:
		for i, item := range value {
			all = append(all, fieldsOf(fmt.Sprintf("%s[%d]", path, i), item)...)
		}
	default:
		all = []Property{{Name: path, Value: fmt.Sprint(value)}}
	}
	return all
}

// relativeTo rewrites the paths in a text that are in or below workdir, or below one of its parents except the root.
func relativeTo(workdir, text string) string {
	const start, end = `(^|[\s"'=])`, `($|[/\\"'\s])`
	relative := "."
	for dir := workdir; filepath.Dir(dir) != dir && dir != ""; dir = filepath.Dir(dir) {
		if strings.Contains(text, dir) {
			text = regexp.MustCompile(start+regexp.QuoteMeta(dir)+end).ReplaceAllString(text, "${1}"+relative+"${2}")
		}
		relative = filepath.Join(relative, "..")
	}
	return text
}
