package verdict

import (
	"math"

	"nines/analysis/internal/number"
	"nines/analysis/txn"
)

// A Verdict is the result of a consistency check.
type Verdict string

// The verdicts. Unknown is never a pass.
const (
	VerdictOK      Verdict = "ok"
	VerdictIllegal Verdict = "illegal"
	VerdictUnknown Verdict = "unknown"
	VerdictNA      Verdict = "n/a" // the system does not claim the guarantee; neither a pass nor a failure
)

// A Check is the result of one consistency check of the history.
type Check struct {
	Name    string  `json:"name"` // such as linearizable, durable, agreement, isolated, bank or atomic
	Verdict Verdict `json:"verdict"`
	Why     string  `json:"why"`

	// If the system does not guarantee the property in this trial, Verdict is n/a, Waiver says why, and
	// Observed is the result that the check had.
	Observed Verdict `json:"observed,omitempty"`
	Waiver   string  `json:"waiver,omitempty"`

	Isolation *Isolation `json:"isolation,omitempty"` // set only by the check named "isolated"

	// Details of a violation or an observed anomaly, where known:
	Keys     int            `json:"keys,omitempty"`     // number of keys with lost writes, or of locks with two holders
	Lost     int            `json:"lost,omitempty"`     // number of acknowledged writes that are shown to be lost
	Unstored int            `json:"unstored,omitempty"` // of those, how many only the application can have lost
	Reads    *ReadAnomalies `json:"reads,omitempty"`    // set if the history is not linearizable
	Fault    string         `json:"fault,omitempty"`    // the fault that most likely caused it, judging by time
	Leaders  string         `json:"leaders,omitempty"`  // the leaders while the witness's operations ran
	Anomaly  string         `json:"anomaly,omitempty"`  // the anomaly's name in the literature
	Under    string         `json:"under,omitempty"`    // the faults that were active, in words
	Witness  []Witness      `json:"witness,omitempty"`  // the operations that prove it, sorted by send time
	Picture  *Picture       `json:"picture,omitempty"`  // a diagram of these operations
	Around   []string       `json:"around,omitempty"`   // for an imported history: a text diagram of the witness, marked *, and nearby operations
}

// Picture shows how the operations of a witness contradict each other.
type Picture = txn.Picture

// Participant is the class of a [Witness] that is not an operation, but the outcome that a participant
// learned for a transaction. It has no session.
const Participant = "participant"

// ViaApplication is the node of a [Witness] that was a request to the user's application.
const ViaApplication = "application"

// A Witness is one of the operations that prove a violation.
type Witness struct {
	Name    string    `json:"name,omitempty"` // its label in the explanation and the picture
	What    string    `json:"what"`
	Node    string    `json:"node"`
	Role    string    `json:"role,omitempty"` // the node's role when the operation was sent
	Session uint64    `json:"session"`
	Class   string    `json:"class"`
	Outcome string    `json:"outcome"`
	Sent    number.MS `json:"sent_ms"` // since the base instant
	Done    number.MS `json:"done_ms"` // +Inf if it was not answered
	Under   string    `json:"under"`   // the faults that were active

	// For an imported history, in the notation of its file:
	Who  string `json:"who,omitempty"`  // the session
	When string `json:"when,omitempty"` // the start and end times
}

// FirstIllegal returns the failed consistency check whose violation was complete first, and the names of
// the other failed checks, which may have found the same violation. first is nil if none failed.
func FirstIllegal(checks []Check) (first *Check, others []string) {
	for i := range checks {
		if c := &checks[i]; c.Verdict == VerdictIllegal && (first == nil || c.completedAt() < first.completedAt()) {
			first = c
		}
	}
	for i := range checks {
		if c := &checks[i]; c.Verdict == VerdictIllegal && c != first {
			others = append(others, c.Name)
		}
	}
	return first, others
}

// completedAt returns the time of the last response in the check's witness.
func (c *Check) completedAt() (at number.MS) {
	at = number.MS(math.Inf(-1))
	for i := range c.Witness {
		if w := &c.Witness[i]; !math.IsInf(float64(w.Done), 0) {
			at = max(at, w.Done)
		}
	}
	return at
}
