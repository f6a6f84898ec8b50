package verdict

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"nines/analysis/internal/record"
	"nines/analysis/internal/recordtest"
	"nines/bench"
	"nines/internal/testenv"
	"nines/results"
	"nines/testbed/support/golden"
)

// staleStore returns the history of one key of a correct store. Its writes are linearizable, its reads and
// failed swaps find any earlier value, and its final read is current. Times are small, so that many tie.
func staleStore(r *rand.Rand, ops int) []bench.Sample {
	var all []bench.Sample
	committed := []uint64{bench.IdleValue}
	now := time.Duration(10)
	for i := range ops {
		now += time.Duration(r.IntN(3))
		s := bench.Sample{Class: bench.Main, Outcome: bench.OK, Session: uint64(i)}
		s.Kind = []bench.Kind{bench.Read, bench.Write, bench.CAS}[r.IntN(3)]
		s.Sent = now - time.Duration(r.IntN(4))
		s.Done = now + time.Duration(r.IntN(4))
		current := committed[len(committed)-1]
		seen := committed[r.IntN(len(committed))]
		switch s.Kind {
		case bench.Read:
			s.Result = seen
		case bench.CAS:
			s.Expect = []uint64{current, seen}[r.IntN(2)]
			s.Result = current
			if s.Expect != seen && r.IntN(2) == 0 {
				s.Result = seen
			}
			fallthrough
		default:
			s.Arg = uint64(i + 1)
		}
		applied := record.MayHaveWritten(&s)
		switch r.IntN(8) {
		case 0: // the response is lost
			s.Outcome = bench.Unknown
		case 1: // the request is lost
			s.Outcome = bench.Unknown
			applied = false
		case 2:
			s.Outcome = bench.Rejected
			applied = false
		}
		if applied {
			committed = append(committed, s.Arg)
		}
		all = append(all, s)
	}
	final := bench.Sample{Kind: bench.Read, Class: bench.Final, Outcome: bench.OK, Sent: now + 10, Done: now + 11}
	final.Result = committed[len(committed)-1]
	return append(all, final)
}

// damage changes what one operation found, or its outcome.
func damage(r *rand.Rand, ops []bench.Sample) {
	s, other := &ops[r.IntN(len(ops))], ops[r.IntN(len(ops))]
	switch {
	case s.Kind != bench.Read && r.IntN(3) == 0:
		s.Outcome = []bench.Outcome{bench.OK, bench.Unknown, bench.Rejected}[r.IntN(3)]
	case s.Kind == bench.CAS && other.Arg != s.Arg:
		s.Expect = other.Arg
		s.Result = other.Arg
	case s.Kind == bench.Read:
		s.Result = other.Arg
	}
}

// A promise states the guarantees directly, without the relaxations or the linearizability checker.
type promise struct{ ordered, committed bool }

// keptBy tries every sequence of writes that begins with the given one. The last operation is the final read.
func (p promise) keptBy(ops []bench.Sample, sequence []int) bool {
	if p.explains(ops, sequence) {
		return true
	}
	for i := range ops {
		if record.MayHaveWritten(&ops[i]) && !slices.Contains(sequence, i) && p.keptBy(ops, append(slices.Clip(sequence), i)) {
			return true
		}
	}
	return false
}

func (p promise) explains(ops []bench.Sample, sequence []int) bool {
	values := []uint64{bench.IdleValue}
	for _, i := range sequence {
		if p.ordered && ops[i].Kind == bench.CAS && ops[i].Expect != values[len(values)-1] {
			return false
		}
		values = append(values, ops[i].Arg)
	}
	// inPlaceBy reports whether a value is in the sequence, and follows no write that was sent after a time.
	inPlaceBy := func(value uint64, by time.Duration) bool {
		at := slices.Index(values, value)
		return at >= 0 && !slices.ContainsFunc(sequence[:at], func(i int) bool { return ops[i].Sent > by })
	}
	for _, s := range ops[:len(ops)-1] {
		switch {
		case s.Outcome != bench.OK:
		case record.MayHaveWritten(&s):
			if p.ordered && !inPlaceBy(s.Arg, s.Done) {
				return false
			}
		case p.committed && (s.Kind == bench.Read || p.ordered):
			if !inPlaceBy(s.Result, s.Done) {
				return false
			}
		}
	}
	return ops[len(ops)-1].Result == values[len(values)-1]
}

func weakTrial(g results.Guarantees, ops []bench.Sample) (*trial, registers) {
	g.Reads = "local"
	g.Survives = results.DurableOnPowerLoss
	t := trialOf(recordtest.NewScript(g).Input)
	t.Samples = ops
	return t, registers{ops: ops}
}

func TestWeakerChecksAgreeWithBruteForce(t *testing.T) {
	verdicts := map[string]map[Verdict]int{"writes": {}, "ordered reads": {}, "reads": {}}
	for seed := range testenv.SeedRange(3000, 100_000) {
		r := rand.New(rand.NewPCG(seed, 1))
		ops := staleStore(r, 1+r.IntN(7))
		for range r.IntN(4) {
			damage(r, ops)
		}
		compare := func(name string, got Check, want bool) {
			verdicts[name][got.Verdict]++
			if got.Verdict != VerdictNA && (got.Verdict == VerdictOK) != want {
				t.Fatalf("seed %d, %s: %s (%s), but legal is %t: %+v", seed, name, got.Verdict, got.Why, want, ops)
			}
		}
		ordered, history := weakTrial(results.Guarantees{LinearizableWrites: true}, ops)
		unordered, _ := weakTrial(results.Guarantees{}, ops)
		writesLegal := promise{ordered: true}.keptBy(ops, nil)
		compare("writes", ordered.linearizableWrites(history), writesLegal)
		compare("ordered reads", ordered.committedReads(history), promise{writesLegal, true}.keptBy(ops, nil))
		compare("reads", unordered.committedReads(history), promise{committed: true}.keptBy(ops, nil))
	}
	for name, n := range verdicts {
		if n[VerdictOK] < 100 || n[VerdictIllegal] < 100 || n[VerdictUnknown] > 0 {
			t.Errorf("%s: want many legal and many illegal histories, got %v", name, n)
		}
	}
}

func TestStaleReadsAreNotAccused(t *testing.T) {
	stale := 0
	seeds := testenv.Seeds(100, 3000)
	for seed := range testenv.ConsecutiveSeeds(seeds) {
		ops := staleStore(rand.New(rand.NewPCG(seed, 2)), 300)
		for _, ordered := range []bool{false, true} {
			x, history := weakTrial(results.Guarantees{LinearizableWrites: ordered}, ops)
			for _, c := range []Check{x.linearizableWrites(history), x.committedReads(history)} {
				if c.Verdict != VerdictOK {
					t.Fatalf("seed %d: %+v", seed, c)
				}
			}
			if ordered && x.linearizable(history).Verdict == VerdictIllegal {
				stale++
			}
		}
	}
	if stale < seeds/2 {
		t.Errorf("only %d of %d histories have stale reads", stale, seeds)
	}
}

// The final reads are right in both histories, so no other guarantee is violated.
func TestGuaranteesBesideStaleReads(t *testing.T) {
	messages := golden.Open(t)
	swappedTwice := func(s *recordtest.Script) {
		s.Write(1, 1, 7, 70)
		s.Op(2, 1, bench.Sample{Kind: bench.CAS, Class: bench.Main, Key: 7, Expect: 70, Result: 70, Arg: 71})
		s.Read(2.5, 2, 7, 70)
		s.Op(3, 2, bench.Sample{Kind: bench.CAS, Class: bench.Main, Key: 7, Expect: 70, Result: 70, Arg: 72})
		s.Final(7, 72)
	}
	rolledBack := func(s *recordtest.Script) {
		s.Write(1, 1, 7, 70)
		s.Write(2, 1, 7, 71).Outcome = bench.Unknown
		s.Read(3, 1, 7, 71)
		s.Final(7, 70)
	}
	lagging := func(s *recordtest.Script) {
		rolledBack(s)
		s.Facts.MayLag = true
	}
	both := results.Guarantees{LinearizableWrites: true, CommittedReads: true}
	writes := results.Guarantees{LinearizableWrites: true}
	for _, c := range []struct {
		name       string
		history    func(*recordtest.Script)
		guarantees results.Guarantees
		declared   results.Declared
		fault      string
		failed     string // the only check that fails
		anomaly    string
	}{
		{"swaps", swappedTwice, both, results.Declared{}, "crash(n1)", "writes", "lost update"},
		{"swaps without a guarantee", swappedTwice, results.Guarantees{}, results.Declared{}, "crash(n1)", "", ""},
		{"swaps where writes may be lost", swappedTwice, both, results.Declared{}, "kill(all)", "", ""},
		{"swaps, declared", swappedTwice, results.Guarantees{}, results.Declared{Writes: "linearizable"}, "kill(all)", "writes", "lost update"},
		{"swaps, turned off", swappedTwice, both, results.Declared{Writes: "none"}, "crash(n1)", "", ""},
		{"swaps, reads turned off", swappedTwice, both, results.Declared{Reads: "none"}, "crash(n1)", "", ""},
		{"rollback", rolledBack, both, results.Declared{}, "crash(n1)", "committed", AnomalyRolledBack},
		{"rollback without a guarantee", rolledBack, writes, results.Declared{}, "crash(n1)", "", ""},
		{"rollback where writes may be lost", rolledBack, both, results.Declared{}, "kill(all)", "", ""},
		{"rollback, declared", rolledBack, writes, results.Declared{Reads: "committed"}, "crash(n1)", "committed", AnomalyRolledBack},
		{"rollback, turned off", rolledBack, both, results.Declared{Reads: "none"}, "crash(n1)", "", ""},
		{"a final read that lags", lagging, both, results.Declared{}, "crash(n1)", "", ""},
	} {
		g := c.guarantees
		g.Reads = "local"
		g.Survives = results.DurableOnCrash
		s := recordtest.NewScript(g).Fault(c.fault, 4, 8)
		s.Facts.Guarantees = s.Facts.Guarantees.With(c.declared)
		c.history(s)
		failed := slices.DeleteFunc(analyze(s.Input).Checks, func(c Check) bool { return c.Verdict != VerdictIllegal })
		switch {
		case c.failed == "" && len(failed) == 0:
		case len(failed) != 1 || failed[0].Name != c.failed || failed[0].Anomaly != c.anomaly || len(failed[0].Witness) < 2:
			t.Errorf("%s: failed %+v, want %q with %q", c.name, failed, c.failed, c.anomaly)
		default:
			messages.Check(t, c.name, failed[0].Why)
		}
	}
}
