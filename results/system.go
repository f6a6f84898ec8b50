package results

import (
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
