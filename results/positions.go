package results

import (
	"errors"
	"io/fs"
	"path/filepath"
	"time"
)

// Positions is how much of its log each node had applied at one time. The slices follow the order of [Facts].Nodes.
// The unit is the system's own, such as entries or bytes, so only nodes of the same replica set can be compared.
type Positions struct {
	At      time.Duration `json:"at_ns"`
	Applied []uint64      `json:"applied"` // 0 if the node was down, did not respond, or has no position
	// Committed is what each node knew to be committed. It is empty if that was never more than Applied.
	Committed []uint64 `json:"committed,omitempty"`
	// Digests has the digest of each node at its Applied. It is empty if no node reported one.
	Digests []uint64 `json:"digests,omitempty"`
	// Age is how long before At each position was requested. It is empty if the positions were read directly.
	Age     []time.Duration `json:"age_ns,omitempty"`
	Leaders []string        `json:"leaders,omitempty"` // of each replica set that had one
	// Silent has the servers whose polls gave neither a status nor a position. They may have been running all the same.
	Silent []string `json:"silent,omitempty"`
}

// RecordPositions writes the trial's positions.jsonl, unless there are none.
func (t *Trial) RecordPositions(all []Positions) error {
	if len(all) == 0 {
		return nil
	}
	return writeLines(filepath.Join(t.dir, PositionsFile), "positions", all)
}

// ReadPositions reads a trial's positions.jsonl. If there is no such file, the trial has no positions.
func ReadPositions(path string) ([]Positions, error) {
	all, err := readLines[Positions](path, "positions")
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	return all, err
}
