package verdict

import (
	"fmt"
	"slices"

	"nines/analysis/internal/record"
	"nines/bench"
)

// A history in which no operation returned data has no violation, whatever the system did. A check
// that examined such a history is therefore n/a, not ok.

// withoutEmptyPasses turns the checks that passed without evidence into n/a. If that leaves an imported
// history unchecked although it was meant to be checked, its main check is inconclusive.
func (t *trial) withoutEmptyPasses(checks []Check) []Check {
	main, own := "linearizable", t.objectCheck()
	switch {
	case own != nil:
		main = own.name
	case t.Facts.Txns:
		main = "isolated"
	}
	empty := t.parts == nil && (own != nil || t.Facts.Txns) && !t.returnedData()
	for i := range checks {
		if c := &checks[i]; empty && c.Verdict == VerdictOK && (c.Name == main || c.Name == "bank") {
			c.Verdict, c.Why = VerdictNA, "no operation returned data, so there was nothing to check"
		}
	}
	if !t.expectsVerdict() {
		return checks
	}
	c := &checks[slices.IndexFunc(checks, func(c Check) bool { return c.Name == main })]
	switch {
	case c.Verdict != VerdictNA:
	case own != nil && !empty:
		c.Verdict, c.Why = VerdictUnknown, fmt.Sprintf("there is no check of %s at the level %s: use --check strict", t.Facts.Object, t.level())
	case empty || worst(checks) == VerdictNA:
		c.Verdict = VerdictUnknown
	}
	return checks
}

// expectsVerdict reports whether an imported history was meant to be checked. One that consists of plain
// writes, some of which succeeded, is taken as a performance test unless the user named a check.
func (t *trial) expectsVerdict() bool {
	e := t.Facts.Elsewhere
	if e == nil || !t.Facts.Guarantees.Linearizable() {
		return false
	}
	return e.CheckNamed || slices.ContainsFunc(t.Samples, func(s bench.Sample) bool { return s.Kind != bench.Write }) ||
		!slices.ContainsFunc(t.Samples, func(s bench.Sample) bool { return s.Outcome == bench.OK })
}

// returnedData reports whether a successful operation, other than a probe, revealed any state.
func (t *trial) returnedData() bool {
	reads := func(m bench.Micro) bool { return m.Kind != bench.Write && m.Kind != bench.Append }
	return slices.ContainsFunc(t.Txns, func(r bench.TxnRecord) bool { return r.Reply != nil && slices.ContainsFunc(r.Txn.Micros, reads) }) ||
		slices.ContainsFunc(t.Samples, func(s bench.Sample) bool {
			return s.Class != bench.Probe && record.FoundValue(&s)
		})
}
