package results

import (
	"fmt"
	"reflect"
	"strings"

	"nines/results/measure/quorum"
)

// Design is what a system declares about how it works, so that nothing has to be inferred from its name.
type Design struct {
	// Synchronous means that it is correct only if messages arrive in time, and so not in a network partition.
	Synchronous bool `json:"synchronous,omitempty"`
	// PrimaryAlone means that a shard's primary accepts writes without any replica, and that a majority of the
	// primaries elects its successor.
	PrimaryAlone bool `json:"primary_alone,omitempty"`
	// ScenarioTiming means that a real server takes its election timeout from the scenario.
	ScenarioTiming bool `json:"scenario_timing,omitempty"`
	// Quorum says which nodes of the cluster, or of each shard, it needs to accept writes.
	Quorum quorum.Rule `json:"quorum,omitzero"`
}

const maelstromPrefix = "--maelstrom "

// MaelstromSystem returns the name of the system that the flag --maelstrom defines with a command. Such a system has
// the text of a system file, but no file. Its name takes the place of the path in scenarios and messages.
func MaelstromSystem(command string) string { return maelstromPrefix + command }

// MaelstromCommand reverses [MaelstromSystem]. ok is false for the name of any other system.
func MaelstromCommand(name string) (command string, ok bool) {
	return strings.CutPrefix(name, maelstromPrefix)
}

// NoteDuplicates is the key of the note in which a trial says why it did not resend writes.
const NoteDuplicates = "duplicates"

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

// An Implementation describes the code behind an in-process system.
type Implementation struct {
	Origin Origin `json:"origin,omitempty"`
	// Lacks has the settings, as NAME=VALUE, that a scorecard gives the system and that the trial did not have.
	Lacks []string `json:"lacks,omitempty"`
	// OwnFiles means that in-process nodes wrote ordinary files, whose fsyncs were neither counted nor modeled.
	OwnFiles bool `json:"own_files,omitempty"`
	// Qualifiers are the conditions that change the rank of the system, as it declares them.
	Qualifiers []string `json:"qualifiers,omitempty"`
}

// An Origin says who wrote a system. It is empty for a system that is neither of the two below.
type Origin string

// The origins.
const (
	Library   Origin = "library"   // an adapter around a library
	Reference Origin = "reference" // a protocol that was written for nines
)
