package objects

import (
	"math/rand/v2"
	"testing"
	"time"

	"nines/analysis/linear"
	"nines/bench"
	"nines/internal/testenv"
	"nines/testbed/support/golden"
)

func swap(sent, done int, expect, arg uint64) bench.Sample {
	return bench.Sample{Kind: bench.CAS, Key: 1, Sent: time.Duration(sent), Done: time.Duration(done), Expect: expect, Arg: arg, Result: expect, Outcome: bench.OK}
}

func failed(s bench.Sample, o bench.Outcome) bench.Sample {
	s.Outcome = o
	return s
}

// In these histories, an odd value is the token of a held lock.
func TestLockViolations(t *testing.T) {
	messages := golden.Open(t)
	const lease = 10
	loses := swap(4, 5, 0, 5)
	loses.Result = 3
	for _, c := range []struct {
		name    string
		samples []bench.Sample
		verdict linear.Verdict
		values  string
	}{
		{"one after the other", []bench.Sample{swap(1, 2, 0, 3), swap(5, 6, 3, 4), swap(7, 8, 4, 7)}, linear.OK, "2 1"},
		{"the swap that loses", []bench.Sample{swap(1, 2, 0, 3), loses}, linear.OK, ""},
		{"the lease is over", []bench.Sample{swap(1, 2, 0, 3), swap(11, 12, 3, 5)}, linear.OK, ""},
		{"both have it", []bench.Sample{swap(1, 2, 0, 3), swap(3, 4, 0, 5)}, linear.Illegal, "1 0 3 0.000000011"},
		{"before the release was sent", []bench.Sample{swap(1, 2, 0, 3), swap(3, 5, 3, 5), failed(swap(7, 8, 3, 4), bench.Unknown)}, linear.Illegal, ""},
		{"after it was", []bench.Sample{swap(1, 2, 0, 3), failed(swap(4, 8, 3, 4), bench.Unknown), swap(4, 5, 4, 5)}, linear.OK, ""},
		{"a release that was not sent", []bench.Sample{swap(1, 2, 0, 3), failed(swap(3, 3, 3, 4), bench.Rejected), swap(4, 5, 0, 5)}, linear.Illegal, ""},
		{"nobody told the holder", []bench.Sample{failed(swap(1, 2, 0, 3), bench.Unknown), swap(3, 4, 3, 5)}, linear.OK, ""},
		{"told too late", []bench.Sample{swap(1, 20, 0, 3), swap(12, 13, 3, 5)}, linear.OK, ""},
		{"tokens fall", []bench.Sample{swap(1, 2, 0, 9), swap(3, 4, 9, 10), swap(5, 6, 0, 7)}, linear.Illegal, "0 9"},
		{"tokens of concurrent ones", []bench.Sample{swap(1, 14, 0, 9), swap(3, 4, 0, 7), swap(5, 6, 7, 8)}, linear.OK, ""},
	} {
		got := Locks(c.samples, lease, linear.Options{})
		if got.Verdict != c.verdict || (len(got.Bad) == 2) != (c.verdict == linear.Illegal) {
			t.Errorf("%s: %+v, want %s", c.name, got, c.verdict)
		}
		golden.Check(t, messages, c.name, got.Why, c.values)
	}
}

// The checker agrees with a pairwise application of the definition on random histories.
func TestLocksAgainstDefinition(t *testing.T) {
	const lease = 8
	n := testenv.Seeds(2000, 20_000)
	legal := 0
	for seed := range testenv.ConsecutiveSeeds(n) {
		r := rand.New(rand.NewPCG(seed, 1))
		var samples []bench.Sample
		token, at := uint64(0), 0
		for range 1 + r.IntN(6) {
			sent := at + r.IntN(4)
			to := token + 1 + uint64(r.IntN(2))
			s := swap(sent, sent+r.IntN(4), token, to)
			if r.IntN(8) == 0 {
				s.Outcome = bench.Unknown
			}
			samples = append(samples, s)
			if token = to; r.IntN(12) == 0 {
				token = uint64(r.IntN(4))
			}
			at = sent + r.IntN(5)
		}
		want := linear.OK
		if !exclusive(samples, lease) {
			want = linear.Illegal
		} else {
			legal++
		}
		if got := Locks(samples, lease, linear.Options{}); got.Verdict != want {
			t.Fatalf("seed %d: %+v, want %s: %+v", seed, got, want, samples)
		}
	}
	if legal < n/5 || legal > n*4/5 {
		t.Errorf("%d of %d histories are legal: want plenty of both", legal, n)
	}
}

func exclusive(samples []bench.Sample, lease time.Duration) bool {
	holds := func(s bench.Sample) (from, until time.Duration, ok bool) {
		if s.Outcome != bench.OK || s.Result != s.Expect || !bench.Held(s.Arg) {
			return 0, 0, false
		}
		until = s.Sent + lease
		for _, o := range samples {
			if o.Expect == s.Arg && !bench.Held(o.Arg) {
				until = min(until, o.Sent)
			}
		}
		return s.Done, until, true
	}
	for i, a := range samples {
		for j, b := range samples {
			from, until, ok := holds(a)
			from2, until2, ok2 := holds(b)
			if i == j || !ok || !ok2 {
				continue
			}
			if a.Done < b.Sent && a.Arg >= b.Arg {
				return false
			}
			if max(from, from2) < min(until, until2) {
				return false
			}
		}
	}
	return true
}
