package reference

import (
	"cmp"
	_ "embed"
	"encoding"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
)

//go:embed resultfields.txt
var descriptions string

// A fieldWriter writes tables of fields. Names and types come from the code by reflection, and
// descriptions from resultfields.txt.
type fieldWriter struct {
	page    *page
	headers map[string]string // by section: the heading, then optional sentences
	texts   map[string]string // by "section field"
	used    map[string]bool   // the keys of texts that were looked up
	written map[reflect.Type]bool
	cache   bool // the file has only the fields that are described
	errs    []error
}

func newFieldWriter(p *page) *fieldWriter {
	w := &fieldWriter{page: p, headers: map[string]string{}, texts: map[string]string{}, used: map[string]bool{}, written: map[reflect.Type]bool{}}
	section := ""
	for line := range strings.Lines(descriptions) {
		line = strings.TrimSpace(line)
		if rest, ok := strings.CutPrefix(line, "["); ok {
			section, rest, _ = strings.Cut(rest, "]")
			w.headers[section] = strings.TrimSpace(rest)
		} else if name, text, ok := strings.Cut(line, ": "); ok && line[0] != '#' {
			w.texts[section+" "+name] = text
		}
	}
	return w
}

// finish reports missing and obsolete descriptions.
func (w *fieldWriter) finish() error {
	for _, key := range slices.Sorted(maps.Keys(w.texts)) {
		if !w.used[key] {
			w.errs = append(w.errs, fmt.Errorf("resultfields.txt describes %s, which does not exist", key))
		}
	}
	return errors.Join(w.errs...)
}

func (w *fieldWriter) describe(section, field string) string {
	key := section + " " + field
	if w.used[key] = true; w.texts[key] == "" {
		w.errs = append(w.errs, fmt.Errorf("resultfields.txt needs a description of %s in [%s]", field, section))
	}
	return w.texts[key]
}

func (w *fieldWriter) title(section string) string {
	title, _, _ := strings.Cut(w.headers[section], ". ")
	return title
}

func (w *fieldWriter) section(level int, section string) {
	w.page.heading(level, w.title(section))
	if _, intro, ok := strings.Cut(w.headers[section], ". "); ok {
		w.page.paragraph(intro)
	}
}

func (w *fieldWriter) csv(file string, columns []string) {
	w.section(2, file)
	var rows [][]string
	for _, c := range columns {
		rows = append(rows, []string{code(c), w.describe(file, c)})
	}
	w.page.table([]string{"Column", "Description"}, rows)
}

// parquet documents the columns of a Parquet file. The row type is unexported, so it is found by
// reflection on the writer's buffer.
func (w *fieldWriter) parquet(file string, writer reflect.Type) {
	w.section(2, file)
	var rows [][]string
	for buffer := range writer.Fields() {
		if k := buffer.Type.Kind(); k != reflect.Array && k != reflect.Slice || buffer.Type.Elem().Kind() != reflect.Struct {
			continue
		}
		for f := range buffer.Type.Elem().Fields() {
			name, _, _ := strings.Cut(f.Tag.Get("parquet"), ",")
			typ := strings.NewReplacer("*", "nullable ", "[]", "list of ").Replace(f.Type.String())
			rows = append(rows, []string{code(name), typ, w.describe(file, name)})
		}
	}
	w.page.table([]string{"Column", "Type", "Description"}, rows)
}

// object writes the field table of a JSON file, followed by tables for the nested objects that are not
// documented yet.
func (w *fieldWriter) object(root reflect.Type) {
	level := 2
	for queue := []reflect.Type{root}; len(queue) > 0; queue, level = queue[1:], 3 {
		t := queue[0]
		if w.written[t] {
			continue
		}
		w.written[t] = true
		w.section(level, t.String())
		w.page.table([]string{"Field", "Type", "Description"}, w.rows(t, "", &queue))
	}
}

// rows returns a row for each documented field of t, and for the fields of the nested objects that have no heading.
func (w *fieldWriter) rows(t reflect.Type, prefix string, queue *[]reflect.Type) (rows [][]string) {
	for _, f := range jsonFields(t) {
		if w.cache && w.texts[f.owner.String()+" "+f.name] == "" {
			continue
		}
		text := w.describe(f.owner.String(), f.name)
		if text == "-" {
			continue
		}
		var objects []reflect.Type
		typ := w.typeName(f.typ, &objects)
		rows = append(rows, []string{code(prefix + f.name), typ, text})
		if len(objects) > 0 && w.title(objects[0].String()) == "" {
			w.written[objects[0]] = true
			rows = append(rows, w.rows(objects[0], prefix+f.name+elements(f.typ)+".", queue)...)
		} else {
			*queue = append(*queue, objects...)
		}
	}
	return rows
}

// elements returns what a path of jq needs to reach the objects in a field of type t.
func elements(t reflect.Type) string {
	if k := t.Kind(); k == reflect.Slice || k == reflect.Map {
		return "[]"
	}
	return ""
}

// typeName returns the JSON type of t, and adds the objects that it contains to the queue.
func (w *fieldWriter) typeName(t reflect.Type, queue *[]reflect.Type) string {
	switch k := t.Kind(); {
	case k == reflect.Pointer:
		return w.typeName(t.Elem(), queue)
	case t.String() == "time.Time":
		return "RFC 3339 time"
	case k == reflect.String, t.Implements(reflect.TypeFor[encoding.TextMarshaler]()):
		return "string"
	case k == reflect.Slice, k == reflect.Array:
		return "list of " + w.typeName(t.Elem(), queue)
	case k == reflect.Map:
		return "map to " + w.typeName(t.Elem(), queue)
	case k == reflect.Struct:
		*queue = append(*queue, t)
		if title := w.title(t.String()); title != "" {
			return link(title, title)
		}
		return "object"
	case k == reflect.Bool:
		return "boolean"
	case k == reflect.Float64:
		return "number"
	}
	return "integer"
}

type jsonField struct {
	name       string
	typ, owner reflect.Type
}

// jsonFields returns the fields that encoding/json writes, with embedded structs flattened.
func jsonFields(t reflect.Type) (all []jsonField) {
	for f := range t.Fields() {
		name, _, _ := strings.Cut(f.Tag.Get("json"), ",")
		switch {
		case f.Anonymous && name == "":
			all = append(all, jsonFields(f.Type)...)
		case strings.HasSuffix(f.Tag.Get("json"), ",embed"): // a map whose keys are fields
			all = append(all, jsonField{"NAME", f.Type.Elem(), t})
		case f.IsExported() && name != "-":
			all = append(all, jsonField{cmp.Or(name, f.Name), f.Type, t})
		}
	}
	return all
}
