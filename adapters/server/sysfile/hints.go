package sysfile

import (
	"fmt"
	"math"
	"slices"
	"strings"

	yaml "go.yaml.in/yaml/v4"

	"nines/internal/humanize"
	"nines/internal/suggest"
)

// A survey finds the sections that have each field. The format exists only as the code that reads it, so a survey
// gives that code an empty mapping for every field.
type survey struct {
	path     []string
	sections map[string][]string // by the name of the field; "" is the top level
}

func (s *survey) visit(fields []field) {
	for _, f := range fields {
		s.sections[f.name] = append(s.sections[f.name], strings.Join(s.path, "."))
		if !slices.Contains(s.path, f.name) { // a section may contain itself
			s.path = append(s.path, f.name)
			f.read(&yaml.Node{Kind: yaml.MappingNode})
			s.path = s.path[:len(s.path)-1]
		}
	}
}

// sectionsByField returns the sections that have each field.
func sectionsByField() map[string][]string {
	s := &survey{sections: make(map[string][]string)}
	r := &reader{survey: s, left: math.MaxInt, used: make(map[string]bool)}
	r.file(new(File), &yaml.Node{Kind: yaml.MappingNode, Content: []*yaml.Node{{Value: "format"}, {Value: "1"}}})
	return s.sections
}

// unknownField returns the error for a name that is not among the known fields of its section.
func (r *reader) unknownField(name string, known []string) error {
	if r.sections == nil {
		r.sections = sectionsByField()
	}
	sections := r.sections[name]
	respelled := func(k string) bool { return suggest.Key(k) == suggest.Key(name) }
	if len(sections) == 0 || slices.ContainsFunc(known, respelled) {
		return suggest.Unknown("field", name, known)
	}
	where := "under " + humanize.Either(sections)
	if slices.Contains(sections, "") {
		where = "at the top level"
	}
	return fmt.Errorf("unknown field %q: it belongs %s. Here there are %s", name, where, strings.Join(known, ", "))
}
