package results

import (
	"fmt"
	"reflect"
)

// A Departure is an option of a library that an adapter runs with another value than the library's default.
type Departure struct {
	Option  string `json:"option"` // as the library names it
	Value   string `json:"value"`
	Default string `json:"default"`
}

// Departures compares the exported fields of two configuration structs, in the order of their declaration.
func Departures[Config any](effective, defaults Config) []Departure {
	var all []Departure
	for field, value := range reflect.ValueOf(effective).Fields() {
		byDefault := reflect.ValueOf(defaults).FieldByIndex(field.Index)
		if field.IsExported() && !reflect.DeepEqual(value.Interface(), byDefault.Interface()) {
			all = append(all, Departure{Option: field.Name, Value: fmt.Sprint(value), Default: fmt.Sprint(byDefault)})
		}
	}
	return all
}
