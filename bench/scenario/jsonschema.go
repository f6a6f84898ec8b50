package scenario

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
)

// A Field documents one field of a scenario file.
type Field struct {
	Path        string // such as load.rate, or faults[].at for a field of a list's items
	Type        string
	Required    bool
	Default     string // a YAML value in backquotes, or a phrase; empty if there is none
	Description string
}

// Fields documents every field of a scenario file except the settings of individual systems.
func Fields(cat Catalog) ([]Field, error) {
	d, _ := describe(&cat)
	return d.fields, errors.Join(d.errs...)
}

// JSONSchema returns a JSON Schema (draft 7) of scenario files, for editors. It covers names, types
// and ranges. [Parse] also checks how fields relate to each other.
func JSONSchema(cat Catalog) ([]byte, error) {
	d, root := describe(&cat)
	if err := errors.Join(d.errs...); err != nil {
		return nil, err
	}
	data, err := json.MarshalIndent(root, "", "  ")
	return append(data, '\n'), err
}

// A describer derives the JSON Schema and the field reference from the declarations of the fields.
type describer struct {
	cat    *Catalog
	fields []Field
	axes   keywords // the JSON Schema properties of the matrix field
	errs   []error
}

func describe(cat *Catalog) (*describer, keywords) {
	d := &describer{cat: cat, axes: keywords{}}
	s := schema(defaults(), cat).shape()
	root := d.mapping("", "#", &s)
	root["$schema"], root["title"], root["type"] = "http://json-schema.org/draft-07/schema#", "nines scenario", "object"
	root["patternProperties"] = keywords{"^x-": keywords{"description": "Ignored. Use it to hold YAML anchors."}}

	d.axes[together] = keywords{
		"description": "Fields that vary in step: a list of mappings from paths to values.",
		"type":        "array", "minItems": 1, "items": keywords{"type": "object"},
	}
	maps.Copy(root["properties"].(keywords)["matrix"].(keywords), keywords{
		"properties":           d.axes,
		"patternProperties":    keywords{`\[|^(systems|faults|load\.knee|application\.[a-z]+)\.`: keywords{"type": "array", "minItems": 1}},
		"additionalProperties": false,
	})
	return d, root
}

// value returns the schema of the value at a path. ref is the JSON pointer to that schema.
func (d *describer) value(path, ref string, s *shape) keywords {
	switch {
	case s.item != nil:
		inner := s.item.shape()
		item := d.value(path+"[]", ref+"/anyOf/0/items", &inner)
		single := keywords{"$ref": ref + "/anyOf/0/items"} // a single item may be written without list brackets
		return anyOf(keywords{"type": []string{"array", "null"}, "items": item}, single)
	case path == "systems[]":
		return d.system(ref, s)
	case s.fields != nil:
		return d.mapping(path, ref, s)
	}
	return maps.Clone(s.schema)
}

func (d *describer) mapping(path, ref string, s *shape) keywords {
	properties := keywords{}
	for _, f := range s.fields {
		at := join(path, f.name)
		if err := f.checkDeclaration(); err != nil {
			d.errs = append(d.errs, fmt.Errorf("scenario field %s: %w", at, err))
			continue
		}
		inner, pointer, inList := f.shape(), ref+"/properties/"+f.name, strings.Contains(at, "[]")
		isRecorded := !f.isOmitted() // before documentedDefault changes the variable
		entry := Field{Path: at, Type: inner.name, Required: f.required, Default: f.documentedDefault(), Description: f.about}
		d.fields = append(d.fields, entry)

		k := d.value(at, pointer, &inner)
		k["description"] = entry.Description
		if entry.Default != "" {
			k["description"] = entry.Description + " Default: " + entry.Default + "."
		}
		if isRecorded && !inList && f.byDefault.isConstant() { // an editor may insert it, so it must be right in any scenario
			k["default"] = jsonValue(f.generalDefault())
		}
		properties[f.name] = k
		if !inList && !f.fixed {
			d.axes[at] = keywords{"description": "Values of " + at + ".", "type": "array", "minItems": 1, "items": keywords{"$ref": pointer}}
		}
	}
	k := keywords{"type": []string{"object", "null"}, "properties": properties, "additionalProperties": false}
	if required := requiredNames(s.fields); required != nil {
		k["required"] = required
	}
	return k
}

// jsonValue returns a scalar for JSON, in which a number has no quotes.
func jsonValue(text string) any {
	if json.Valid([]byte(text)) {
		return json.RawMessage(text)
	}
	return text
}

// system returns the schema of an item of systems: a name, or a mapping whose fields depend on the name.
func (d *describer) system(ref string, s *shape) keywords {
	common := d.mapping("systems[]", ref+"/anyOf/1", s)["properties"].(keywords)
	name := common["system"].(keywords)
	name["enum"] = append(name["enum"].([]any), nil) // YAML reads the system "null" as null
	var cases []keywords
	for _, e := range d.cat.Systems {
		properties := keywords{}
		for field, k := range common {
			if e.Processes != nil || !slices.Contains([]string{"args", "env", "config"}, field) {
				properties[field] = keywords{"description": k.(keywords)["description"]}
			}
		}
		for _, setting := range e.Settings {
			k := scalarSchema()
			if e.Describe != nil {
				k["description"] = e.Describe(setting)
			}
			properties[setting] = k
		}
		if slices.Contains(e.Settings, upgradeTo) {
			properties[upgradeTo] = upgradeSchema(&e, properties)
		}
		names := []any{e.Name}
		for _, alias := range e.Aliases {
			names = append(names, alias)
		}
		if e.Name == "null" {
			names = append(names, nil)
		}
		cases = append(cases, keywords{
			"if":   keywords{"required": []string{"system"}, "properties": keywords{"system": keywords{"enum": names}}},
			"then": keywords{"properties": properties, "additionalProperties": false},
		})
	}
	required := requiredNames(s.fields)
	forms := []keywords{{"enum": name["enum"]}, {"type": "object", "required": required, "properties": common, "allOf": cases}}
	if d.cat.File != nil { // the settings of a system file are not known here
		path := keywords{"type": "string", "pattern": `[/\\]|\.ya?ml$`}
		withFile := keywords{"system": path}
		for field := range common {
			if field != "system" {
				withFile[field] = keywords{"$ref": ref + "/anyOf/1/properties/" + field}
			}
		}
		forms = append(forms, path, keywords{"type": "object", "required": required, "properties": withFile})
	}
	return anyOf(forms...)
}
