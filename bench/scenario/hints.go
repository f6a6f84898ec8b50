package scenario

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	yaml "go.yaml.in/yaml/v4"

	"nines/internal/humanize"
	"nines/internal/suggest"
)

// placesIn lists the fields within the value at a path.
func placesIn(path string, c codec) (all []place) {
	s := c.shape()
	if s.item != nil {
		return placesIn(path+"[]", *s.item)
	}
	for _, f := range s.fields {
		all = append(all, place{path, f})
		all = append(all, placesIn(join(path, f.name), f.codec)...)
	}
	return all
}

// places lists all fields. They are bound to a scenario of their own, so reading them changes nothing.
func (d *decoder) places() []place { return placesIn("", schema(defaults(), &d.cat)) }

var listIndex = regexp.MustCompile(`\[\d+\]`)

// sectionOf turns faults[2] into faults[].
func sectionOf(path string) string { return listIndex.ReplaceAllString(path, "[]") }

// isCalled reports whether a name stands for the field, alone or joined with its section as in probe_rate.
func (p place) isCalled(name string) bool {
	names := append(strings.Fields(p.otherNames), p.name, p.path(), p.section+p.name, suggest.Key(p.section)+p.name)
	return slices.ContainsFunc(names, func(n string) bool { return suggest.Key(n) == suggest.Key(name) })
}

// unknownField returns the error for a name that is not among the known fields of the mapping at a path.
func (d *decoder) unknownField(path, name string, known []string) error {
	what := "field"
	if path != "" {
		what = "field of " + path
	}
	if len(d.errs) < maxErrors { // later errors are only counted
		if hint := d.fieldHint(sectionOf(path), name, known); hint != "" {
			return fmt.Errorf("unknown %s %q: %s", what, name, hint)
		}
	}
	return suggest.Unknown(what, name, known)
}

// fieldHint points to the field that a name stands for, in any section. It returns "" if there is none.
func (d *decoder) fieldHint(section, name string, known []string) string {
	if field, value, ok := strings.Cut(name, ":"); ok && slices.Contains(known, field) {
		return fmt.Sprintf("YAML needs a space after the colon, as in %s: %s", field, value)
	}
	all := d.places()
	here := func(p place) bool { return p.section == section }
	respelled := func(k string) bool { return suggest.Key(k) == suggest.Key(name) }
	if !slices.ContainsFunc(all, here) || slices.ContainsFunc(known, respelled) {
		return ""
	}
	meant := slices.DeleteFunc(all, func(p place) bool {
		// The fields of a published result have common names, but configure nothing.
		published := strings.HasPrefix(p.section, "reported") && !strings.HasPrefix(section, "reported")
		// A field of a subsection may be indented too far, but is not meant for another part of the file.
		unrelated := strings.Contains(section, ".") && !strings.HasPrefix(section, p.section)
		// The args and env of a system are not meant for an application.
		ofApplication := p.section == "application" && section == "systems[]"
		return published || ofApplication || unrelated || !p.isCalled(name) || here(p) && !slices.Contains(known, p.name)
	})
	if i := slices.IndexFunc(meant, here); i >= 0 {
		if meant[i].path() == "faults[].fault" {
			return "the field fault has both the kind and the target, as in fault: kill(leader)"
		}
		return fmt.Sprintf("did you mean %q?", meant[i].name)
	}
	var choices []string
	for _, p := range likeliest(meant, section, name) {
		choices = append(choices, p.describe())
	}
	if len(choices) > 0 {
		return "did you mean " + strings.Join(choices, ", or ") + "?"
	}
	return d.settingHint(section, name, known)
}

// likeliest narrows down the fields that a name in a section may stand for.
func likeliest(all []place, section, name string) []place {
	for _, unlikely := range []func(place) bool{
		func(p place) bool { return p.name != name },
		func(p place) bool { return strings.Contains(p.section, ".") && parent(p.section) != section },
	} {
		if left := slices.DeleteFunc(slices.Clone(all), unlikely); len(left) > 0 {
			all = left
		}
	}
	return all
}

// describe gives the path of the field for --set, and its form in a file.
func (p place) describe() string {
	if p.section == "" {
		return p.name + " at the top level"
	}
	form := p.name + ": …"
	for _, step := range slices.Backward(strings.Split(p.section, ".")) {
		if list, ok := strings.CutSuffix(step, "[]"); ok {
			form = list + ": [{" + form + "}]"
		} else {
			form = step + ": {" + form + "}"
		}
	}
	return strings.ReplaceAll(p.path(), "[]", "[0]") + ", as in " + form
}

// settingHint names the systems that have a setting, or returns "" if none has it.
func (d *decoder) settingHint(section, name string, known []string) string {
	var systems []string
	for _, e := range d.cat.Systems {
		if slices.Contains(e.Settings, name) {
			systems = append(systems, e.Name)
		}
	}
	switch {
	case len(systems) == 0:
		return ""
	case section == "systems[]":
		return fmt.Sprintf("it is a setting of %s, and this system has %s", humanize.All(systems), strings.Join(known, ", "))
	}
	return fmt.Sprintf("it is a setting of a system, as in systems: [{system: %s, %s: …}]", systems[0], name)
}

// mappingHint shows a value that was given for a whole section in the first fields that accept it, or returns "".
func (d *decoder) mappingHint(path string, n *yaml.Node) string {
	if n.Kind != yaml.ScalarNode || len(d.errs) >= maxErrors {
		return ""
	}
	var forms []string
	for _, p := range d.places() {
		if s := p.shape(); p.section != sectionOf(path) || s.schema == nil || s.name == "string" {
			continue
		}
		trial := &decoder{cat: d.cat, timing: d.timing, at: map[string]*yaml.Node{"": n}, bad: map[string]bool{}}
		if p.read(trial, p.path(), n); len(trial.errs) == 0 {
			forms = append(forms, fmt.Sprintf("{%s: %s}", p.name, n.Value))
		}
	}
	return strings.Join(forms[:min(2, len(forms))], " or ")
}
