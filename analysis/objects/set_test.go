package objects

import (
	"math/rand/v2"
	"slices"
	"testing"

	"nines/analysis/linear"
	"nines/bench"
	"nines/testbed/support/golden"
)

var aSet = object{
	draw: func(r *rand.Rand, id uint64) bench.Micro {
		if r.IntN(3) > 0 {
			return bench.Micro{Kind: bench.Append, Key: 1, Arg: 1 + id%7} // an element may be added again
		}
		return bench.Micro{Kind: bench.List, Key: 1}
	},
	step: func(state []uint64, m bench.Micro) (bench.Found, []uint64) {
		at, in := slices.BinarySearch(state, m.Arg)
		switch {
		case m.Kind == bench.List:
			return bench.Found{List: state}, state
		case in:
			return bench.Found{}, state
		}
		return bench.Found{}, slices.Insert(slices.Clone(state), at, m.Arg)
	},
	ends:      bench.Micro{Kind: bench.List, Key: 1},
	unordered: true,
	check: func(s []bench.Sample, r []bench.TxnRecord) (linear.Verdict, string, []int) {
		got := Sets(s, r, linear.Options{})
		read := slices.ContainsFunc(r, func(r bench.TxnRecord) bool { return r.Reply != nil && r.Txn.Micros[0].Kind == bench.List })
		if got.Verdict == linear.Unknown && !read { // a legal order exists
			got.Verdict = linear.OK
		}
		return got.Verdict, got.Why, got.Bad
	},
}

func TestSetsAgainstPorcupine(t *testing.T) {
	compareWithOracle(t, &aSet, 20_000, 9)
	compareWithOracle(t, &aSet, 2_000, 13)
}

func TestSetViolations(t *testing.T) {
	messages := golden.Open(t)
	added := func(sent, done int, element uint64) event { return queued(sent, done, bench.Append, element) }
	found := func(sent, done int, es ...uint64) event {
		e := leftOver(sent, done, es...)
		e.final = false
		return e
	}
	for name, c := range map[string]struct {
		events  []event
		verdict linear.Verdict
		values  string
	}{
		"all is well":      {[]event{added(1, 2, 7), added(3, 4, 8), found(5, 6, 8, 7)}, linear.OK, "3 1"},
		"added twice":      {[]event{added(1, 2, 7), added(3, 4, 7), found(5, 6, 7)}, linear.OK, ""},
		"still to come":    {[]event{added(1, 9, 7), found(5, 6)}, linear.OK, ""},
		"a stranger":       {[]event{added(1, 2, 7), found(5, 6, 7, 9)}, linear.Illegal, "9"},
		"there twice":      {[]event{added(1, 2, 7), found(5, 6, 7, 7)}, linear.Illegal, "7"},
		"some are missing": {[]event{added(1, 2, 7), added(1, 3, 8), added(1, 4, 9), found(5, 6, 8)}, linear.Illegal, "7"},
		"how many":         {[]event{added(1, 2, 7), added(1, 3, 8), added(1, 4, 9), found(5, 6, 8)}, linear.Illegal, "2"},
		"from the future":  {[]event{found(1, 2, 7), added(5, 6, 7)}, linear.Illegal, ""},
		"two orders":       {[]event{added(1, 9, 7), added(1, 9, 8), found(3, 4, 7), found(3, 4, 8)}, linear.Illegal, ""},
		"gone again":       {[]event{added(1, 9, 7), found(3, 4, 7), found(5, 6)}, linear.Illegal, ""},
		"nobody looked":    {[]event{added(1, 2, 7)}, linear.Unknown, ""},
		"no set":           {[]event{added(1, 2, 7), queued(3, 4, bench.Pop, 7), found(5, 6)}, linear.Unknown, ""},
	} {
		s, r := records(c.events)
		got := Sets(s, r, linear.Options{})
		if got.Verdict != c.verdict {
			t.Errorf("%s: %+v, want %s", name, got, c.verdict)
		}
		golden.Check(t, messages, name, got.Why, c.values)
	}
}
