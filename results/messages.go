package results

import "time"

// Messages says how the messages of a trial were consumed.
type Messages struct {
	// Consumed means that consumers ran during the load. Otherwise all messages stayed in the broker until the drain.
	Consumed bool `json:"consumed"`
	// Drained means that the broker delivered every confirmed message, or said that it had no more. Only then is
	// a missing message lost.
	Drained    bool          `json:"drained"`
	Drain      time.Duration `json:"drain_ns"`              // how long the drain took
	DrainError string        `json:"drain_error,omitempty"` // why it did not complete
}
