package results

import "time"

// Replicas compares the data of all replicas at the end of a trial. Each was read from the node's own
// storage.
type Replicas struct {
	// Reference is the node that the others are compared with: the leader, if it could be read.
	Reference string        `json:"reference"`
	Waited    time.Duration `json:"waited_ns"` // from the end of the load to the last comparison
	Nodes     []Replica     `json:"nodes"`
}

// A Replica is the difference between one node's data and the reference's.
type Replica struct {
	Node      string `json:"node"`
	Keys      int    `json:"keys"`
	Missing   int    `json:"missing,omitempty"`   // keys that only the reference has
	Extra     int    `json:"extra,omitempty"`     // keys that only this node has
	Different int    `json:"different,omitempty"` // keys with different values
	Example   uint64 `json:"example,omitempty"`   // the lowest missing, extra or different key
	Error     string `json:"error,omitempty"`     // why the node could not be read

	// InMajority means that the node differs from the reference, but that a majority of the replicas hold its data.
	InMajority bool `json:"in_majority,omitempty"`

	// Reference is set in a sharded system. It is the node of the same shard that this one is compared with.
	Reference string `json:"reference,omitempty"`
}

// Differs reports whether the node was read and its data differs from the reference's.
func (r Replica) Differs() bool { return r.Missing+r.Extra+r.Different > 0 }

// Keys of [Facts].Notes that the analysis reads.
const (
	NoteConverged     = "converged"                    // how the wait for convergence ended; absent if there was none
	NoteReadBackError = "first error of the read back" // an error of the final reads

	NoteUnusableResponses = "unusable responses" // the malformed responses of Maelstrom nodes
	NoteGoroutinesLeft    = "goroutines left"    // the goroutines that outlived a trial in virtual time
	NoteFinding           = "finding"            // what nines explore found in the trial, if no consistency check shows it
)
