package objects

import (
	"cmp"
	"math/rand/v2"
	"slices"
	"testing"

	"nines/analysis/linear"
	"nines/analysis/txn"
	"nines/bench"
	"nines/testbed/support/golden"
)

// keyOf returns the key of an insert, in a different order than the IDs.
func keyOf(id uint64) uint64 { return id * 7 % 31 }

var aRange = object{
	draw: func(r *rand.Rand, id uint64) bench.Micro {
		switch r.IntN(8) {
		case 0:
			return bench.Micro{Kind: bench.Read, Key: keyOf(1 + r.Uint64N(12))}
		case 1, 2, 3:
			return bench.Micro{Kind: bench.Scan, Key: r.Uint64N(31), Arg: 1 + r.Uint64N(4)}
		}
		return bench.Micro{Kind: bench.Write, Key: keyOf(id), Arg: id}
	},
	step: func(state []uint64, m bench.Micro) (found bench.Found, next []uint64) {
		switch m.Kind {
		case bench.Write:
			next = append(slices.Clip(state), m.Arg)
			slices.SortFunc(next, func(a, b uint64) int { return cmp.Compare(keyOf(a), keyOf(b)) })
			return found, next
		case bench.Read:
			if i := slices.IndexFunc(state, func(id uint64) bool { return keyOf(id) == m.Key }); i >= 0 {
				found.Value = state[i]
			}
		case bench.Scan:
			for _, id := range state {
				if keyOf(id) >= m.Key && len(found.List) < int(m.Arg) {
					found.List = append(found.List, id)
				}
			}
		}
		return found, state
	},
	ends: bench.Micro{Kind: bench.Scan, Key: 0, Arg: 100},
	check: func(s []bench.Sample, r []bench.TxnRecord) (linear.Verdict, string, []int) {
		got := Scans(s, r, txn.Options{})
		var bad []int
		for _, a := range got.Anomalies {
			bad = append(bad, a.Bad...)
			for _, n := range a.Picture.Nodes {
				bad = append(bad, n.Index)
			}
		}
		return linear.Verdict(got.Verdict), got.Why, bad
	},
}

// A read of a key without an insert is left to the register check. Here it finds nothing, unless it was
// damaged.
func TestScansAgainstPorcupine(t *testing.T) {
	o := aRange
	o.check = func(s []bench.Sample, r []bench.TxnRecord) (linear.Verdict, string, []int) {
		v, why, bad := aRange.check(s, r)
		for i, x := range s { // apply the rule that the register check would enforce
			inserted := slices.ContainsFunc(s, func(w bench.Sample) bool {
				return w.Kind == bench.Write && w.Key == x.Key && w.Outcome != bench.Rejected
			})
			if v == linear.OK && x.Kind == bench.Read && x.Outcome == bench.OK && !inserted && x.Result != 0 {
				return linear.Illegal, "a read of garbage", []int{i}
			}
		}
		return v, why, bad
	}
	compareWithOracle(t, &o, 8_000, 11)
	compareWithOracle(t, &o, 1_000, 15)
}

func inserted(sent, done int, key, id uint64) event {
	return event{Kind: bench.Write, Key: key, Arg: id, sent: sent, done: done, outcome: bench.OK}
}

func scanned(sent, done int, from, n uint64, ids ...uint64) event {
	return event{Kind: bench.Scan, Key: from, Arg: n, sent: sent, done: done, outcome: bench.OK, found: bench.Found{List: ids}}
}

func TestScanViolations(t *testing.T) {
	messages := golden.Open(t)
	for _, c := range []struct {
		name    string
		events  []event
		verdict txn.Verdict
		values  string
	}{
		{"all is well", []event{inserted(1, 2, 5, 50), inserted(1, 2, 3, 30), scanned(3, 4, 1, 9, 30, 50)}, txn.OK, "1 2"},
		{"cut off", []event{inserted(1, 2, 5, 50), inserted(1, 2, 3, 30), scanned(3, 4, 1, 1, 30)}, txn.OK, ""},
		{"missed", []event{inserted(1, 2, 5, 50), inserted(1, 2, 3, 30), scanned(3, 4, 1, 9, 50)}, txn.Illegal, "3 0"},
		{"missed at the end", []event{inserted(1, 2, 5, 50), inserted(1, 2, 3, 30), scanned(3, 4, 1, 9, 30)}, txn.Illegal, "5"},
		{"out of order", []event{inserted(1, 2, 5, 50), inserted(1, 2, 3, 30), scanned(3, 4, 1, 9, 50, 30)}, txn.Illegal, "30 3"},
		{"too many", []event{inserted(1, 2, 5, 50), inserted(1, 2, 3, 30), scanned(3, 4, 1, 1, 30, 50)}, txn.Illegal, "2 1"},
		{"garbage", []event{inserted(1, 2, 5, 50), scanned(3, 4, 1, 9, 51)}, txn.Illegal, "51"},
		{"from the future", []event{inserted(5, 6, 5, 50), scanned(3, 4, 1, 9, 50)}, txn.Illegal, ""},
		{"each saw another half", []event{inserted(1, 9, 5, 50), inserted(1, 9, 3, 30), scanned(2, 8, 1, 9, 30), scanned(2, 8, 1, 9, 50)}, txn.Illegal, "T1"},
		{"twice", []event{inserted(1, 2, 5, 50), inserted(3, 4, 5, 51)}, txn.Unknown, "5"},
	} {
		s, r := records(c.events)
		got := Scans(s, r, txn.Options{})
		if got.Verdict != c.verdict {
			t.Errorf("%s: %+v, want %s", c.name, got, c.verdict)
		}
		golden.Check(t, messages, c.name, got.Why, c.values)
	}
}

// Probe keys, which sort after all others, are ignored in scan results.
func TestScansIntoProbes(t *testing.T) {
	messages := golden.Open(t)
	s, r := records([]event{inserted(1, 2, 5, 50), inserted(1, 2, 1<<62, 99), inserted(3, 4, 1<<62, 98), scanned(5, 6, 1, 2, 50, 99), scanned(3, 8, 1, 9, 99)})
	s[1].Class, s[2].Class = bench.Probe, bench.Probe
	if got := Scans(s[:4], r[:1], txn.Options{}); got.Verdict != txn.OK {
		t.Errorf("%+v", got)
	}
	got := Scans(s, r, txn.Options{})
	if got.Verdict != txn.Illegal {
		t.Errorf("%+v", got)
	}
	golden.Check(t, messages, "explanation", got.Why, "5")
}

func TestScanIntoAnUntrackedWrite(t *testing.T) {
	s, r := records([]event{inserted(1, 2, 5, 50), scanned(5, 6, 1, 2, 50, bench.UntrackedValue)})
	if got := Scans(s, r, txn.Options{}); got.Verdict != txn.OK {
		t.Errorf("%+v", got)
	}
}
