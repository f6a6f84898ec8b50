package bench

import (
	"fmt"
	"time"
)

// A StageRecord is what happened in one stage of a long sequence.
type StageRecord struct {
	Start    time.Duration `json:"start_ns"`
	Targets  string        `json:"targets,omitempty"` // such as "leader n3"; without the nodes that the fault names
	Evidence string        `json:"evidence,omitempty"`
}

// When returns the start of the stage for a timeline.
func (r StageRecord) When() string { return fmt.Sprintf("%.2f s", r.Start.Seconds()) }

// Describe returns the text of the stage with the nodes that it chose.
func (r StageRecord) Describe(s fmt.Stringer) string {
	if r.Targets == "" {
		return s.String()
	}
	return s.String() + " (" + r.Targets + ")"
}
