package reference

import (
	"encoding/json"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"nines/testbed/support/golden"
)

func TestMissingDescriptionIsAnError(t *testing.T) {
	type undocumented struct {
		Speed int `json:"speed"`
	}
	w := newFieldWriter(newPage("Test"))
	jsonOf[undocumented](w)
	err := w.finish()
	if err == nil {
		t.Fatal("got no error")
	}
	// Every description is unused here, so the error has a line for each.
	messages := golden.Open(t)
	for _, field := range []string{"speed", "results.Manifest seed"} {
		lines := strings.Split(err.Error(), "\n")
		i := slices.IndexFunc(lines, regexp.MustCompile(field+`\b`).MatchString)
		if i < 0 {
			t.Fatalf("the error does not name %s: %v", field, err)
		}
		messages.Check(t, field, lines[i])
	}
}

// TestNamesMatchTheEncoder checks the documented field names against the JSON encoder's output.
func TestNamesMatchTheEncoder(t *testing.T) {
	w := newFieldWriter(newPage("Test"))
	for _, f := range slices.Concat(runFiles(), trialFiles(), commandFiles()) {
		if f.fields != nil {
			f.fields(w)
		}
	}
	if len(w.written) < 50 {
		t.Fatalf("found only %d types", len(w.written))
	}
	for typ := range w.written {
		data, err := json.Marshal(reflect.New(typ).Interface())
		if err != nil {
			t.Fatal(err)
		}
		var object map[string]any
		if err := json.Unmarshal(data, &object); err != nil {
			t.Errorf("%v is documented as an object: %v", typ, err)
		}
		for key := range object {
			if !slices.ContainsFunc(jsonFields(typ), func(f jsonField) bool { return f.name == key }) {
				t.Errorf("%v writes %s, which is not documented", typ, key)
			}
		}
	}
}
