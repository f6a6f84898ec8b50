package bench

import (
	"fmt"
	"slices"
	"strconv"
	"time"
)

// WireNames says how a trial's keys and values were written in the requests to a driver or a Maelstrom
// node, so that an explanation has the text that the process's log has.
type WireNames struct {
	// KeyPrefix is set if keys and values are 16 hexadecimal digits. It precedes those of a key.
	KeyPrefix string `json:"key_prefix,omitempty"`
	// Keys has the number that was sent in place of each key, if it differs.
	Keys map[uint64]uint64 `json:"keys,omitempty"`
	// Values lists value IDs. The first was sent as 1, the second as 2, and so on.
	Values []uint64 `json:"values,omitempty"`
	// Redirects says which nodes got the requests of sessions that try several, in the order of time.
	Redirects []Redirect `json:"redirects,omitempty"`
}

// A Redirect says that the reads or the writes of a node's sessions went to another node, or to their own again.
type Redirect struct {
	Since  time.Duration `json:"since_ns"` // it applies to the operations that ended from then on
	Node   uint16        `json:"node"`     // as in Sample.Node
	Writes bool          `json:"writes"`
	To     uint16        `json:"to"`
}

// NodeOf returns the node that answered an operation or, if its outcome is unknown, that got it last. w may be nil.
func (w *WireNames) NodeOf(s *Sample) uint16 {
	if w == nil || s.Outcome != OK && s.Outcome != Unknown {
		return s.Node
	}
	for _, r := range slices.Backward(w.Redirects) {
		if r.Since <= s.Done && r.Node == s.Node && r.Writes == (s.Kind == Write) {
			return r.To
		}
	}
	return s.Node
}

func (w *WireNames) key(k uint64) string {
	if w.KeyPrefix != "" {
		return fmt.Sprintf("%s%016x", w.KeyPrefix, k)
	}
	if sent, ok := w.Keys[k]; ok {
		k = sent
	}
	return strconv.FormatUint(k, 10)
}

func (w *WireNames) value(v uint64) string {
	switch i := slices.Index(w.Values, v); {
	case v == IdleValue:
		return "no value"
	case v == CorruptValue:
		return "corrupt data"
	case w.KeyPrefix != "":
		return fmt.Sprintf("%016x", v)
	case i >= 0:
		return strconv.Itoa(i + 1)
	}
	return "a value that was never sent"
}
