package txn

import (
	"context"
	"fmt"
	"strings"
	"time"

	"nines/bench"
)

// Verdict says whether a history passed a check.
type Verdict string

// The verdicts. Unknown is never a pass.
const (
	OK      Verdict = "ok"
	Illegal Verdict = "illegal"
	Unknown Verdict = "unknown"
)

// Options configure a check. The zero value is valid.
type Options struct {
	Level Level
	Nodes []string     // node names for explanations, by Sample.Node; the default is "n" plus the index
	Names *bench.Names // names of keys, values and sessions for explanations; nil prints numbers
	// Whole is set if the samples are only a prefix of the history, up to the first violation, with
	// later responses counted as unanswered. It holds the complete history, for use in explanations.
	Whole []bench.Sample
}

// Result is the outcome of a check.
type Result struct {
	Verdict   Verdict
	Why       string    // explanation; for a violation, of the first anomaly
	Anomalies []Anomaly // one per name, the simplest first
	Txns      int       // number of transactions checked
	Keys      int       // number of distinct keys in them
	Lost      []int     // set by [Durable]: for each acknowledged append that is missing, its sample's index
}

// An Anomaly is a violation of the isolation level, with the smallest witness found.
type Anomaly struct {
	Name    string // as in the literature, such as G1a or G-single-realtime
	Why     string // explanation
	Bad     []int  // sample indices of the witness, the transactions in Picture
	Picture Picture
	Count   int // occurrences; always 1 for cycles, which overlap too much to count
}

// A Picture is a witness as a graph, for display.
type Picture struct {
	Nodes []Node `json:"nodes"`
	Edges []Edge `json:"edges,omitempty"`
}

// A Node is an operation of a picture.
type Node struct {
	Name  string        `json:"name"`  // T1, T2 and so on, as in the explanation
	Who   string        `json:"who"`   // session and node
	What  []string      `json:"what"`  // its relevant micro-operations and results
	Fate  string        `json:"fate"`  // its outcome
	Sent  time.Duration `json:"sent"`  // in ns since the base instant
	Done  time.Duration `json:"done"`  // like Sent; bench.Never if it was not answered
	Index int           `json:"index"` // index of its sample
}

// An Edge says why one operation of a picture comes before another.
type Edge struct {
	From  int    `json:"from"` // index of a node
	To    int    `json:"to"`
	Kind  string `json:"kind"`  // ww, wr, rw, process or real time
	Label string `json:"label"` // a few words
	Why   string `json:"why"`   // a sentence
}

// Check reports whether transactions on lists and registers satisfy the isolation level, as defined in
// the package comment. The samples may be in any order. A plain operation on a key that transactions use
// counts as a transaction.
func Check(ctx context.Context, samples []bench.Sample, records []bench.TxnRecord, opts Options) Result {
	h, why := newHistory(samples, records, opts)
	if why != "" {
		return Result{Verdict: Unknown, Why: why}
	}
	phases := []func(){h.readLists, h.orderLists, h.readRegisters, h.link}
	switch {
	case h.ambiguous != "":
		phases = []func(){h.tryAll}
	case h.Level == ReadCommitted:
		phases = append(phases, h.cycles)
	case h.Level == SnapshotIsolation:
		phases = append(phases, h.checkSnapshots)
	default:
		phases = append(phases, h.cycles, h.findSerialOrder)
	}
	for _, phase := range phases {
		if err := ctx.Err(); err != nil {
			return Result{Verdict: Unknown, Why: "the check was stopped: " + err.Error()}
		}
		phase()
	}
	return h.result()
}

func (h *history) result() Result {
	r := Result{Verdict: OK, Anomalies: h.anomalies}
	for i := range h.ops {
		if h.ops[i].happened {
			r.Txns++
		}
	}
	for i := range h.keys {
		if h.keys[i].use == asList || h.keys[i].use == asRegister {
			r.Keys++
		}
	}
	if len(r.Anomalies) == 0 && h.undecided != "" {
		r.Verdict, r.Why = Unknown, h.undecided
		return r
	}
	if len(r.Anomalies) == 0 {
		r.Why = fmt.Sprintf("%d transactions on %d keys show no anomaly", r.Txns, r.Keys)
		return r
	}
	r.Verdict, r.Why = Illegal, r.Anomalies[0].Why
	var more []string
	for i, a := range r.Anomalies {
		switch {
		case i > 0 && a.Count > 1:
			more = append(more, fmt.Sprintf("%s (%d)", a.Name, a.Count))
		case i > 0:
			more = append(more, a.Name)
		case a.Count > 1:
			more = append(more, fmt.Sprintf("%d more of this kind", a.Count-1))
		}
	}
	if len(more) > 0 {
		r.Why += "; also found: " + strings.Join(more, ", ")
	}
	return r
}

// none stands for no operation, key or element.
const none int32 = -1
