package verdict

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"nines/analysis/linear"
	"nines/analysis/txn"
	"nines/bench"
)

const (
	maxContextOps  = 10 // operations in a diagram
	maxMicrosShown = 4  // micro-operations shown per transaction
)

// contextDiagram draws the operations that prove a violation, and others on the same keys at that time,
// one per line in the order in which they were sent. Only the order matters, so the time axis is
// ordinal.
func (t *trial) contextDiagram(bad []int) (lines []string) {
	if t.names() == nil || len(bad) == 0 {
		return nil
	}
	records := t.txnsByID()
	keys := map[uint64]bool{}
	for _, i := range bad {
		for _, m := range microsOf(&t.Samples[i], records) {
			keys[m.Key] = true
		}
	}
	ops := t.contextOps(bad, keys, records)
	instants := t.instants(ops)
	for _, i := range ops {
		s := &t.Samples[i]
		mark := " "
		if slices.Contains(bad, i) {
			mark = "*"
		}
		lines = append(lines, fmt.Sprintf("%s %-*s %s (%s, %s)", mark, 2*len(instants), bar(s, instants),
			t.describeOnKeys(s, keys, records), t.names().Who(s.Session, t.placeOf(s)), linear.Span(s, t.names())))
	}
	return lines
}

// uses reports whether s used one of the keys.
func uses(s *bench.Sample, keys map[uint64]bool, records txnRecords) bool {
	if s.Kind != bench.Transact {
		return keys[s.Key]
	}
	return slices.ContainsFunc(microsOf(s, records), func(m bench.Micro) bool { return keys[m.Key] })
}

// contextOps returns the operations of a witness, and those on its keys that are closest to it in time.
func (t *trial) contextOps(bad []int, keys map[uint64]bool, records txnRecords) []int {
	from, to := bench.Never, -bench.Never
	for _, i := range bad {
		from, to = min(from, t.Samples[i].Sent), max(to, t.Samples[i].Sent, answeredAt(&t.Samples[i], 0))
	}
	type other struct {
		at  int
		far time.Duration // distance from the witness
	}
	var others []other
	for i := range t.Samples {
		s := &t.Samples[i]
		if s.Outcome == bench.Dropped || !uses(s, keys, records) || slices.Contains(bad, i) {
			continue
		}
		others = append(others, other{i, max(0, s.Sent-to, from-answeredAt(s, s.Sent))})
	}
	slices.SortStableFunc(others, func(a, b other) int { return cmp.Compare(a.far, b.far) })
	ops := slices.Clone(bad[max(0, len(bad)-maxContextOps):])
	for _, o := range others[:min(len(others), maxContextOps-len(ops))] {
		ops = append(ops, o.at)
	}
	slices.SortStableFunc(ops, func(a, b int) int { return cmp.Compare(t.Samples[a].Sent, t.Samples[b].Sent) })
	return slices.Compact(ops)
}

// answeredAt returns when s was answered, or the fallback if it was not.
func answeredAt(s *bench.Sample, otherwise time.Duration) time.Duration {
	if s.Outcome == bench.Unknown || s.Done == bench.Never {
		return otherwise
	}
	return s.Done
}

// instants returns the sorted, distinct times at which the operations were sent or answered.
func (t *trial) instants(ops []int) (out []time.Duration) {
	for _, i := range ops {
		s := &t.Samples[i]
		out = append(out, s.Sent, answeredAt(s, s.Sent))
	}
	slices.Sort(out)
	return slices.Compact(out)
}

// bar draws the period in which s was in flight. The bar of an unanswered operation is open-ended.
func bar(s *bench.Sample, instants []time.Duration) string {
	at, _ := slices.BinarySearch(instants, s.Sent)
	end, _ := slices.BinarySearch(instants, answeredAt(s, s.Sent))
	if answeredAt(s, bench.Never) == bench.Never {
		return strings.Repeat(" ", 2*at) + "|" + strings.Repeat("-", 2*(len(instants)-at)-1)
	}
	if at == end {
		return strings.Repeat(" ", 2*at) + "|"
	}
	return strings.Repeat(" ", 2*at) + "|" + strings.Repeat("-", 2*(end-at)-1) + "|"
}

// describeOnKeys describes what s did to the given keys, and what it read there.
func (t *trial) describeOnKeys(s *bench.Sample, keys map[uint64]bool, records txnRecords) string {
	if bench.IsMismatch(s) && s.Kind == bench.CAS || s.IsGuarded() || bench.RecordsBelief(s) {
		return t.describeOp(s)
	}
	var found []bench.Found
	if s.Outcome == bench.OK {
		found = []bench.Found{{Value: s.Result}}
	}
	if r := records[s.TxnID()]; s.Kind == bench.Transact && found != nil {
		found = nil
		if r != nil && r.Reply != nil {
			found = r.Reply.Found
		}
	}
	var parts []string
	for i, m := range microsOf(s, records) {
		if !keys[m.Key] {
			continue
		}
		if len(parts) == maxMicrosShown {
			parts = append(parts, "…")
			break
		}
		var f *bench.Found
		if i < len(found) {
			f = &found[i]
		}
		parts = append(parts, txn.Tell(m, f, t.names()))
	}
	return outcomeWord(s) + strings.Join(parts, "; ")
}

// outcomeWord returns a prefix with the outcome of s, or "" if it succeeded.
func outcomeWord(s *bench.Sample) string {
	switch {
	case bench.IsMismatch(s):
		return "no effect: "
	case s.Outcome == bench.OK:
		return ""
	}
	return s.Outcome.String() + ": "
}
